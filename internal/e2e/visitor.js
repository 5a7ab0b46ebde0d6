// Chooses something that a visitor can see and point at. A test evaluates this with two numbers: the first is
// the seed of the choice, the second is how many animation frames it waits before it looks.
async (seed, frames) => {
    while (frames-- > 0) {
        await new Promise((done) => {
            requestAnimationFrame(done);
            setTimeout(done, 100); // a hidden page has no frames
        });
    }
    const next = (n) => {
        // mulberry32: an integer from 0 to n-1
        seed = (seed + 0x6d2b79f5) | 0;
        let t = Math.imul(seed ^ (seed >>> 15), 1 | seed);
        t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
        return ((t ^ (t >>> 14)) >>> 0) % n;
    };

    // What can be seen, in three groups: dialogs and small panels, scenes, and all other controls. Figures are
    // frames inside shadow trees.
    const dialogs = [],
        scenes = [],
        controls = [];
    let failed = "";
    // The page says so when it could not read a message of the engine, or not open the run that was kept.
    const wrong = /ignored a message|saved run could not|页面忽略了它|保存的运行无法打开/;
    const collect = (root, left, top) => {
        failed ||=
            root.documentElement?.dataset.failed ||
            wrong.exec(root.querySelector("#notices")?.textContent)?.input ||
            root.querySelector(`#notices [data-kind="lost"]`)?.textContent ||
            "";
        for (const e of root.querySelectorAll("*")) {
            if (e.shadowRoot) {
                collect(e.shadowRoot, left, top);
            }
            if (e.tagName === "IFRAME" && e.contentDocument) {
                const box = e.getBoundingClientRect();
                collect(e.contentDocument, left + box.left, top + box.top);
            } else if (e.closest(".scene")) {
                scenes.push([e, left, top]);
            } else if (
                e.matches(
                    "a[href], button, input:not([type=file]), select, textarea, summary, label, [tabindex], [data-act]",
                )
            ) {
                (e.closest("dialog, [role=dialog], #pop") ? dialogs : controls).push([e, left, top]);
            }
        }
    };
    collect(document, 0, 0);

    // hit returns the innermost element at a point of the window.
    const hit = (x, y) => {
        for (let root = document, e = null; ;) {
            const inner = root.elementFromPoint(x, y);
            if (!inner || inner === e) {
                return e;
            }
            e = inner;
            if (e.shadowRoot) {
                root = e.shadowRoot;
            } else if (e.tagName === "IFRAME" && e.contentDocument) {
                const box = e.getBoundingClientRect();
                [x, y, root] = [x - box.left, y - box.top, e.contentDocument];
            } else {
                return e;
            }
        }
    };
    const answer = {at: location.href, failed, name: "", kind: "", x: next(innerWidth), y: next(innerHeight)};
    for (let tries = 0; tries < 100; tries++) {
        const dice = next(10);
        const group = dice < 4 && dialogs.length ? dialogs : dice < 7 && scenes.length ? scenes : controls;
        if (!group.length) {
            continue;
        }
        const [e, left, top] = group[next(group.length)],
            box = e.getBoundingClientRect();
        const x = left + box.left + (box.width * (1 + next(99))) / 100,
            y = top + box.top + (box.height * (1 + next(99))) / 100;
        if (box.width && x > 0 && y > 0 && x < innerWidth && y < innerHeight && e.contains(hit(x, y))) {
            const kind = e.matches("textarea, input:not([type=range], [type=checkbox], [type=radio])")
                ? "field"
                : e.tagName.toLowerCase();
            const owner = e.closest("[data-testid], [id]");
            const label = e.id
                ? `#${e.id}`
                : [
                      (owner?.id && `#${owner.id}`) || owner?.dataset.testid || "",
                      kind,
                      e.dataset.act || e.dataset.key || "",
                  ]
                      .join(" ")
                      .trim();
            const text = (e.ariaLabel || e.textContent || "").replace(/\s+/g, " ").trim().slice(0, 30);
            return {...answer, kind, name: label + (text && ` “${text}”`), x, y};
        }
    }
    return answer; // some point of the window
};
