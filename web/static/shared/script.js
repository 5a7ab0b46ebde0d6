import {inSite} from "./site.js";
import {checkForUpdate} from "./update.js";

// loadScript runs a script of the site. Scripts run in the order of these calls.
export function loadScript(address) {
    return new Promise((resolve, reject) => {
        const element = document.createElement("script");
        element.src = inSite(address);
        element.async = false;

        // A page that is served in place of the script loads well, and then fails to parse.
        let hasFailed = false;
        const noteFailure = ({filename}) => {
            hasFailed ||= filename === element.src;
        };
        addEventListener("error", noteFailure);

        element.onload = element.onerror = ({type}) => {
            removeEventListener("error", noteFailure);
            if (type === "load" && !hasFailed) {
                resolve();
                return;
            }
            checkForUpdate(element.src);
            reject(new Error(`${address} was not loaded`));
        };
        document.head.append(element);
    });
}
