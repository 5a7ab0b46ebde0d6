// Carries out the changes that package dom computes (tree.go) on the children of an element.
// parleyDOM(element, handle) returns the function that does that. It calls handle(number, event, element)
// for each event that a node listens to.
// biome-ignore lint/suspicious/noRedundantUseStrict: this is a classic script, not a module
"use strict";

window.parleyDOM = (element, handle) => {
    const nodes = new Map([[0, element]]);
    const numbers = new WeakMap();
    const spaces = {
        svg: "http://www.w3.org/2000/svg",
        math: "http://www.w3.org/1998/Math/MathML",
        xlink: "http://www.w3.org/1999/xlink",
    };
    // A script can still click a removed element, whose component may be empty by then. The events that a removal
    // causes come just before it, and are handled.
    function listener(event) {
        const node = event.currentTarget;
        if (node.isConnected) {
            handle(numbers.get(node), event, node);
        }
    }

    function add(number, node) {
        nodes.set(number, node);
        numbers.set(node, number);
    }

    const changes = {
        element: (number, space, name) =>
            add(number, space ? document.createElementNS(spaces[space], name) : document.createElement(name)),
        text: (number) => add(number, document.createTextNode("")),
        write(number, text) {
            nodes.get(number).data = text;
        },
        fill(number, html) {
            nodes.get(number).innerHTML = html;
        },
        set(number, space, name, value) {
            const node = nodes.get(number);
            space ? node.setAttributeNS(spaces[space], `${space}:${name}`, value) : node.setAttribute(name, value);
        },
        unset(number, space, name) {
            const node = nodes.get(number);
            space ? node.removeAttributeNS(spaces[space], name) : node.removeAttribute(name);
        },
        // A property is written only if the page has another value, so that the cursor of a field stays where it is.
        // A slider that is being dragged keeps its value.
        property(number, name, value) {
            const node = nodes.get(number);
            if (node[name] !== value && !(name === "value" && node.matches("[type=range]:active"))) {
                node[name] = value;
            }
        },
        listen(number, event) {
            nodes.get(number).addEventListener(event, listener);
        },
        unlisten(number, event) {
            nodes.get(number).removeEventListener(event, listener);
        },
        // The node becomes the first child of its parent, or follows the previous one.
        place(number, parent, previous) {
            const node = nodes.get(number);
            previous ? nodes.get(previous).after(node) : nodes.get(parent).prepend(node);
        },
        remove(number) {
            nodes.get(number).remove();
        },
        forget(number) {
            nodes.delete(number);
        },
    };
    return (list) => {
        for (const [name, ...values] of JSON.parse(list)) {
            changes[name](...values);
        }
    };
};
