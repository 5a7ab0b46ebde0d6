// The pages of the manual about embedding. Their Markdown is also read in the repository, so it has a placeholder for the
// site's address, and a screenshot of a figure. Here both become real.
import "./learn.js";
import {defineFigure} from "./shared/figure.js";
import {inSite} from "./shared/site.js";

const placeholder = "https://parley.example";
const site = inSite("/").slice(0, -1);

defineFigure(site);

addEventListener("DOMContentLoaded", () => {
    for (const code of document.querySelectorAll("article code")) {
        code.textContent = code.textContent
            .replaceAll(placeholder, site)
            .replaceAll(encodeURIComponent(placeholder), encodeURIComponent(site));
    }
    const figure = document.createElement("parley-play");
    figure.setAttribute("src", inSite("/s/raft-leader-crash"));
    figure.setAttribute("height", "521 421");
    figure.setAttribute("lang", document.documentElement.lang);
    document.querySelector("article img[src$='figure.png']")?.replaceWith(figure);
});
