// The texts of an exported figure whose shared script is missing or damaged. All its other texts are in that script.

/** @type {Record<string, Record<string, string>>} by language and key */
export const textsWithoutFiles = {
    en: {"boot.damaged": "This figure cannot play, because a file of this page is missing or damaged."},
    zh: {
        "boot.damaged": "本页的一个文件缺失或已损坏，这张图无法播放。",
        "boot.again": "重新启动",
        "boot.open": "在 Parley 中打开",
        "figure.lesson": "打开这一课",
    },
};
