// Buttons that are pressed before the page is ready. They show that they wait, and are pressed again then.
import {programListens} from "./engines.js";
import {isFirstRun, lesson, linked} from "./opened.js";

let pressed = [];

// steering has what buttons do until the page's program is there, by their ids. A function returns false if the
// button has to wait for the program after all.
export const steering = {};

function wait(button) {
    button.setAttribute("aria-busy", "true");
    pressed.push(button);
}

addEventListener(
    "click",
    (event) => {
        const button = event.target.closest?.(".page button");
        if (!button || document.documentElement.dataset.ready || button.closest(".notice")) {
            return;
        }
        event.stopPropagation();
        const isHandled =
            !programListens && steering[button.id] && !pressed.includes(button) && steering[button.id]() !== false;
        if (!isHandled && (button.id || button.dataset.act) && !pressed.includes(button)) {
            // others may be of something else by then
            wait(button);
        }
    },
    true,
);

// The keys of buttons, until the page's program listens to keys.
const keys = lesson
    ? {ArrowRight: "#card-on", PageDown: "#card-on"}
    : isFirstRun
      ? {
            " ": "#play",
            ArrowLeft: "#step-back",
            ArrowRight: "#step-on",
            End: "#live",
            s: "#share",
            r: "[data-act=request]",
        }
      : linked
        ? {" ": ".page:not([data-lesson]) #play, #card-play", ArrowRight: "#card-on", ArrowLeft: "#card-back"}
        : {};
addEventListener("keydown", (event) => {
    const withOwnKeys = event.key === " " ? "input, select, button, a" : "input, select";
    if (
        !programListens &&
        keys[event.key] &&
        !event.ctrlKey &&
        !event.metaKey &&
        !event.altKey &&
        !event.target.closest?.(withOwnKeys)
    ) {
        event.preventDefault();
        document.querySelector(keys[event.key])?.click();
    }
});

// replacePage is called when the program has rendered its page beside the first one, whose place it takes. Pictures
// stay until their surface is drawn, the focus stays on its control, and buttons that were pressed still wait.
export function replacePage(before) {
    const focused = before.querySelector("[id]:focus-visible");
    before.remove();
    document.querySelector(".site")?.after(document.getElementById("app")); // it was rendered as the body's first child
    focused && document.getElementById(focused.id)?.focus({preventScroll: true});
    for (const still of before.querySelectorAll(".surface > .static")) {
        document.getElementById(still.parentElement.id).append(still);
    }
    for (const {id, dataset} of pressed.splice(0)) {
        const button = id ? document.getElementById(id) : document.querySelector(`[data-act="${dataset.act}"]`);
        button && wait(button);
    }
}

// pressAgain presses the buttons that have waited, one in each animation frame. The page renders in between.
export function pressAgain() {
    const waited = pressed;
    pressed = []; // the page is ready again when a lesson has changed the algorithm
    setTimeout(function pressNext() {
        const button = waited.shift();
        if (button) {
            button.removeAttribute("aria-busy");
            button.click();
            requestAnimationFrame(pressNext);
        }
    });
}
