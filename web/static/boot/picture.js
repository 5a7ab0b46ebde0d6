// The moving picture of the first run, which visitors see until the page's program has drawn the ring.
import {steering} from "./buttons.js";
import {programListens} from "./engines.js";
import {figure, isStatic} from "./opened.js";
import {language, sentences} from "./texts.js";
import {parsed} from "../shared/parsed.js";
import {fetchAsset} from "../shared/download.js";

const prefers = (query) => matchMedia(query).matches;
export const reducesMotion = prefers("(prefers-reduced-motion: reduce)");
// In a wide figure, other views leave the ring half the width. Only a server can take them into account itself.
const sharesWidth = isStatic && /,/.test(figure?.options.view);
const size = figure
    ? prefers("(max-width: 559px)") || sharesWidth
        ? "figurenarrow"
        : "figure"
    : prefers("(max-width: 719px)")
      ? "narrow"
      : prefers("(max-height: 759px)")
        ? "low"
        : "wide";

// pictureVariant names the picture that suits this window, such as "narrow-dark-zh", or the one of another shape.
export function pictureVariant(shape = size) {
    const theme =
        document.documentElement.dataset.theme || (prefers("(prefers-color-scheme: dark)") ? "dark" : "light");
    return `${shape}-${theme}-${language}`;
}

// showTransport updates the clock, in milliseconds of the run, and the play button: "play", "pause" or "replay".
// label is the key of the button's text.
export function showTransport(moment, does, label = `time.${does}`) {
    const play = document.getElementById("play");
    document.querySelector(".now").textContent = `${Math.floor(moment)}\u202fms`;
    play.className = `main icon play i-${does}`;
    play.setAttribute("aria-label", sentences[label]);
}

// showPicture puts the picture into the page, unless the visitor wants nothing to move.
export async function showPicture() {
    if (reducesMotion) {
        return;
    }
    // An upright tablet has a narrow stage too.
    const shape = prefers("(orientation: portrait) and (max-width: 1099px)") ? "narrow" : size;
    const response = await fetchAsset(site.firstPictures[pictureVariant(shape)], {priority: "high"});
    const drawing = await response.text();
    await parsed;
    if (response.ok && !programListens) {
        // otherwise the program was quicker
        const ring = document.getElementById("ring");
        ring.innerHTML = drawing;
        ring.firstChild.classList.add("static");
        steer(ring.firstChild);
    }
}

// steer lets the visitor play, pause and move the picture. The page's program then goes on where it is.
function steer(picture) {
    // The picture shows the run from one moment to another, in milliseconds, and lasts so many seconds.
    const [from, until, lasts] = ["from", "until", "lasts"].map((name) =>
        Number(picture.querySelector(".live").dataset[name]),
    );
    const changes = [...picture.querySelectorAll("[keyTimes]")]
        .flatMap((e) => e.getAttribute("keyTimes").split(";"))
        .map((part) => part * lasts);
    const [line, live] = ["#scrubber input", "#live"].map((selector) => document.querySelector(selector));
    let seen = 0;
    const watched = {
        get at() {
            return (Math.round(picture.getCurrentTime() * 1e4) / 1e4) % lasts;
        }, // whole microseconds of the run
        get seen() {
            // A picture that has looped starts afresh. Otherwise the first click would change the past.
            const hasLooped = picture.getCurrentTime() >= lasts;
            seen = hasLooped ? this.at : Math.max(seen, this.at);
            return seen;
        },
        get playing() {
            return !picture.animationsPaused();
        },
    };
    const position = {
        get at() {
            return from + ((until - from) * watched.at) / lasts;
        },
        get seen() {
            return from + ((until - from) * watched.seen) / lasts;
        },
        get playing() {
            return watched.playing;
        },
    };
    window.parley.previewPosition = position;

    function show() {
        // The picture and the slider outlast the static page, but the clock and the buttons are then the program's.
        if (!live.isConnected) {
            clearInterval(showing);
            return;
        }
        showTransport(position.at, position.playing ? "pause" : "play");
        line.max = [200, 250, 300, 400].find((end) => end > from + (position.seen - from) * 1.02); // as the scrubber
        line.value = position.at;
        live.setAttribute("aria-pressed", watched.at >= watched.seen);
    }
    function go(to, playing) {
        seen = watched.seen; // seeking hides that the picture has looped
        picture.setCurrentTime(Math.max(0, Math.min(to, lasts - 0.001)));
        picture[playing ? "unpauseAnimations" : "pauseAnimations"]();
        show();
    }
    steering.play = () => go(watched.at, !watched.playing);
    steering["step-back"] = () => go(Math.max(...changes.filter((change) => change < watched.at - 0.01)), false);
    steering["step-on"] = () => go(Math.min(...changes.filter((change) => change > watched.at + 0.01)), false);
    steering.live = () => go(watched.seen, true);
    line.addEventListener("input", () =>
        go(Math.min(((line.value - from) / (until - from)) * lasts, watched.seen), watched.playing),
    );
    for (const control of document.querySelectorAll(".time :disabled")) {
        control.disabled = false;
    }
    const showing = setInterval(show, 100);
    show();
    performance.mark("steered");
}
