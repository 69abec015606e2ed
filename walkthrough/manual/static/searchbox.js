// The search box. Results take the place of the page while it has text, and the index loads on first use.
/* exported useIndex */
'use strict';

const RESULTS_SHOWN = 10;
const searchBox = /** @type {HTMLInputElement} */ (document.querySelector('input#search'));
const resultPane = /** @type {HTMLElement} */ (document.querySelector('#search-results'));
const [searchStatus, resultList] = resultPane.children;
/** @type {SearchIndex | undefined} */
let searchIndex;
let isIndexRequested = false;
let enteredQuery = ''; // the query on which Enter was pressed before the index had loaded

/** search-index.js calls this. @param {SearchIndex} index */
function useIndex(index) {
  searchIndex = index;
  showResults();
  if (enteredQuery === searchBox.value) openFirstResult();
}

function openFirstResult() {
  if (!searchIndex) enteredQuery = searchBox.value;
  else if (!resultPane.hidden) resultList.querySelector('a')?.click();
}

function loadIndex() {
  if (isIndexRequested) return;
  isIndexRequested = true;
  searchStatus.textContent = 'Loading…';
  const script = document.createElement('script');
  script.src = 'search-index.js';
  script.onerror = () => { searchStatus.textContent = 'The search index did not load. Reload the page to retry.'; };
  document.head.append(script);
}

/** @param {SearchResult} result */
function resultItem({ title, heading, link, excerpt }) {
  const anchor = document.createElement('a');
  anchor.href = link;
  anchor.textContent = title === heading ? title : `${title} › ${heading}`;
  anchor.onclick = () => {
    history.replaceState({ query: searchBox.value }, ''); // for Back
    search(''); // a link to this page does not reload it
  };
  const item = document.createElement('li');
  item.append(anchor, Object.assign(document.createElement('p'), { textContent: excerpt }));
  return item;
}

function showResults() {
  resultPane.hidden = !searchBox.value.trim();
  if (resultPane.hidden || !searchIndex) return;
  const found = searchManual(searchIndex, searchBox.value).slice(0, RESULTS_SHOWN);
  searchStatus.textContent = found.length ? 'Best matches. Enter opens the first.' : 'No page has these words.';
  resultList.replaceChildren(...found.map(resultItem));
  scrollTo(0, 0);
}

/** @param {string} query */
function search(query) {
  if (searchBox.value !== query) searchBox.value = query;
  if (query) loadIndex();
  showResults();
}

/** Handles the reader's own change, after which Back and Reload must not bring back an older query. */
function editQuery(query = searchBox.value) {
  if (history.state?.query) history.replaceState(null, '');
  search(query);
}

addEventListener('pageshow', () => history.state?.query && search(history.state.query));
addEventListener('popstate', () => search(history.state?.query ?? ''));
searchBox.addEventListener('input', () => editQuery());
searchBox.addEventListener('keydown', event => {
  if (event.key === 'Enter') openFirstResult();
  if (event.key === 'Escape') editQuery('');
});
