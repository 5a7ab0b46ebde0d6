// Ranks the entries of the search index.

// Leaving these out makes "add node" the same as "Add a node", and lets a whole question be typed.
const fillers = new Set(
    "a an the i my is are can do does to of in for how what why which this 的 了 吗 怎么 什么 为什么 如何".split(" "),
);

// The points for a word of the query in each field of an entry, the best field first.
const wordPoints = {title: 10, keywords: 7, about: 2, headings: 1};
const phrasePoints = {wholeTitle: 24, titleStart: 18, wholeKeyword: 16, part: 8};

// phraseBonus returns the points for the query as a whole.
function phraseBonus({title: [title], keywords, headings}, phrase, wordCount) {
    if (title === phrase) {
        return phrasePoints.wholeTitle;
    }
    if (title.startsWith(`${phrase} `)) {
        return phrasePoints.titleStart;
    }
    if (keywords.includes(phrase)) {
        return phrasePoints.wholeKeyword;
    }
    const isPart = wordCount > 1 && [title, ...keywords, ...headings].some((text) => text.includes(phrase));
    return isPart ? phrasePoints.part : 0;
}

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
        fields: {
            title: [normalize(entry.title)],
            keywords: entry.keywords.split(/[,，、]/).map(normalize),
            about: [normalize(entry.about)],
            headings: entry.headings?.split("\n").map(normalize) ?? [],
        },
    }));

    return (query) => {
        const words = wordsOf(query),
            phrase = normalize(query);
        // Chinese is cut into words by guesswork, which may differ between a query and a text.
        const has = (text, word) =>
            /^[a-z0-9]/.test(word) ? text.includes(` ${word}`) : text.replaceAll(" ", "").includes(word);
        const scored = prepared.map(({entry, fields}) => {
            const byWord = words.map((word) => {
                const best = Object.keys(wordPoints).find((name) => fields[name].some((text) => has(text, word)));
                return wordPoints[best] ?? 0;
            });
            const bonus = phraseBonus(fields, phrase, words.length);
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
