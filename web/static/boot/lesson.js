// A lesson before the page's program runs. Its first step is there as text and a picture.
import {figure, lesson, resumesLesson} from "./opened.js";
import {language} from "./texts.js";
import {inSite} from "../shared/site.js";

const root = document.documentElement;

if (resumesLesson) {
    root.dataset.resumes = "yes";
} else if (lesson && !document.querySelector('meta[name="parley-lesson"][data-board]')) {
    // only the style sheet names the picture of the first step
    const narrow = matchMedia("(max-width: 719px)").matches ? "-narrow" : "";
    document.head.append(
        Object.assign(document.createElement("link"), {
            rel: "preload",
            as: "image",
            href: inSite(`/learn/${lesson}.first${narrow}.${language}.svg`),
        }),
    );
}

// loadLesson returns the name and the files of the page's lesson, if it has one.
export async function loadLesson() {
    const name = figure?.options.lesson.split("/")[0] || lesson;
    const response = name && name !== "practice" && (await fetch(inSite(`/learn/${name}.${language}.txt`)));
    if (!response?.ok) {
        return;
    }
    const files = await response.text();
    const [, title] = /^title: (.+)$/m.exec(files) || [];
    document.title = title ? `${title} · Parley` : document.title;
    return {name, files};
}

// firstTouch waits until the reader of a lesson does something. Until then the page does nothing, unless the lesson
// begins with a task.
export function firstTouch() {
    if (!lesson || resumesLesson || document.querySelector('meta[name="parley-lesson"][data-task="true"]')) {
        return;
    }
    root.dataset.waits = "yes";
    return new Promise((resolve) => {
        for (const type of ["pointerdown", "pointermove", "keydown", "wheel", "click"]) {
            addEventListener(
                type,
                () => {
                    delete root.dataset.waits;
                    resolve();
                },
                {once: true, passive: true, capture: true},
            ); // buttons.js keeps early clicks from bubbling
        }
    });
}
