// <parley-source engine rule outcome playing> shows the Go functions that report an outcome of a rule, or any outcome for -1.
// Without a rule it shows Step. Its texts are data attributes. Package internal/build/listing defines what it fetches.
import {inSite} from "../shared/site.js";

const listings = new Map(); // by engine: a listing, "loading" or "failed"
const fetchTimeout = 30_000;

function element(tag, properties, ...children) {
    const e = Object.assign(document.createElement(tag), properties);
    e.append(...children);
    return e;
}

async function load(engine) {
    listings.set(engine, "loading");
    try {
        const response = await fetch(inSite(site.listings[engine]), {signal: AbortSignal.timeout(fetchTimeout)});
        listings.set(engine, response.ok ? await response.json() : "failed");
    } catch {
        listings.set(engine, "failed");
    }
    document.querySelector("parley-source")?.render();
}

customElements.define(
    "parley-source",
    class extends HTMLElement {
        static observedAttributes = ["engine", "rule", "outcome", "data-back"];
        #trail = []; // the functions that the visitor has followed links to
        #isStale = false;

        connectedCallback() {
            this.tabIndex = -1;
            this.onclick = (event) => {
                const {func} = event.target.dataset;
                if (func) {
                    event.preventDefault();
                    this.#navigate([...this.#trail, Number(func)]);
                }
            };
        }

        attributeChangedCallback(name, before, value) {
            const isReading = this.#trail.length > 0 && this.getAttribute("playing") === "true";
            if (value === before || this.#isStale || (isReading && (name === "rule" || name === "outcome"))) {
                return;
            }
            this.#trail = [];
            this.#isStale = true;
            queueMicrotask(() => this.render()); // after the other attributes have changed
        }

        #navigate(trail) {
            this.#trail = trail;
            this.render();
            this.focus({preventScroll: true});
        }

        render() {
            this.#isStale = false;
            const engine = this.getAttribute("engine");
            if (!listings.has(engine)) {
                load(engine);
            }
            const listing = listings.get(engine);
            const note = (name) => element("p", {className: "aside"}, this.dataset[name]);
            const button = (name, onclick) => element("button", {type: "button", onclick}, this.dataset[name]);
            if (listing === "loading") {
                this.replaceChildren(note("loading"));
            } else if (listing === "failed") {
                this.replaceChildren(
                    note("failed"),
                    button("retry", () => {
                        listings.delete(engine);
                        this.#navigate([]);
                    }),
                );
            } else if (this.#trail.length > 0) {
                this.replaceChildren(
                    button("back", () => this.#navigate(this.#trail.slice(0, -1))),
                    this.#figure(listing, this.#trail.at(-1), []),
                );
            } else {
                const uses = this.#candidates(listing);
                const funcs = new Set(uses.map((use) => use.func));
                this.replaceChildren(
                    uses.length > 1 ? note("several") : "",
                    ...[...funcs].map((i) => this.#figure(listing, i, uses)),
                );
            }
            // Unlike scrollIntoView, this leaves the rest of the page in place.
            const panel = this.closest(".panel"),
                marked = this.querySelector("mark");
            if (panel) {
                panel.scrollTop = 0;
                panel.scrollTop = marked
                    ? marked.getBoundingClientRect().bottom + 40 - panel.getBoundingClientRect().bottom
                    : 0;
            }
        }

        // #candidates returns the lines that name the outcome, and then those that compute theirs.
        #candidates({rules, funcs}) {
            const all = rules[this.getAttribute("rule")] ?? [{func: funcs.findIndex((f) => f.name === "Step")}];
            const outcome = Number(this.getAttribute("outcome"));
            const matching = [outcome, -1].flatMap((n) => all.filter((use) => use.outcome === n));
            return outcome >= 0 && matching.length > 0 ? matching : all;
        }

        #figure({funcs}, index, uses) {
            const {name, file, line, html, callers} = funcs[index];
            const lines = html.map((innerHTML, i) => {
                const isMarked = uses.some((use) => use.func === index && use.line === line + i);
                const row = element(isMarked ? "mark" : "span", {innerHTML: `${innerHTML}\n`});
                row.dataset.line = line + i;
                row.style.setProperty("--tabs", innerHTML.match(/^\t*/)[0].length);
                return row;
            });
            const links = callers?.map((i) => ` <a href="#" data-func="${i}">${funcs[i].name}</a>`);
            return element(
                "figure",
                {},
                element("figcaption", {}, element("b", {}, name), ` ${file}:${line}`),
                element("pre", {lang: "en", translate: false}, ...lines),
                links
                    ? element(
                          "p",
                          {className: "aside"},
                          this.dataset.callers,
                          element("span", {innerHTML: links.join()}),
                      )
                    : "",
            );
        }
    },
);
