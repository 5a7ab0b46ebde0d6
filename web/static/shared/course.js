// The visitor's progress through the course. Each unit has a key in the storage, such as "lesson.majority". Its value is
// "done", the number of a step (web/app/course/steps.go), or the score of a practice, such as "4/5".
import {store, stored} from "./storage.js";

const lastUnitKey = "parley.learns"; // holds the key of the unit that the visitor opened last

const progressOf = (link) => stored(`parley.${link.dataset.unit}`);
const isDone = (link) => /^(done|\d+\/\d+)$/.test(progressOf(link));
const fill = (text, n, all) => text.replace("{n}", n).replace("{all}", all);
const count = (text, links) => fill(text, links.filter(isDone).length, links.length);

// showProgress marks the links to units, and records a visit to a unit that only needs to be read.
export function showProgress() {
    const onward = document.querySelector("[data-visits]");
    if (onward) {
        store(`parley.${onward.dataset.visits}`, "done");
    }
    for (const link of document.querySelectorAll("[data-unit]")) {
        const state = link.querySelector(".state");
        if (state) {
            state.textContent = isDone(link) ? `✓ ${state.dataset.done}` : progressOf(link) && state.dataset.begun;
        } else if (isDone(link)) {
            link.textContent = fill(link.dataset.score, ...progressOf(link).split("/"));
            link.classList.add("scored");
        }
    }
    if (document.getElementById("up-next")) {
        showCourse();
    }
}

function showCourse() {
    const parts = [...document.querySelectorAll(".part")].map((card) => {
        const pages = [...card.nextElementSibling.querySelectorAll("[data-unit]")];
        const dots = card.querySelector(".dots");
        dots.dataset.label ??= dots.getAttribute("aria-label");
        dots.setAttribute("aria-label", count(dots.dataset.label, pages));
        pages.forEach((link, i) => {
            dots.children[i].classList.toggle("done", isDone(link));
        });
        card.classList.toggle("finished", pages.every(isDone));
        const button = card.querySelector("button");
        button.onclick = () => expand(button.getAttribute("aria-expanded") === "true" ? null : card);
        return {isCore: card.matches(".core *"), units: [...pages, ...card.querySelectorAll("[data-unit]")]};
    });

    // The core is one path, and every other part is a path of its own. Stay on the visitor's path until it is done.
    const core = parts.filter((part) => part.isCore).flatMap((part) => part.units);
    const paths = parts.map((part) => (part.isCore ? core : part.units));
    const isLast = (link) => link.dataset.unit === stored(lastUnitKey);
    const current = paths.find((path) => path.some(isLast)) ?? paths[0];
    const ahead = current.slice(Math.max(0, current.findIndex(isLast)));
    const next = [...ahead, ...current, ...paths.flat()].find((link) => !isDone(link));

    const banner = document.getElementById("up-next");
    if (paths.flat().some(progressOf)) {
        const pages = (paths.find((path) => path.includes(next)) ?? []).filter((link) => !link.dataset.score);
        banner.querySelector("small").textContent = next
            ? count(banner.dataset.progress, pages)
            : banner.dataset.finished;
        banner.querySelector("b").textContent = next?.dataset.title ?? banner.dataset.practice;
        Object.assign(banner.querySelector("a"), {
            textContent: banner.dataset.continue,
            href: (next ?? document.getElementById("to-practice")).href,
        });
    }

    const anchor = location.hash.slice(1);
    const target = document.getElementById(anchor || "part-own");
    if (anchor === "continue") {
        if (ahead.includes(next)) {
            // at the end of a path, the visitor chooses
            location.replace(next.href);
        }
    } else if (target?.matches(".part")) {
        expand(target);
    }
}

// expand lists the units of one part, or of none.
function expand(chosen) {
    for (const card of document.querySelectorAll(".part")) {
        card.querySelector("button").setAttribute("aria-expanded", card === chosen);
    }
    chosen?.nextElementSibling.querySelector("a").scrollIntoView({block: "nearest"});
    chosen?.scrollIntoView({block: "nearest"});
}
