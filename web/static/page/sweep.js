// <parley-sweep src label> shows the figure of a sweep (experiments.js) in an iframe that is as tall as the figure
// and has the theme of the page.
//
// With running="true" or "false", the page takes the place of the figure's own buttons and progress bar. The element
// then sends "change" whenever its value, the number of finished runs, has changed.
customElements.define(
    "parley-sweep",
    class extends HTMLElement {
        static observedAttributes = ["src", "running"];
        #root = this.attachShadow({mode: "open"});
        #experiment;
        value = 0;

        attributeChangedCallback(name, before, value) {
            if (value !== before) {
                name === "src" ? this.#load(value) : this.#obey();
            }
        }

        #load(src) {
            const frame = Object.assign(document.createElement("iframe"), {src});
            frame.style.cssText = "display: block; width: 100%; border: 0";
            frame.onload = () => {
                const {documentElement, body} = frame.contentDocument;
                frame.title = this.getAttribute("label");
                documentElement.style.colorScheme = getComputedStyle(this).colorScheme;
                new frame.contentWindow.ResizeObserver(() => (frame.height = body.offsetHeight)).observe(body);
                if (this.hasAttribute("running")) {
                    this.#experiment = body.querySelector(".experiment");
                    body.querySelector("[data-part=controls]").style.display = "none";
                    this.#experiment.addEventListener("drawn", (event) => {
                        this.value = event.detail;
                        this.#obey(); // Stop may have come while the figure was loading
                        this.dispatchEvent(new Event("change", {bubbles: true}));
                    });
                }
            };
            this.#root.replaceChildren(frame); // navigating an existing iframe would add to the browser's history
        }

        #obey() {
            const [state, action] =
                this.getAttribute("running") === "true" ? ["paused", "resume"] : ["running", "pause"];
            if (this.#experiment?.dataset.state === state) {
                this.#experiment.querySelector(`[data-action=${action}]`).click();
            }
        }
    },
);
