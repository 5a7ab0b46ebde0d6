// What a reader can take away from an experiment.
import {inSite} from "../shared/site.js";
import {ask} from "../shared/workers.js";

// fetchText returns the content of a file of the site.
export async function fetchText(url) {
    const response = await fetch(url);
    if (!response.ok) {
        throw new Error(`${response.url}: ${response.status}`);
    }
    return response.text();
}

// pngOf returns a plot as a PNG with twice its size, in the colors that the page has now.
export async function pngOf(svg, scheme) {
    const themed = svg.replace('style="color-scheme:light dark', `style="color-scheme:${scheme}`);
    const image = new Image();
    image.src = `data:image/svg+xml,${encodeURIComponent(themed)}`;
    await image.decode();
    const canvas = Object.assign(document.createElement("canvas"), {width: 2 * image.width, height: 2 * image.height});
    canvas.getContext("2d").drawImage(image, 0, 0, canvas.width, canvas.height);
    return new Promise((resolve) => canvas.toBlob(resolve));
}

// snippetOf returns the HTML that puts an experiment into an article. It shows picture until the reader starts it.
export async function snippetOf(svg, picture, figure) {
    const plot = new DOMParser().parseFromString(svg, "image/svg+xml").documentElement;
    const {snippet} = await ask({
        do: "embed",
        site: inSite("/").slice(0, -1),
        figure,
        picture,
        description: plot.getAttribute("aria-label"),
        width: Number(plot.getAttribute("width")),
        height: Number(plot.getAttribute("height")),
    });
    return snippet;
}
