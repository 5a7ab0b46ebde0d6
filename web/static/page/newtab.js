import {inSite} from "../shared/site.js";

// reserveTab opens a tab whose address is not known yet, or returns null if the browser blocks it. The tab shows a title
// and a progress bar, for which it downloads nothing.
export function reserveTab(title) {
    const tab = window.open("");
    if (!tab) {
        return null;
    }
    tab.opener = null;
    const page = tab.document,
        create = (tag, properties) => Object.assign(page.createElement(tag), properties);
    const bar = create("progress", {ariaLabel: title});
    const explanation = create("p", {role: "alert"});
    Object.assign(explanation.style, {maxWidth: "32em", margin: "1em auto", lineHeight: 1.5});
    const {color, backgroundColor, fontFamily, colorScheme} = getComputedStyle(document.body);
    page.title = title;
    page.documentElement.lang = document.documentElement.lang;
    page.head.append(create("meta", {name: "viewport", content: "width=device-width, initial-scale=1"}));
    Object.assign(page.body.style, {
        color,
        backgroundColor,
        fontFamily,
        colorScheme,
        margin: "32vh 16px 0",
        textAlign: "center",
    });
    page.body.append(create("h3", {textContent: title}), bar, explanation);

    const close = () => tab.close();
    addEventListener("pagehide", close); // nobody else would give it an address
    return {
        showProgress(fraction) {
            if (!tab.closed) {
                bar.value = fraction;
            }
        },
        explain(text) {
            if (!tab.closed && explanation.textContent !== text) {
                explanation.textContent = text;
            }
        },
        // navigate loads an address of this site, or closes the tab if the address is "".
        navigate(address) {
            removeEventListener("pagehide", close);
            address ? tab.location.replace(inSite(`/${address}`)) : close();
        },
    };
}
