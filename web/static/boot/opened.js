// What the page was opened for: a run, a live room, a lesson or a figure.
import {stored} from "../shared/storage.js";

export const figure = window.parleyFrame; // of embedded.js, if this is a figure in another page
const about = document.querySelector("meta[name=parley-recording], meta[name=parley-room], meta[name=parley-lesson]");
export const isStatic = Boolean(document.querySelector("meta[name=parley-relay]")); // a file server ignores queries
export const isInRoom = () => /\/r\/\w+$/.test(location.pathname) || location.search.startsWith("?room=");
export const isAbout = Boolean(about) || isInRoom(); // the page is that of a run, a room or a lesson
export const node = isInRoom() && /^#node=\d+$/.test(location.hash) ? location.hash.replace("#node=", "N") : ""; // that this tab will run
export const lesson = about?.name === "parley-lesson" ? about.content : ""; // its name

// A reader who comes to another step of a lesson than its first one waits for the program. So does practice.
export const resumesLesson =
    lesson === "practice" ||
    Boolean(
        lesson &&
            (location.hash || (/\/(\d+)\/?$/.exec(location.pathname)?.[1] || stored(`parley.lesson.${lesson}`)) > 1),
    );

// isFirstRun says that the page opens the run whose beginning was drawn when the site was built.
export const isFirstRun = !figure && !isAbout && location.hash.length < 2 && !storedRun("script");

// linked is the run of a short link or a scenario, which the site can draw: its path, such as "s/raft-pre-vote", and the
// parameters of its picture. An exported figure has its pictures with it. It is undefined for any other run.
export const linked = findLinked();

function findLinked() {
    const fragment = new URLSearchParams(figure ? figure.code : location.hash.slice(1));
    const name = !self.parleyFiles && /^[\w-]+$/.exec(fragment.get("s") ?? "");
    const path = name
        ? `s/${name}`
        : (figure || !location.hash) && document.querySelector("meta[name=parley-preview]")?.content;
    const resumes = !figure && storedRun("address")?.startsWith(location.hash.slice(1) || about?.content); // at another moment
    if (!path || resumes || lesson || isInRoom() || fragment.has("show")) {
        return;
    }
    const search = new URLSearchParams(location.search);
    const pairs = ["t", "until", "view", "speed"].map((key) => [key, search.get(key) || fragment.get(key)]);
    return {path, query: new URLSearchParams(pairs.filter(([, value]) => value))};
}

function storedRun(key) {
    try {
        return history.state?.[`run.${key}`] ?? sessionStorage.getItem(`parley.run.${key}`);
    } catch {
        return null; // storage may be forbidden
    }
}
