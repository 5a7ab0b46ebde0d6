// The pages of experiments, /papers, and an experiment in an article. It runs before anything is painted. The pages
// begin with finished pictures, and load their program when the reader first changes or runs something.
import {Experiment} from "./experiments/experiment.js";
import {ask} from "./shared/workers.js";
import "./learn.js";
import {useTheme} from "./shared/theme.js";
import {inSite} from "./shared/site.js";

const embedded = "embedded" in document.documentElement.dataset;

if (embedded) {
    useTheme(new URLSearchParams(location.search).get("theme"));
}

// followAddress does what the address says: #CODE runs the sweep in that code, and &run=17.0 goes on to one of its runs.
async function followAddress(experiment) {
    const [code, run] = location.hash.slice(1).split("&run=");
    if (code) {
        experiment.root.dataset.state = "running"; // the finished picture is that of another text
        experiment.script.value = (await ask({do: "read", code})).text;
    }
    if (run) {
        const [number, measure] = run.split(".").map((word) => parseInt(word, 10) || 0);
        location.replace(
            inSite("/") +
                (await ask({do: "link", text: experiment.script.value, run: number, measure: measure ?? 0})).link,
        );
    } else if (code) {
        await experiment.run();
    }
}

// talkToArticle speaks the part of the protocol of figures that an experiment needs (shared/figure.js).
function talkToArticle({root}) {
    const ready = () =>
        parent.postMessage(
            {parley: 1, type: "ready", height: String(Math.ceil(root.getBoundingClientRect().height))},
            "*",
        );
    root.addEventListener("drawn", ready, {once: true});
    addEventListener("message", ({source, data}) => source === parent && data?.type === "theme" && useTheme(data.to));
}

addEventListener("DOMContentLoaded", () => {
    const [experiment] = [...document.querySelectorAll(".experiment")].map((root) => new Experiment(root));
    if (!("own" in experiment.root.dataset)) {
        return;
    }
    embedded && talkToArticle(experiment);
    let addressChange; // it waits while a handle moves, because browsers limit how often the address may change
    experiment.root.addEventListener("opened", ({detail: code}) => {
        const {value, defaultValue} = experiment.script,
            withoutInputs = (text) => text.replace(/^input .*/gm, "");
        document.body.classList.toggle("rewritten", withoutInputs(value) !== withoutInputs(defaultValue));
        clearTimeout(addressChange);
        addressChange = setTimeout(() => history.replaceState(null, "", `#${code}`), 300);
        for (const link of document.querySelectorAll("[data-same]")) {
            link.hash = code;
        }
    });
    const follow = () => experiment.attempt(() => followAddress(experiment));
    addEventListener("hashchange", follow);
    follow();
});
