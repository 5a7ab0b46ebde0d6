// The texts of an exported figure whose programs have yet to arrive, or are damaged. All its other texts come with them.

/** @type {Record<string, Record<string, string>>} by language and key */
export const textsWithoutFiles = {
    en: {
        "boot.damaged": "This figure cannot play, because a file of this page is missing or damaged.",
        "boot.waiting": "Loading",
    },
    zh: {
        "boot.damaged": "本页的一个文件缺失或已损坏，这张图无法播放。",
        "boot.waiting": "正在加载",
        "boot.again": "重新启动",
        "boot.open": "在 Parley 中打开",
        "figure.lesson": "打开这一课",
        "learn.on": "继续",
        "time.play": "播放",
        "time.pause": "暂停",
    },
};
