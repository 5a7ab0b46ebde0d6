// Touch screens hide scroll bars, so a box that ends between two controls looks complete. This script marks each box that
// has more to scroll to with data-more="below" or "right", and layout/more.css draws the cue. Scroll-driven animations
// would need no script, but only the newest browsers have them.

const BOXES = "html, #card-text, #board, .acts .buttons, .moves .lists, .moves .timers, [data-lesson] #panel";
const SLACK = 4; // pixels of padding and rounding, which hide nothing

let isScheduled = false;

function sideWithMore(box) {
    const isCut = box.scrollHeight - box.scrollTop - box.clientHeight > SLACK;
    const isWide = box.scrollWidth - box.scrollLeft - box.clientWidth > SLACK;
    if (!isCut && !isWide) return null;

    // What sticks out of a box that does not scroll is in view.
    if (box !== document.documentElement && getComputedStyle(box).overflowY === "visible") return null;
    return isCut ? "below" : "right";
}

function mark() {
    isScheduled = false;

    // A cue adds a gap to its box, which must not count as more.
    const boxes = [...document.querySelectorAll(BOXES)];
    for (const box of boxes) delete box.dataset.more;

    const sides = boxes.map(sideWithMore);
    for (const [i, box] of boxes.entries()) {
        if (sides[i]) box.dataset.more = sides[i];
    }
}

// markMore brings the marks up to date before the next frame. Call it when the content of the page has changed.
export function markMore() {
    if (isScheduled) return;
    isScheduled = true;
    requestAnimationFrame(mark);
}

addEventListener("scroll", markMore, {capture: true, passive: true});
addEventListener("resize", markMore);
addEventListener("load", markMore);
