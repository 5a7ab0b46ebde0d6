// parsed is fulfilled when the whole page is there. An exported page may say so before its programs are (server/picture/offline).
export const parsed = new Promise((resolve) => {
    if (document.readyState === "loading") {
        document.addEventListener("DOMContentLoaded", resolve, {once: true});
    } else {
        resolve();
    }
});
