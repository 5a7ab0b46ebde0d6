// Where the site and its server are. The site may be at any path, so it is found from the address of the running script,
// which is in the folder assets.
const script = self.document?.currentScript?.src || location.href;

// inSite returns the URL of a path that begins at the root of the site, such as "/learn". An exported page holds its files
// under those paths (server/picture/offline).
export const inSite = (path) => (self.parleyFiles ? path : new URL(`..${path}`, script).href);

// serverURL returns the URL of the server that has rooms and short links, without a trailing slash. That is the site itself,
// unless it is a static copy, which names a relay or has no server: "".
export const serverURL = () => document.querySelector("meta[name=parley-relay]")?.content ?? inSite("/").slice(0, -1);
