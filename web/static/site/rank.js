// Ranks the entries of the search index.

// Leaving these out makes "add node" the same as "Add a node", and lets a whole question be typed.
const fillers = new Set(
    "a an the i my is are do does to of in for how what why which this 的 了 吗 怎么 什么 为什么 如何".split(" "),
);

// The points for a word of the query in each field of an entry, and for the whole query as the title or as a keyword.
const points = {title: 10, keywords: 7, about: 2, wholeTitle: 24, wholeKeyword: 16, titleStart: 18, phrase: 8};

// searcher returns a function that finds the entries for a query, the best first.
export function searcher(entries, language) {
    const segmenter = new Intl.Segmenter(language, {granularity: "word"});
    const wordsOf = (text) =>
        [...segmenter.segment(text.toLowerCase())]
            .filter((part) => part.isWordLike && !fillers.has(part.segment))
            .map((part) => part.segment.replace(/(?<=[a-z]{2}[a-rt-z])s$/, ""));
    // Each word follows a space, so that a query matches only at the start of words.
    const normalize = (text) =>
        wordsOf(text)
            .map((word) => ` ${word}`)
            .join("");
    const prepared = entries.map((entry) => ({
        entry,
        title: normalize(entry.title),
        about: normalize(entry.about),
        keywords: entry.keywords.split(/[,，、]/).map(normalize),
    }));

    return (query) => {
        const words = wordsOf(query),
            phrase = normalize(query);
        // Chinese is cut into words by guesswork, which may differ between a query and a text.
        const has = (text, word) =>
            /^[a-z0-9]/.test(word) ? text.includes(` ${word}`) : text.replaceAll(" ", "").includes(word);
        const scored = prepared.map(({entry, title, about, keywords}) => {
            const byWord = words.map((word) =>
                has(title, word)
                    ? points.title
                    : keywords.some((k) => has(k, word))
                      ? points.keywords
                      : has(about, word)
                        ? points.about
                        : 0,
            );
            const bonus =
                title === phrase
                    ? points.wholeTitle
                    : title.startsWith(`${phrase} `)
                      ? points.titleStart
                      : keywords.includes(phrase)
                        ? points.wholeKeyword
                        : words.length > 1 && [title, ...keywords].some((text) => text.includes(phrase))
                          ? points.phrase
                          : 0;
            return {
                entry,
                matches: byWord.filter(Boolean).length,
                score: byWord.reduce((a, b) => a + b, bonus + entry.boost),
            };
        });
        const most = Math.max(1, ...scored.map((s) => s.matches));
        return scored
            .filter((s) => s.matches === most)
            .sort((a, b) => b.score - a.score)
            .map((s) => s.entry);
    };
}
