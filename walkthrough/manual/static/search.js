// Ranks pages as search.go does, with the weights and rules in its index.
/* exported searchManual */
'use strict';

/**
 * @typedef {{page: number, title: string, heading: string, link: string, excerpt: string}} SearchResult
 * @typedef {{result: SearchResult, keys: string[], taughtIn: number, section: string}} Definition
 * @typedef {Record<string, [number, number][]>} Postings
 * @typedef {{results: SearchResult[], pageTerms: Postings, sectionTerms: Postings, stopWords: string[],
 *   suffixRules: [string, string][][], minStem: number, minPrefix: number, definitions: Definition[]}} SearchIndex
 */

/** @param {SearchIndex} index @param {string} word */
function stemOf(index, word) {
  for (const step of index.suffixRules) {
    const rule = step.find(([suffix]) => word.endsWith(suffix) && word.length - suffix.length >= index.minStem);
    if (rule) word = word.slice(0, -rule[0].length) + rule[1];
  }
  const doubled = word.length > index.minStem && word.at(-1) === word.at(-2);
  return doubled ? word.slice(0, -1) : word;
}

/** @param {Postings} postings @param {string[]} terms */
function sumWeights(postings, terms) {
  /** @type {number[]} */
  const sums = [];
  for (const term of terms.filter(term => Object.hasOwn(postings, term))) {
    for (const [position, weight] of postings[term]) sums[position] = (sums[position] ?? 0) + weight;
  }
  return sums;
}

/** Returns the words that start with a term that no page has. @param {SearchIndex} index @param {string} term */
function completionsOf({ pageTerms, minPrefix }, term) {
  if (term.length < minPrefix || Object.hasOwn(pageTerms, term)) return [];
  return Object.keys(pageTerms).filter(word => word.startsWith(term) && !word.includes(' '));
}

/** Returns the best section of each matching page, best first. @param {SearchIndex} index @param {string} text */
function searchManual(index, text) {
  const words = (text.toLowerCase().match(/[a-z0-9]+/g) ?? []).filter(word => !index.stopWords.includes(word));
  const stems = words.map(word => stemOf(index, word));
  const terms = [...stems, ...stems.slice(1).map((stem, i) => `${stems[i]} ${stem}`)];
  terms.push(...stems.flatMap(stem => completionsOf(index, stem)));
  const pages = sumWeights(index.pageTerms, terms);
  const sections = sumWeights(index.sectionTerms, terms);
  const ranked = index.results
    .flatMap((result, i) => pages[result.page] ? [{ result, score: pages[result.page] + (sections[i] ?? 0) }] : [])
    .sort((a, b) => b.score - a.score)
    .map(({ result }) => result);
  const found = ranked.filter(result => result === ranked.find(other => other.page === result.page));
  const definition = index.definitions.find(({ keys }) => keys.includes(words.join('')));
  if (!definition) return found;
  const taught = index.results.find(({ link }) => link === definition.section)
    ?? found.find(({ page }) => page === definition.taughtIn);
  return [
    definition.result,
    ...taught ? [taught] : [],
    ...found.filter(({ page }) => page !== definition.taughtIn && page !== definition.result.page),
  ];
}
