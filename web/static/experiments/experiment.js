import {fetchText, pngOf, snippetOf} from "./files.js";
import {saveBlob} from "../shared/save.js";
import {watchInputs} from "./inputs.js";
import {Job} from "./job.js";
import {watchPoints} from "./points.js";
import {ask, Refusal} from "../shared/workers.js";
import {inSite} from "../shared/site.js";

const fileWidth = 720; // of pictures that leave the page, in pixels

// Experiment brings a finished picture to life (server/site/sitegen/templates/experiments.html). The text of its script is all that it
// is about: an input changes that text, and a link holds it.
//
// It sends the events "opened" with the code of a new text, and "drawn" with the number of finished runs.
export class Experiment {
    #job; // of the last text that was right
    #starts = 0;
    #drawing = false;
    #stale = false; // the picture is older than the results

    constructor(root) {
        this.root = root;
        this.script = this.part("script");
        this.#watchInputs();
        watchPoints(this.part("picture"), this.part("tip"), (run) => this.#openRun(run));
        root.onclick = ({target}) => {
            const {run, action} = target.closest("button")?.dataset ?? {};
            run && this.#openRun(run);
            action && this.attempt(() => this[action]());
        };
        let width = this.part("picture").clientWidth;
        new ResizeObserver(([{target}]) => {
            this.#job && target.clientWidth !== width && this.attempt(() => this.#draw());
            width = target.clientWidth;
        }).observe(this.part("picture"));
    }

    part(name) {
        return this.root.querySelector(`[data-part="${name}"]`);
    }

    // attempt does something, and tells the reader if it fails.
    async attempt(action) {
        try {
            await action();
        } catch (error) {
            const problem = this.part("problem");
            problem.textContent =
                error instanceof Refusal ? error.message : `${problem.dataset.failed} (${error.message})`;
            this.#show("stopped");
        }
    }

    // run computes the text of the script from the beginning. An input that has changed the text keeps its form.
    async run({keepForm = false} = {}) {
        const text = this.script.value,
            start = ++this.#starts;
        this.#halt("running");
        const opened = await ask({do: "open", text});
        if (start !== this.#starts) {
            return;
        }
        this.#job = new Job(text, opened);
        this.part("problem").textContent = "";
        this.part("offer").hidden = true;
        if (!keepForm) {
            this.part("inputs").innerHTML = opened.form;
            this.#watchInputs();
        }
        this.root.dispatchEvent(new CustomEvent("opened", {detail: opened.code}));
        if (this.root.dataset.state === "running") {
            await this.resume();
        }
    }

    async resume() {
        const job = this.#job;
        if (job?.text !== this.script.value) {
            return this.run();
        }
        this.#show("running");
        await job.run(() => job === this.#job && this.attempt(() => this.#draw()));
        if (job === this.#job && job.text === this.script.value && job.done === job.runs) {
            this.#show("done");
            await this.#draw();
        }
    }

    pause() {
        this.#halt("paused");
    }

    stop() {
        this.#halt("stopped");
    }

    #halt(state) {
        if (this.#job) {
            this.#job.paused = true;
        }
        this.#show(state);
    }

    // show shows the buttons of a state, and moves the focus if its button disappears.
    #show(state) {
        const bar = this.part("controls"),
            hadFocus = bar.contains(document.activeElement);
        this.root.dataset.state = state;
        this.part("status").textContent = this.part("status").dataset[state];
        hadFocus && [...bar.querySelectorAll("button")].find((button) => button.offsetParent).focus();
    }

    // draw draws the results so far. It rests after each picture, so that the workers spend most of their time on runs.
    async #draw() {
        this.#stale = true;
        if (this.#drawing) {
            return;
        }
        this.#drawing = true;
        try {
            while (this.#stale) {
                this.#stale = false;
                const job = this.#job,
                    {done, runs} = job,
                    begun = performance.now();
                const {svg, tables, advice} = await job.ask({do: "draw", width: this.part("picture").clientWidth});
                this.part("picture").innerHTML = svg;
                this.part("tables").innerHTML = tables;
                if (done === runs || this.root.dataset.state !== "running") {
                    this.part("advice").innerHTML = advice;
                }
                this.part("progress").value = done / runs;
                this.part("count").textContent = `${done} / ${runs}`;
                this.root.dispatchEvent(new CustomEvent("drawn", {detail: done}));
                await new Promise((resolve) => setTimeout(resolve, 50 + performance.now() - begun));
            }
        } finally {
            this.#drawing = false;
        }
    }

    #watchInputs() {
        watchInputs(this.part("inputs"), (name, value) => {
            this.script.value = this.script.value.replace(
                new RegExp(`^(\\s*input\\s+${name}(?:\\s[^:]*)?:\\s*)\\S+`, "m"),
                (_, head) => head + value,
            );
            this.attempt(() => this.run({keepForm: true}));
        });
    }

    // openRun opens a run in a new tab. That tab computes the link, because browsers allow a new tab only at once after a click.
    #openRun(run) {
        open(`${this.root.dataset.address}#${this.#job?.code ?? ""}&run=${run}`, "_blank", "noopener");
    }

    // picture returns the plot that is shown. Until the reader runs something, that is the one published with the site.
    async #picture() {
        return this.#job
            ? (await this.#job.ask({do: "draw", width: fileWidth})).svg
            : fetchText(`${this.root.dataset.address}.svg`);
    }

    async saveSVG() {
        saveBlob(`${this.root.dataset.name}.svg`, new Blob([await this.#picture()], {type: "image/svg+xml"}));
    }

    async savePNG() {
        saveBlob(
            `${this.root.dataset.name}.png`,
            await pngOf(await this.#picture(), getComputedStyle(this.root).colorScheme),
        );
    }

    async saveCSV() {
        const csv = this.#job
            ? (await this.#job.ask({do: "csv"})).csv
            : await fetchText(inSite(`/experiments/${this.root.dataset.name}.csv`));
        saveBlob(`${this.root.dataset.name}.csv`, new Blob([csv], {type: "text/csv"}));
    }

    async share() {
        const {code} = await ask({do: "open", text: this.script.value});
        this.#offer("link", new URL(`${this.root.dataset.address}#${code}`, location).href);
    }

    // embed offers the HTML for an article. The site has the picture of an unchanged experiment. Of others, the author gets a file.
    async embed() {
        const svg = await this.#picture(),
            {name, address, figure} = this.root.dataset;
        const text = this.#job?.text ?? this.script.defaultValue,
            {code} = await ask({do: "open", text});
        const changed = text !== this.script.defaultValue;
        changed && (await this.saveSVG());
        const picture = changed ? `${name}.svg` : new URL(`${address}.svg`, location).href;
        const snippet = await snippetOf(svg, picture, new URL(`${figure}#${code}`, location).href);
        this.#offer(changed ? "changed" : "embed", snippet);
    }

    // offer shows a text to copy, with the explanation of that name.
    #offer(explanation, text) {
        const offer = this.part("offer"),
            field = offer.querySelector("textarea");
        offer.hidden = false;
        offer.firstElementChild.textContent = offer.dataset[explanation];
        field.value = text;
        field.focus();
        field.select();
    }
}
