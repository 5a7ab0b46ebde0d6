import {inSite} from "./site.js";
import {checkForUpdate} from "./update.js";

// loadScript runs a script of the site. Scripts run in the order of these calls.
export function loadScript(address) {
    return new Promise((resolve, reject) => {
        const element = document.createElement("script");
        element.src = inSite(address);
        element.async = false;
        element.onload = resolve;
        element.onerror = () => {
            checkForUpdate(element.src);
            reject(new Error(`${address} was not loaded`));
        };
        document.head.append(element);
    });
}
