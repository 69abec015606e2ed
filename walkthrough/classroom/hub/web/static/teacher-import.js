// The form that previews and imports a roster.
import { byID, call, make, show } from './common.js';
import { attempt, input, openForm } from './teacher-common.js';

/**
 * @import { Member } from './teacher-common.js'
 * @typedef {{ headerRow: number, headings: string[], sources: Record<string, number[]>,
 *   identifying: boolean, guessed: boolean }} Columns
 */

const LABELS = { name: 'Name, or first name', lastName: 'Last name', email: 'Email', login: 'Login', number: 'ID' };

const OUTCOMES = {
  corrected: 'Their work, scores and link will belong to the student after the arrow',
  added: 'Will be added',
  updated: 'Will get the email address, login or ID from the file',
  otherNames: 'Have another name in the file, and keep theirs until you edit it',
  unchanged: 'Already in the class',
  removed: 'Were removed, and stay removed',
  unlisted: 'Are not in the file, and stay in the class',
};

const UNKNOWN_HEADINGS = 'Choose the column that has the names, and any others that you need.';
const UNKNOWN_FIRST_ROW = 'Choose what the file starts with.';

const dialog = byID('importing');
const firstRow = byID('first-row', HTMLSelectElement);
const keep = byID('keep', HTMLSelectElement);

/** @type {Map<string, string>} The column that the teacher chose for a field. Columns count from 1, and 0 is none. */
const chosen = new Map();
let previews = 0;

/** @type {(route: string, ...extra: [string, string][]) => Promise<any>} */
function sendRoster(route, ...extra) {
  const query = new URLSearchParams([['encoding', byID('encoding', HTMLSelectElement).value], ...chosen, ...extra]);
  query.set('firstRow', firstRow.value);
  query.set('keep', keep.value);
  return call(`teacher/${route}?${query}`, input('roster-file').files?.[0] ?? new Blob());
}

/** @type {(headings: string[], column: number) => string} */
function columnLabel(headings, column) {
  const heading = headings[column - 1];
  const unique = heading && headings.indexOf(heading) === headings.lastIndexOf(heading);
  if (!heading) return `Column ${column}`;
  return unique ? heading : `${heading} (column ${column})`;
}

/** @param {Columns} columns */
function showColumns({ headerRow, headings, sources, guessed }) {
  show(byID('header-row'), headerRow ? `Columns, from the headings in row ${headerRow}` : 'Columns, without headings');
  byID('first-row-choice').hidden = !guessed;
  firstRow.required = guessed;
  for (const field of Object.keys(LABELS)) {
    const used = sources[field] ?? [];
    const options = headings.map((_, i) => new Option(columnLabel(headings, i + 1), String(i + 1)));
    // If a student's cell is empty, the hub tries the next column that has a suitable heading.
    const several = used.length > 1 && new Option(used.map(n => columnLabel(headings, n)).join(', or else '), '');
    const menu = byID(`column-${field}`, HTMLSelectElement);
    show(menu, several || '', new Option('None', '0'), ...options);
    menu.value = chosen.get(field) ?? (several ? '' : String(used[0] ?? 0));
    menu.title = menu.selectedOptions[0]?.text ?? ''; // the menu may be too narrow for it
  }
  byID('roster-columns').hidden = false;
}

/** @param {string[]} conflicts */
function showConflicts(conflicts) {
  show(byID('conflict-list'), ...conflicts.map(text => make('li', {}, text)));
  keep.required = conflicts.length > 0;
  byID('conflicts').hidden = !keep.required;
  if (!keep.required) keep.value = '';
}

/** @param {Member} m */
const identity = m => [...new Set([m.name, m.email, m.login, m.number])].filter(Boolean).join(' · ');

/** @param {Record<string, Member[] | null> & { warnings: string[] | null }} plan */
function showPlan(plan) {
  /** @param {Member & { inFile?: string, was?: Member }} m */
  const item = m => make('li', {}, m.was ? `${identity(m.was)} → ` : '', identity(m),
    m.inFile ? ` (in the file: ${m.inFile})` : '');
  const warnings = (plan.warnings ?? []).map(text => make('p', { className: 'bad' }, text));
  show(byID('plan'), ...warnings, ...Object.entries(OUTCOMES).map(([outcome, title]) => {
    const members = plan[outcome];
    if (!members?.length) return '';
    return make('details', { open: outcome !== 'unchanged' },
      make('summary', {}, `${title}: ${members.length}`), make('ul', {}, ...members.map(item)));
  }));
}

/** The columns come first, because choosing others can be the fix for a roster that is rejected. */
async function preview() {
  const current = ++previews;
  show(byID('plan'));
  try {
    const columns = await sendRoster('roster/columns');
    if (current !== previews) return;
    showColumns(columns);
    if (!columns.identifying) return show(byID('plan'), make('p', {}, UNKNOWN_HEADINGS));
    if (firstRow.validity.valueMissing) return show(byID('plan'), make('p', {}, UNKNOWN_FIRST_ROW));
    const plan = await sendRoster('roster', ['preview', '']);
    if (current !== previews) return;
    showConflicts(plan.conflicts ?? []);
    showPlan(plan);
  } catch (error) {
    if (current === previews) throw error;
  }
}

function forgetFile() {
  chosen.clear();
  firstRow.value = '';
  firstRow.required = false;
  byID('roster-columns').hidden = true;
  showConflicts([]);
  show(byID('plan'));
}

for (const [field, label] of Object.entries(LABELS)) {
  const menu = make('select', { id: `column-${field}` });
  menu.onchange = () => {
    if (menu.value) chosen.set(field, menu.value);
    else chosen.delete(field);
    attempt(dialog, preview);
  };
  byID('column-menus').append(make('label', {}, label, menu));
}
byID('encoding').onchange = firstRow.onchange = keep.onchange = () => attempt(dialog, preview);
// Choosing the same file again is no change, although its rows may have been corrected.
byID('roster-file').oncancel = () => input('roster-file').value && attempt(dialog, preview);
byID('roster-file').onchange = () => {
  forgetFile();
  attempt(dialog, preview);
};
byID('import').onclick = () => {
  dialog.querySelector('form')?.reset();
  forgetFile();
  openForm('importing', 'Import a roster', () => sendRoster('roster'));
};
