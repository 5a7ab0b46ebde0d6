// The search dialog. Its index is made with the site (server/site/sitegen/search.go), and loaded on first use.
import {searcher} from "./rank.js";
import {inSite} from "../shared/site.js";

const resultsMax = 12;

export function connectSearch(header) {
    const [dialog, field, list, hint, nothing, failed] = ["", "-field", "-results", "-hint", "-nothing", "-failed"].map(
        (part) => header.querySelector(`#search${part}`),
    );
    const language = document.documentElement.lang;
    let loading, find;

    async function open() {
        dialog.showModal();
        field.select();
        failed.hidden = true;
        try {
            loading ??= fetch(inSite(`/learn/search.${language}.json`)).then((response) => response.json());
            find ??= searcher(await loading, language);
        } catch {
            loading = null; // the next use tries again
            failed.hidden = false;
        }
        showResults();
    }

    function showResults() {
        const query = field.value.trim(),
            found = find?.(query).slice(0, resultsMax) ?? [];
        list.replaceChildren(
            ...found.map((entry, i) => {
                const link = document.createElement("a");
                link.href = inSite(entry.address);
                Object.assign(link, {id: `search-result-${i}`, role: "option", tabIndex: -1});
                for (const [tag, textContent] of [
                    ["b", entry.title],
                    ["small", entry.kind],
                    ["span", entry.about],
                ]) {
                    link.append(Object.assign(document.createElement(tag), {textContent}));
                }
                return link;
            }),
        );
        hint.hidden = query !== "" || !failed.hidden;
        nothing.hidden = !find || query === "" || found.length > 0;
        field.ariaExpanded = String(found.length > 0);
        select(list.firstChild);
    }

    const selected = () => list.querySelector('[aria-selected="true"]');

    function select(link) {
        selected()?.removeAttribute("aria-selected");
        link?.setAttribute("aria-selected", "true");
        link?.scrollIntoView({block: "nearest"});
        field.setAttribute("aria-activedescendant", link?.id ?? "");
    }

    header.querySelector("#search-open").addEventListener("click", open);
    addEventListener(
        "keydown",
        (event) => {
            const hasModifier = event.ctrlKey || event.metaKey;
            const isTyping = event.target.matches?.(
                "textarea, select, input:not([type=range], [type=checkbox], [type=radio])",
            );
            if (
                !dialog.open &&
                header.offsetHeight > 0 &&
                (hasModifier ? event.key === "k" : event.key === "/" && !isTyping)
            ) {
                event.preventDefault();
                open();
            }
        },
        true,
    );
    field.addEventListener("input", showResults);
    dialog.addEventListener("keydown", (event) => {
        event.stopPropagation(); // the playground has its own uses for keys
        const inputMethodKeyCode = 229; // in Safari, isComposing is already false for the last key
        if (event.isComposing || event.keyCode === inputMethodKeyCode || event.target !== field) {
            return; // an input method, such as one for Chinese, needs the arrows and Enter
        }
        const action = {
            ArrowDown: () => select(selected()?.nextSibling ?? list.firstChild),
            ArrowUp: () => select(selected()?.previousSibling ?? list.lastChild),
            Enter: () => selected()?.click(),
            Escape: () => dialog.close(), // a search field would only be cleared
        }[event.key];
        if (action) {
            event.preventDefault();
            action();
        }
    });
    // The dialog itself is the target of a click on its backdrop. A result may lead to this very page.
    dialog.addEventListener("click", ({target}) => (target === dialog || target.closest("a")) && dialog.close());
}
