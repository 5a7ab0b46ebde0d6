// Reads display lists, which web/render/picture/display/list.go documents, and draws them on canvases.

export const RESET = 1,
    STYLE = 2,
    TEXT = 3,
    LAYER = 4,
    LINE = 5,
    CURVE = 6,
    POLY = 7,
    CIRCLE = 8,
    ARC = 9,
    RECT = 10,
    LABEL = 11,
    CLIP = 12,
    UNCLIP = 13,
    GROUP = 14,
    UNGROUP = 15;
const FACES = [
    "system-ui,-apple-system,'Segoe UI',Roboto,'Noto Sans','Liberation Sans','PingFang SC','Microsoft YaHei','Noto Sans CJK SC',sans-serif",
    "ui-monospace,'SF Mono',Menlo,Consolas,'DejaVu Sans Mono','Liberation Mono',monospace",
];
const PATH_MAX = 64; // shapes in one path
const decoder = new TextDecoder();
const color = (c) => (c === 0 ? "none" : `#${(c >>> 0).toString(16).padStart(8, "0")}`);

function style(U, F, i) {
    const look = U[i + 5],
        size = look & 255;
    return {
        fill: color(U[i]),
        stroke: color(U[i + 1]),
        width: F[i + 2],
        dash: F[i + 3] > 0 ? [F[i + 3], F[i + 4]] : [],
        size,
        face: FACES[(look >>> 16) & 1],
        weight: (look >>> 17) & 1 ? 600 : 400,
        font: `${(look >>> 17) & 1 ? 600 : 400} ${size}px ${FACES[(look >>> 16) & 1]}`,
        align: ["start", "middle", "end"][(look >>> 8) & 255],
        cap: (look >>> 18) & 1 ? "round" : "butt",
        continues: Boolean((look >>> 19) & 1),
    };
}

// The lengths in words of the instructions with a fixed length.
const WORDS = [0, 1, 7, 0, 2, 5, 7, 0, 4, 6, 6, 4, 5, 1, 0, 1];
function unknown(op) {
    throw new Error(`display list: unexpected instruction ${op}`);
}

// skip returns where the next instruction begins.
export function skip(U, i) {
    switch (U[i] & 255) {
        case TEXT:
            return i + 3 + ((U[i + 2] + 3) >> 2);
        case POLY:
            return i + 2 + 2 * (U[i + 1] & 0x7fffffff);
        case GROUP:
            return i + 2 + 2 * U[i + 1];
        default:
            return i + (WORDS[U[i] & 255] || unknown(U[i] & 255));
    }
}

// A reader remembers the styles and texts of a surface between lists.
export function reader() {
    const self = {
        styles: [],
        texts: [],
        // define handles an instruction that only defines something, and returns whether it was
        // one.
        define(U, F, i) {
            switch (U[i] & 255) {
                case RESET:
                    self.styles = [];
                    self.texts = [];
                    return true;
                case STYLE:
                    self.styles[(U[i] >>> 8) & 0xffff] = style(U, F, i + 1);
                    return true;
                case TEXT:
                    self.texts[U[i + 1]] = decoder.decode(new Uint8Array(U.buffer, 4 * i + 12, U[i + 2]));
                    return true;
            }
            return false;
        },
        // read goes through a list. It calls layer(number, U, F, i) where a layer begins. If layer
        // draws it, it returns where the layer ends; otherwise read only remembers the definitions
        // in it.
        read(buffer, length, layer) {
            const U = new Uint32Array(buffer, 0, length >> 2),
                F = new Float32Array(buffer, 0, length >> 2);
            for (let i = 0; i < U.length;) {
                const end = (U[i] & 255) === LAYER ? layer(U[i + 1], U, F, i + 2) : self.define(U, F, i) && 0;
                i = end || skip(U, i);
            }
        },
    };
    return self;
}

// canvases draws the layers of a surface that are canvases. They are opaque, which spares the browser from blending them
// with the page, so only the lowest layer should be one.
export function canvases(elements) {
    let pens = [];
    const lists = reader();
    let width = 0,
        height = 0,
        sized = null;

    // fit resizes the canvases. That turns them black, as does creating their contexts, so it happens only right before
    // drawing.
    function fit() {
        const [w, h, ratio] = sized;
        sized = null;
        width = w;
        height = h;
        // In a worker, Firefox throws if a canvas that has been drawn is asked for its context again.
        pens = elements.map((c, layer) => pens[layer] ?? c?.getContext("2d", {alpha: false}));
        for (const g of pens) {
            if (!g) continue;
            g.canvas.width = Math.round(w * ratio);
            g.canvas.height = Math.round(h * ratio);
            g.setTransform(ratio, 0, 0, ratio, 0, 0);
        }
    }
    return {
        resize(...size) {
            sized = size;
        },
        // learn remembers the definitions in a list that is not drawn.
        learn(buffer, length) {
            lists.read(buffer, length, () => {});
        },
        // draw draws a list on a background, which is a CSS color.
        draw(buffer, length, background) {
            if (sized) fit();
            for (const g of pens) {
                if (!g) continue;
                g.fillStyle = background;
                g.fillRect(0, 0, width + 1, height + 1); // the size of the canvas may be rounded up
            }
            lists.read(buffer, length, (n, U, F, i) => pens[n] && layer(pens[n], U, F, i));
        },
    };

    // layer draws one layer. Neighboring shapes with the same style and opacity share a path.
    function layer(g, U, F, i) {
        let current = -1,
            s = null,
            labelX = 0,
            labelText = "",
            open = 0;
        const flush = () => {
            if (open === 0) return;
            if (s.fill !== "none") g.fill();
            if (s.stroke !== "none") g.stroke();
            open = 0;
        };
        for (; i < U.length; i = skip(U, i)) {
            const op = U[i] & 255;
            if (op === LAYER) break;
            if (lists.define(U, F, i)) continue;
            if (op >= CLIP) {
                flush();
                current = -1;
                if (op === CLIP) {
                    g.save();
                    g.beginPath();
                    g.rect(F[i + 1], F[i + 2], F[i + 3], F[i + 4]);
                    g.clip();
                }
                if (op === UNCLIP) g.restore();
                continue;
            }
            const look = U[i] >>> 8;
            if (op === LABEL) {
                // The pen still has the font of the previous label.
                labelX = lists.styles[look & 0xffff].continues ? labelX + g.measureText(labelText).width : F[i + 1];
                labelText = lists.texts[U[i + 3]];
            }
            if (look !== current) {
                flush();
                current = look;
                s = lists.styles[look & 0xffff];
                g.globalAlpha = (look >>> 16) / 255;
                if (s.fill !== "none") g.fillStyle = s.fill;
                if (s.stroke !== "none") {
                    g.strokeStyle = s.stroke;
                    g.lineWidth = s.width;
                    g.lineCap = s.cap;
                    g.lineJoin = op === LABEL ? "round" : "miter";
                    g.setLineDash(s.dash);
                }
                if (s.size) {
                    g.font = s.font;
                    g.textAlign = s.align === "middle" ? "center" : s.align;
                }
            }
            if (op === LABEL) {
                if (s.stroke !== "none") g.strokeText(labelText, labelX, F[i + 2]);
                if (s.fill !== "none") g.fillText(labelText, labelX, F[i + 2]);
                continue;
            }
            // Shapes with fill and stroke must be drawn in order. Long paths are slow to paint.
            if (open === PATH_MAX || (s.fill !== "none" && s.stroke !== "none")) flush();
            if (open++ === 0) g.beginPath();
            shape(g, op, U, F, i);
        }
        flush();
        g.globalAlpha = 1;
        return i;
    }
    function shape(g, op, U, F, i) {
        const a = F[i + 1],
            b = F[i + 2],
            c = F[i + 3],
            d = F[i + 4],
            e = F[i + 5];
        switch (op) {
            case LINE:
                g.moveTo(a, b);
                g.lineTo(c, d);
                break;
            case CURVE:
                g.moveTo(a, b);
                g.quadraticCurveTo(c, d, e, F[i + 6]);
                break;
            case CIRCLE:
                g.moveTo(a + c, b);
                g.arc(a, b, c, 0, 2 * Math.PI);
                break;
            case ARC:
                g.moveTo(a + c * Math.cos(d), b + c * Math.sin(d));
                g.arc(a, b, c, d, e);
                break;
            case RECT:
                e > 0 ? g.roundRect(a, b, c, d, e) : g.rect(a, b, c, d);
                break;
            case POLY: {
                const n = U[i + 1] & 0x7fffffff;
                for (let k = 0, j = i + 2; k < n; k++, j += 2) k ? g.lineTo(F[j], F[j + 1]) : g.moveTo(F[j], F[j + 1]);
                if (U[i + 1] >>> 31) g.closePath();
            }
        }
    }
}
