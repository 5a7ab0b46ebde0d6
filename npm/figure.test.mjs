import assert from "node:assert/strict";
import {readFile} from "node:fs/promises";
import test from "node:test";

const module = await readFile(new URL("../web/static/shared/figure.js", import.meta.url), "utf8");
const {defineFigure} = await import(`data:text/javascript,${encodeURIComponent(module)}`);

test("Without a page, nothing happens", () => defineFigure("https://parley.example"));

// As much of a page as the loader needs.
function page() {
    const elements = new Map();
    class Element extends EventTarget {
        attributes = new Map();
        children = [];
        dataset = {};
        style = {setProperty() {}};
        getAttribute(name) {
            return this.attributes.get(name) ?? null;
        }
        hasAttribute(name) {
            return this.attributes.has(name);
        }
        querySelector() {
            return null;
        }
        attachShadow() {
            this.shadowRoot = new Element();
            return this.shadowRoot;
        }
        append(...children) {
            this.children.push(...children);
        }
        remove() {}
    }
    Object.assign(globalThis, {
        HTMLElement: Element,
        CSSStyleSheet: class {
            replaceSync() {}
        },
        IntersectionObserver: class {
            observe() {}
            unobserve() {}
        },
        MutationObserver: class {
            observe() {}
        },
        getComputedStyle: () => ({colorScheme: "normal"}),
        customElements: {get: (name) => elements.get(name), define: (name, element) => elements.set(name, element)},
        document: {
            readyState: "complete",
            body: new Element(),
            baseURI: "https://blog.example/article/",
            createElement: (localName) => Object.assign(new Element(), {localName}),
        },
        location: new URL("https://blog.example/article/"),
        addEventListener() {},
        matchMedia: () => ({}),
    });
    return elements;
}

test("A figure is shown by the site that the author has named", () => {
    const elements = page();
    defineFigure("https://parley.example/");
    defineFigure("https://other.example/"); // the first one counts
    const figure = new (elements.get("parley-play"))();
    figure.attributes.set("src", "/s/raft-leader-crash").set("t", "m3");
    figure.connectedCallback();
    figure.start();
    const frame = figure.shadowRoot.children.find((child) => child.localName === "iframe");
    assert.equal(String(frame.src), "https://parley.example/embed?t=m3&s=raft-leader-crash");
});

test("A listener that sends a command hears each message once", () => {
    const elements = page();
    const window = new EventTarget();
    globalThis.addEventListener = window.addEventListener.bind(window);
    defineFigure("https://parley.example/");

    const figures = ["first", "second"].map(() => {
        const figure = new (elements.get("parley-play"))();
        figure.attributes.set("src", "/s/raft-leader-crash").set("height", "400");
        figure.setAttribute = () => {};
        return figure;
    });
    const posted = [];
    for (const figure of figures) {
        figure.connectedCallback();
        figure.start();
        figure.frame.contentWindow = {postMessage: ({type}) => posted.push(type)};
        figure.hear({type: "ready"});
    }

    for (const type of ["loading", "ready", "time", "marker", "action", "violation", "link", "error"]) {
        for (const command of ["play", "pause", "seek", "step", "act", "link"]) {
            let heardCount = 0;
            const listener = () => ++heardCount < 5 && figures.map((figure) => figure.send({type: command}));
            figures[0].addEventListener(`parley-${type}`, listener);
            posted.length = 0;

            const source = figures[0].frame.contentWindow;
            const message = {origin: "https://parley.example", source, data: {parley: 1, type}};
            window.dispatchEvent(Object.assign(new Event("message"), message));
            figures[0].removeEventListener(`parley-${type}`, listener);
            assert.deepEqual(posted, [command, command], `${command} in a listener for ${type}`);
        }
    }
});

test("The types know every message that docs/embed.md describes", async () => {
    const [types, manual] = await Promise.all(
        ["index.d.ts", "../docs/embed.md"].map((name) => readFile(new URL(name, import.meta.url), "utf8")),
    );
    const [, commands, messages] = /To the figure:(.*?)From the figure:(.*?)\n\n[^|]/s.exec(manual);
    const names = (table) =>
        [...table.matchAll(/^\| ((?:`\w+`(?:, )?)+) \|/gm)]
            .flatMap((row) => row[1].match(/\w+/g))
            .filter((name) => name !== "type");
    assert.ok(names(messages).length > 8 && names(commands).length > 5);
    for (const name of names(commands)) {
        assert.ok(name === "hello" || types.includes(`"${name}"`), name); // the element says hello itself
    }
    for (const name of names(messages)) {
        assert.match(types, new RegExp(`^    ${name}: \\{`, "m"));
    }
});
