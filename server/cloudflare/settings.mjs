// This module checks the bindings and variables that an operator sets in wrangler.jsonc.

// The Worker cannot run without these bindings of wrangler.jsonc.
const requiredBindings = ["ASSETS", "LINKS", "ROOMS", "SOCKET_LIMIT", "REQUEST_LIMIT", "BODY_LIMIT"];

/** SettingError says what is wrong with a setting in wrangler.jsonc. */
export class SettingError extends Error {
    /**
     * @param {string} name
     * @param {string} problem
     */
    constructor(name, problem) {
        super(`The server's setting ${name} is wrong: ${problem}.`);
        // The reason of a close frame has at most 123 bytes, so it cannot quote the value.
        this.closeReason = `The server's setting ${name} is wrong.`;
    }
}

/**
 * readSettings checks the settings, and returns them with each address as a browser writes an origin.
 * @param {Record<string, unknown>} env
 * @returns {Record<string, unknown>}
 * @throws {SettingError}
 */
export function readSettings(env) {
    const missing = requiredBindings.find((name) => !env[name]);
    if (missing) throw new SettingError(missing, "wrangler.jsonc has no binding with this name");
    if (!["true", "false"].includes(String(env.NEW_LINKS ?? true)))
        throw new SettingError("NEW_LINKS", `${JSON.stringify(env.NEW_LINKS)} is neither true nor false`);

    const site = String(env.SITE_URL ?? "").trim();
    const origins = String(env.ORIGINS ?? "").match(/[^\s,]+/g) ?? [];
    return {
        ...env,
        SITE_URL: site && parseOrigin("SITE_URL", site),
        ORIGINS: origins.map((text) => parseOrigin("ORIGINS", text)).join(","),
    };
}

/**
 * parseOrigin returns the origin that a text names. The text may end in a slash, but has no path. The origin has no
 * character that would have to be escaped in a page.
 * @param {string} setting
 * @param {string} text
 * @returns {string}
 * @throws {SettingError}
 */
function parseOrigin(setting, text) {
    const origin = /^(https?:\/\/[\w.:[\]-]+)\/$/.exec(URL.parse(text)?.href ?? "")?.[1];
    if (origin) return origin;
    throw new SettingError(setting, `${JSON.stringify(text)} is not an origin such as https://parley.example`);
}
