// The table of objects, its controls, and the banner that counts failures.
/* exported drawTable, fillTable, drawFailures, watchTable */
'use strict';

/**
 * @typedef {string | number | { before: string, since: number, after: string }} TableCell
 * @typedef {{ id: number, lane: string, cells: TableCell[], failure?: string }} TableRow
 * @typedef {{ kind: string, singular: string, count: number, id: number, name: string, reason: string }} FailingKind
 * @typedef {{ kind: string, namespace: string | null, filter: string | null, page: number | null,
 *   rows: number | null, sort: string | null }} TableView
 * @typedef {object} TableState One page of a table, as /state returns it.
 * @property {string} kind
 * @property {string[]} kinds
 * @property {string[] | null} namespaces Null for a cluster-scoped kind.
 * @property {string[]} heads
 * @property {TableRow[]} rows
 * @property {number} total
 * @property {number} page
 * @property {number} pages
 * @property {number} pageSize
 * @property {string} [sort] A heading, after "-" if the order is descending.
 */

const PAGE_SIZES = [25, 100, 500]; // from the server's default to its limit

const kindMenu = element('#kind', HTMLSelectElement);
const namespaceMenu = element('#namespace', HTMLSelectElement);
const filterBox = element('#filter', HTMLInputElement);
let drawnKind = '';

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
 * @param {boolean} saved A saved page has only the first page of a table, in its default order.
 */
function drawTable(state, view, now, saved) {
  fillMenu(kindMenu, state.kinds, view.kind, kind => kind);
  fillMenu(namespaceMenu, ['', '*', ...state.namespaces ?? []], view.namespace ?? '',
    name => name === '' ? '-A (no system)' : name === '*' ? '-A' : `-n ${name}`);
  namespaceMenu.hidden = !state.namespaces;
  if (filterBox.value !== (view.filter ?? '')) filterBox.value = view.filter ?? '';
  const empty = `<span class="soft">No resources ${view.filter ? 'match the filter' : 'found'}.</span>`;
  const [header, lines] = state.total ? tableLines(state, now, !saved) : ['', empty];
  const excerpt = state.pages > 1 ? `The first ${state.rows.length} of ${num(state.total)} objects` : '';
  fillTable(header, lines, saved ? excerpt : pager(state) + sizeButtons(state));
  if (state.kind !== drawnKind) element('#rows pre', HTMLElement).scrollLeft = 0;
  drawnKind = state.kind;
}

/**
 * Each of the three parts is a tab stop.
 * @param {string} header
 * @param {string} lines
 * @param {string} footer
 */
function fillTable(header, lines, footer) {
  for (const [selector, html] of [['#headings', header], ['#objects', lines], ['#pages', footer]]) {
    const part = element(selector, HTMLElement);
    redraw(part, () => write(part, html));
  }
}

/**
 * Returns a heading that selects the next of three orders: ascending, descending, and failing objects first.
 * @param {string} head
 * @param {number} width With the space before the next column, where the arrow goes.
 * @param {string} [sort]
 */
function sortButton(head, width, sort) {
  const [arrow, next, label] = sort === head ? ['↑', `-${head}`, 'sorted ascending']
    : sort === `-${head}` ? ['↓', '', 'sorted descending'] : ['', head, 'select to sort'];
  return `<button tabindex="-1" data-key="${esc(head)}" data-sort="${esc(next)}" title="Sort by this column" `
    + `aria-label="${esc(head)}, ${label}">${esc(head + arrow)}</button>`
    + ' '.repeat(Math.max(0, width - head.length - arrow.length));
}

/**
 * Returns the header and the rows.
 * @param {TableState} state
 * @param {number} now
 * @param {boolean} sortable
 */
function tableLines({ heads, rows, sort }, now, sortable) {
  const texts = rows.map(row => row.cells.map(cell => typeof cell === 'string' ? cell
    : typeof cell === 'number' ? age(now - cell) : cell.before + age(now - cell.since) + cell.after));
  const widths = heads.map((head, i) => Math.max(head.length, ...texts.map(cells => cells[i].length)) + 2);
  /** @param {string[]} cells */
  const line = cells => esc(cells.map((text, i) => text.padEnd(widths[i])).join('').trimEnd());
  const header = sortable ? heads.map((head, i) => sortButton(head, widths[i], sort)).join('').trimEnd() : line(heads);
  return [`  ${header}\n`, rows.map((row, i) => {
    const look = row.failure ? `class="bad" title="${esc(row.failure)}"` : '';
    const mark = row.failure ? '!' : `<b style="background:${hue(row.lane)}"></b>`;
    return `<button tabindex="-1" data-key="${i}" data-row="${row.id}" ${look}>${mark} ${line(texts[i])}</button>`;
  }).join('\n')];
}

/** @param {TableState} state */
function pager({ page, pages, total }) {
  if (pages < 2) return '';
  /** @type {(label: string, to: number) => string} */
  const button = (label, to) =>
    `<button data-key="${label}" data-page="${to}" ${to < 1 || to > pages ? 'disabled' : ''}>${label}</button>`;
  return `<span>${button('Previous', page - 1)} Page ${num(page)} of ${num(pages)}, ${num(total)} objects `
    + `${button('Next', page + 1)}</span>`;
}

/** @param {TableState} state */
function sizeButtons({ total, pageSize }) {
  if (total <= PAGE_SIZES[0]) return '';
  const buttons = PAGE_SIZES.map(size =>
    `<button data-key="${size} rows" data-rows="${size}" aria-pressed="${size === pageSize}">${size}</button>`);
  return `<span>Rows per page: ${buttons.join(' ')}</span>`;
}

/**
 * @param {FailingKind[]} failing
 * @param {string[]} kinds Those that have a table. A saved page lacks most.
 */
function drawFailures(failing, kinds) {
  const banner = element('#failing', HTMLElement);
  /** @param {FailingKind} failure */
  const heading = ({ kind, singular, count }) => {
    const text = `<b>${num(count)} failing ${esc(count === 1 ? singular : kind)}:</b>`;
    if (!kinds.includes(kind)) return text;
    return `<button data-key="${esc(kind)}" data-kind="${esc(kind)}" data-jump="table">${text}</button>`;
  };
  /** @param {FailingKind} failure */
  const example = ({ kind, count, id, name, reason }) =>
    `<button data-key="first ${esc(kind)}" data-row="${id}">${esc(name)} (${esc(reason)})</button>`
    + (count > 1 ? ' and more' : '');
  redraw(banner, () => write(banner, failing.map(f => `<p>${heading(f)} ${example(f)}</p>`).join('')));
}

/** @param {(change: Partial<TableView>, gesture?: string) => void} go Changes the view. */
function watchTable(go) {
  kindMenu.addEventListener('change', () => go({ kind: kindMenu.value, page: null, sort: null }));
  namespaceMenu.addEventListener('change', () => go({ namespace: namespaceMenu.value, page: null }));
  filterBox.addEventListener('input', () => go({ filter: filterBox.value, page: null }, 'filter'));
  document.addEventListener('click', ({ target }) => {
    const { page, rows, sort, kind, jump } = target instanceof Element && target.closest('button')?.dataset || {};
    if (page) go({ page: Number(page) });
    if (rows) go({ rows: Number(rows), page: null });
    if (sort !== undefined) go({ sort, page: null });
    if (kind) go({ kind, namespace: '*', filter: null, page: null, sort: null });
    if (jump) element(`#${jump}`, HTMLElement).scrollIntoView();
  });
}
