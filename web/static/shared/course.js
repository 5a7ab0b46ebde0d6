// The visitor's progress through the course. Each unit has a key in the storage, such as "lesson.majority". Its value is
// "done" or the number of a step (web/app/course/steps.go). Practice is also done once all its cases are shown.
import {store, stored} from "./storage.js";

const lastUnitKey = "parley.learns"; // holds the key of the unit that the visitor opened last

const progressOf = (link) => /^(done|\d+)$/.exec(stored(`parley.${link.dataset.unit}`))?.[0] ?? "";
const isPractice = (link) => "cases" in link.dataset;
const skillsOf = (link) => link.dataset.cases.split(",").map((skill) => skill.split(" ").every(isShown));
const isDone = (link) => progressOf(link) === "done" || (isPractice(link) && skillsOf(link).every(Boolean));
const fill = (text, n, all) => text.replace("{n}", n).replace("{all}", all);
const count = (text, links) => fill(text, links.filter(isDone).length, links.length);

// isShown looks up a case in the text of a skill.Progress. As in Go, a damaged text counts as empty.
function isShown(name) {
    const records = stored("parley.skills").split(" ");
    return (
        records.every((record) => /^[\w-]+:(open|halfway|shown)(:\d+){2}$/.test(record)) &&
        records.some((record) => record.startsWith(`${name}:shown:`))
    );
}

// showProgress marks the links to units, and records a visit to a unit that only needs to be read.
export function showProgress() {
    const onward = document.querySelector("[data-visits]");
    if (onward && !store(`parley.${onward.dataset.visits}`, "done") && !document.getElementById("unsaved")) {
        onward.before(Object.assign(document.createElement("p"), {id: "unsaved", textContent: onward.dataset.unsaved}));
    }
    for (const link of document.querySelectorAll("[data-unit]")) {
        const state = link.querySelector(".state");
        if (state) {
            state.textContent = isDone(link) ? `✓ ${state.dataset.done}` : progressOf(link) && state.dataset.begun;
        }
    }
    if (document.getElementById("up-next")) {
        showCourse();
    }
}

function showCourse() {
    const banner = document.getElementById("up-next");
    const countSkills = (skills) => fill(banner.dataset.skills, skills.filter(Boolean).length, skills.length);
    const practice = [...document.querySelectorAll(".part [data-cases]")];
    for (const link of practice) {
        if (link.dataset.cases.split(/[ ,]/).some(isShown)) {
            link.textContent = countSkills(skillsOf(link));
        }
        link.classList.toggle("earned", skillsOf(link).every(Boolean));
    }

    const parts = [...document.querySelectorAll(".part")].map((card) => {
        const units = [...card.nextElementSibling.querySelectorAll("[data-unit]")];
        const pages = units.filter((link) => !isPractice(link));
        const dots = card.querySelector(".dots");
        dots.dataset.label ??= dots.getAttribute("aria-label");
        dots.setAttribute("aria-label", count(dots.dataset.label, pages));
        pages.forEach((link, i) => {
            dots.children[i].classList.toggle("done", isDone(link));
        });
        card.classList.toggle("finished", pages.every(isDone));
        const button = card.querySelector("button");
        button.onclick = () => expand(button.getAttribute("aria-expanded") === "true" ? null : card);
        return {isCore: card.matches(".core *"), units};
    });

    // The core is one path, and every other part is a path of its own. Stay on the visitor's path until it is done.
    const core = parts.filter((part) => part.isCore).flatMap((part) => part.units);
    const paths = parts.map((part) => (part.isCore ? core : part.units));
    const isLast = (link) => link.dataset.unit === stored(lastUnitKey);
    const current = paths.find((path) => path.some(isLast)) ?? paths[0];
    const ahead = current.slice(Math.max(0, current.findIndex(isLast)));
    const isDue = (link) => !isDone(link) && (ahead.includes(link) || !isPractice(link)); // passed practice is optional
    const next = [...ahead, ...current, ...paths.flat()].find(isDue);

    const announce = (note, title, textContent, {href}) => {
        banner.querySelector("small").textContent = note;
        banner.querySelector("b").textContent = title;
        Object.assign(banner.querySelector("a"), {textContent, href});
    };
    const texts = banner.dataset;
    if (!next || (current === core && !core.includes(next))) {
        const skills = countSkills(practice.flatMap(skillsOf));
        announce(
            next ? texts.coreFinished : texts.finished,
            skills,
            texts.ending,
            document.getElementById("to-ending"),
        );
    } else if (paths.flat().some(progressOf)) {
        const pages = paths.find((path) => path.includes(next)).filter((link) => !isPractice(link));
        announce(count(texts.progress, pages), next.dataset.title, texts.continue, next);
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
