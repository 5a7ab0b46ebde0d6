/**
 * Defines the element `<parley-play>`, which shows a run of a Parley site. Call it once, with the address of
 * the site's root: `defineFigure("https://user.example/parley")`. Where there is no page, it does nothing.
 */
export function defineFigure(site: string | URL): void;

/** A moment of a run: a time (`1.84s`), an event (`e40`) or a marker (`m2`). */
export type Moment = string;

/** What a page can tell a figure. */
export type Command =
    | {type: "play" | "pause" | "link"}
    | {type: "seek"; to: Moment}
    | {type: "step"; by: number}
    | {type: "theme"; to: "light" | "dark" | ""}
    | {type: "act"; line: string};

/** What a figure tells its page. Times are in nanoseconds. */
export interface Messages {
    loading: {part: number; preview?: true; playing?: boolean};
    ready: {
        title: string;
        engine: string;
        nodes: number;
        markers: number;
        end: number;
        view: string;
        mode: "watch" | "play";
        height: string;
    };
    time: {t: number; events: number; playing: boolean};
    marker: {marker: number; caption: string; t: number};
    action: {line: string; t: number; forked: boolean};
    violation: {name: string; text: string; t: number; event: number};
    verdict: {state: "equal" | "differs" | "stopped"; t: number};
    resize: {width: number; height: number; content: number};
    key: {key: "PageUp" | "PageDown"};
    link: {code: string};
    error: {text: string};
}

/** The element `<parley-play>`. Its attributes are described in docs/embed.md. */
export interface ParleyFigure extends HTMLElement {
    /** Loads the run and plays it. */
    start(): void;
    /** Shows the picture again. */
    stop(): void;
    /** Sends a command, and starts the figure if necessary. */
    send(command: Command): void;
}

type Events = {[Type in keyof Messages as `parley-${Type}`]: CustomEvent<{type: Type} & Messages[Type]>};

declare global {
    interface HTMLElementTagNameMap {
        "parley-play": ParleyFigure;
    }
    interface HTMLElementEventMap extends Events {}
}
