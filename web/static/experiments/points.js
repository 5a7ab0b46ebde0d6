// watchPoints says the value of the point that the pointer is near, and calls open with the run of a point that is
// clicked. A finger has no hover: its first tap says the value, and a second one opens the run.
export function watchPoints(plot, tip, open) {
    const reach = 24; // pixels
    let shown, byMouse;

    function nearest({clientX: x, clientY: y}) {
        let best,
            least = reach;
        for (const point of plot.querySelectorAll("[data-says]")) {
            const box = point.getBoundingClientRect();
            const distance = Math.hypot(
                Math.max(box.left - x, x - box.right, 0),
                Math.max(box.top - y, y - box.bottom, 0),
            );
            if (box.width && distance <= least) {
                [best, least] = [point, distance];
            }
        }
        return best;
    }

    function show(point) {
        shown?.classList.remove("near");
        shown = point;
        tip.hidden = !point;
        plot.style.cursor = point?.dataset.run ? "pointer" : "";
        if (!point) {
            return;
        }
        point.classList.add("near");
        tip.firstElementChild.textContent = point.dataset.says;
        tip.lastElementChild.hidden = !point.dataset.run;
        const box = point.getBoundingClientRect(),
            frame = plot.getBoundingClientRect();
        const left = box.left + box.width / 2 - frame.left - tip.offsetWidth / 2,
            above = box.top - frame.top - tip.offsetHeight - 10;
        tip.style.left = `${Math.max(0, Math.min(left, frame.width - tip.offsetWidth))}px`;
        tip.style.top = `${above >= 0 ? above : box.bottom - frame.top + 10}px`;
    }

    plot.onpointermove = (event) => event.pointerType === "mouse" && show(nearest(event));
    plot.onpointerleave = (event) => event.pointerType === "mouse" && show();
    plot.onpointerdown = (event) => (byMouse = event.pointerType === "mouse");
    plot.onclick = (event) => {
        const point = nearest(event);
        point?.dataset.run && (byMouse || point === shown) ? open(point.dataset.run) : show(point);
    };
    addEventListener("keydown", (event) => event.key === "Escape" && show());
}
