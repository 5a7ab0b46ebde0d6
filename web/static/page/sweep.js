// <parley-sweep src label> shows the figure of a sweep (experiments.js) in an iframe that is as tall as the figure
// and has the theme of the page.
customElements.define("parley-sweep", class extends HTMLElement {
    static observedAttributes = ["src"];
    #root = this.attachShadow({mode: "open"});

    attributeChangedCallback(_name, _before, src) {
        const frame = Object.assign(document.createElement("iframe"), {src});
        frame.style.cssText = "display: block; width: 100%; border: 0";
        frame.onload = () => {
            const {documentElement, body} = frame.contentDocument;
            frame.title = this.getAttribute("label");
            documentElement.style.colorScheme = getComputedStyle(this).colorScheme;
            new frame.contentWindow.ResizeObserver(() => frame.height = body.offsetHeight).observe(body);
        };
        this.#root.replaceChildren(frame); // navigating an existing iframe would add to the browser's history
    }
});
