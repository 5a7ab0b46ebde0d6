// An update of the site removes the assets that an open tab has yet to load, because their names contain a hash.
import {inSite} from "./site.js";

// isMissing reports whether a response says that there is no such asset. Some hosts answer with the home page instead.
export function isMissing(response) {
    const isPage = Boolean(response.headers.get("Content-Type")?.startsWith("text/html"));
    return response.status === 404 || (response.ok && isPage);
}

// checkForUpdate offers a reload if the site no longer has the asset at a URL. Call it when an asset fails to load. It
// asks the server again, because scripts and workers do not say why they failed, and a reload won't cure an outage.
export async function checkForUpdate(url) {
    const dialog = document.getElementById("updated"); // in the header, which figures lack
    const response = dialog && (await fetch(url, {method: "HEAD", cache: "no-store"}).catch(() => {}));
    if (response && isMissing(response) && !dialog.open) {
        dialog.onkeydown = (event) => event.stopPropagation(); // the playground has its own uses for keys
        dialog.querySelector(".main").onclick = () => location.reload(); // the playground has saved its run
        dialog.showModal();
    }
}

// startWorker starts a Web Worker from an asset.
export function startWorker(address) {
    const worker = new Worker(inSite(address));
    worker.addEventListener("error", () => checkForUpdate(inSite(address)));
    return worker;
}
