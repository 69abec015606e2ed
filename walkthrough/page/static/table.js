// The table of objects, its controls, and the banner that counts failures.
/* exported drawTable, drawFailures, watchTable */
'use strict';

/**
 * @typedef {{ id: number, lane: string, cells: (string | number)[], failure?: string }} TableRow
 * @typedef {{ kind: string, count: number, id: number, name: string, reason: string }} FailingKind
 * @typedef {{ kind: string, namespace: string | null, filter: string | null, page: number | null }} TableView
 * @typedef {object} TableState One page of a table, as /state returns it.
 * @property {string} kind
 * @property {string[]} kinds
 * @property {string[] | null} namespaces Null for a cluster-scoped kind.
 * @property {string[]} heads
 * @property {TableRow[]} rows
 * @property {number} total
 * @property {number} page
 * @property {number} pages
 */

const kindMenu = element('#kind', HTMLSelectElement);
const namespaceMenu = element('#namespace', HTMLSelectElement);
const filterBox = element('#filter', HTMLInputElement);

/**
 * @param {HTMLSelectElement} menu
 * @param {string[]} values
 * @param {string} selected
 * @param {(value: string) => string} label
 */
function fillMenu(menu, values, selected, label) {
  write(menu, [...new Set([...values, selected])].map(v => `<option value="${esc(v)}">${esc(label(v))}`).join(''));
  if (menu.value !== selected) menu.value = selected;
}

/**
 * @param {TableState} state
 * @param {TableView} view
 * @param {number} now Unix time.
 */
function drawTable(state, view, now) {
  fillMenu(kindMenu, state.kinds, view.kind, kind => kind);
  fillMenu(namespaceMenu, ['', '*', ...state.namespaces ?? []], view.namespace ?? '',
    name => name === '' ? '-A (no system)' : name === '*' ? '-A' : `-n ${name}`);
  namespaceMenu.hidden = !state.namespaces;
  if (filterBox.value !== (view.filter ?? '')) filterBox.value = view.filter ?? '';
  const empty = `<span class="soft">No resources ${view.filter ? 'match the filter' : 'found'}.</span>`;
  redraw(element('#rows', HTMLElement), () => {
    write(element('#rows pre', HTMLElement), state.total ? tableLines(state, now) : empty);
    write(element('#pages', HTMLElement), state.pages < 2 ? '' : pager(state));
  });
}

/**
 * @param {TableState} state
 * @param {number} now
 */
function tableLines({ heads, rows }, now) {
  const texts = rows.map(row => row.cells.map(cell => typeof cell === 'number' ? age(now - cell) : cell));
  const widths = heads.map((head, i) => Math.max(head.length, ...texts.map(cells => cells[i].length)) + 2);
  /** @param {string[]} cells */
  const line = cells => esc(cells.map((text, i) => text.padEnd(widths[i])).join('').trimEnd());
  return [`<span class="soft">  ${line(heads)}</span>`, ...rows.map((row, i) => {
    const look = row.failure ? `class="bad" title="${esc(row.failure)}"` : '';
    const mark = row.failure ? '!' : `<b style="background:${hue(row.lane)}"></b>`;
    return `<button tabindex="-1" data-key="${i}" data-row="${row.id}" ${look}>${mark} ${line(texts[i])}</button>`;
  })].join('\n');
}

/** @param {TableState} state */
function pager({ page, pages, total }) {
  /** @type {(label: string, to: number) => string} */
  const button = (label, to) =>
    `<button data-key="${label}" data-page="${to}" ${to < 1 || to > pages ? 'disabled' : ''}>${label}</button>`;
  return `${button('Previous', page - 1)} Page ${num(page)} of ${num(pages)}, ${num(total)} objects `
    + button('Next', page + 1);
}

/** @param {FailingKind[]} failing */
function drawFailures(failing) {
  const banner = element('#failing', HTMLElement);
  redraw(banner, () => write(banner, failing.map(({ kind, count, id, name, reason }) => `<p>`
    + `<button data-key="${kind}" data-kind="${kind}" data-jump="table">`
    + `<b>${num(count)} failing ${count === 1 ? kind.slice(0, -1) : kind}:</b></button> `
    + `<button data-key="first ${kind}" data-row="${id}">${esc(name)} (${esc(reason)})</button>`
    + `${count > 1 ? ' and more' : ''}</p>`).join('')));
}

/** @param {(change: Partial<TableView>) => void} go Changes the view. */
function watchTable(go) {
  kindMenu.addEventListener('change', () => go({ kind: kindMenu.value, page: null }));
  namespaceMenu.addEventListener('change', () => go({ namespace: namespaceMenu.value, page: null }));
  filterBox.addEventListener('input', () => go({ filter: filterBox.value, page: null }));
  document.addEventListener('click', ({ target }) => {
    const { page, kind, jump } = target instanceof Element && target.closest('button')?.dataset || {};
    if (page) go({ page: Number(page) });
    if (kind) go({ kind, namespace: '*', filter: null, page: null });
    if (jump) element(`#${jump}`, HTMLElement).scrollIntoView();
  });
}
