// What the sections of the teacher's page share: the class as last loaded, tables, dialogs and downloads.
import { byID, call, guarded, make, perform, sentence, show } from './common.js';
import { numberedTitle } from './record-common.js';

/**
 * @import { Progress } from './common.js'
 * @import { Grade, Group, Scheduled } from './record-common.js'
 * @typedef {Progress & { id: number, name: string, assignment: number, state: string, since: number, idle: number,
 *   question: string, seen: boolean, running: boolean, warning: string, practices: number, replies: number,
 *   unread: number }} Student
 * @typedef {{ id: number, name: string, email: string, login: string, number: string, removed: boolean }} Member
 * @typedef {{ id: number, name: string, login: string }} Staff
 * @typedef {{ url: string, code: string, enrolling: boolean, now: number, counts: string, you: Staff,
 *   assistants: Staff[], assignments: Scheduled[], roster: Member[], students: Student[], scores: Grade[],
 *   unsubmitted: Grade[], corrections: Correction[], outage: string, strangers: string[], groups: Group[],
 *   worth: Record<number, number>, unknown: Record<number, string>, planned: Record<number, Dates> }} Class
 * @typedef {{ opensAt: number, dueAt: number }} Dates
 * @typedef {{ assignment: number, at: number, uploaded: boolean, changed: number | null }} Correction
 * @typedef {(Node | string)[]} Cell
 */

/** @type {Class} */
export let course;
/** @type {Map<string, Grade>} */
let grades = new Map();

export async function refresh() {
  course = await call('teacher/class');
  grades = new Map([...course.scores, ...course.unsubmitted].map(g => [`${g.student} ${g.assignment}`, g]));
  dispatchEvent(new Event('course'));
}

/** What the page shows. The browser's history holds it, because the address's fragment is the key. */
export const place = { section: 'progress', week: '', ...history.state };

/**
 * Shows another section or week, from which Back returns.
 * @param {{ section?: string, week?: string }} change
 */
export function go(change) {
  const before = JSON.stringify(place);
  Object.assign(place, change);
  if (JSON.stringify(place) !== before) history.pushState(place, '');
  dispatchEvent(new Event('course'));
}

addEventListener('popstate', ({ state }) => {
  Object.assign(place, state);
  if (course) dispatchEvent(new Event('course'));
});

/**
 * Reports whether the schedule lists an assignment with other dates than it has.
 * @param {Partial<Scheduled>} a
 */
export function hasOwnDates(a) {
  const planned = course.planned[a.id ?? 0];
  return Boolean(planned) && (planned.opensAt !== a.opensAt || planned.dueAt !== a.dueAt);
}

/** @type {(student: number, assignment: number) => Grade | undefined} */
export const gradeOf = (student, assignment) => grades.get(`${student} ${assignment}`);

export const graded = () => course.assignments.filter(a => a.kind !== 'playground');

/** @param {Group} group */
export const assignmentsOf = group => group.assignments.flatMap(id => course.assignments.find(a => a.id === id) ?? []);

export const isTeacher = () => course.you.id === 0;

/** @type {(a: { name: string }, b: { name: string }) => number} */
export const byName = (a, b) => a.name.localeCompare(b.name);

/**
 * Returns the newest version of an item. A button that looks the same is kept, so its handler has an old one.
 * @template {{ id: number }} T
 * @param {T[]} list
 * @param {T} item
 */
export const newest = (list, item) => list.find(other => other.id === item.id) ?? item;

/** @param {string} id */
export const input = id => byID(id, HTMLInputElement);

/** @param {string} text */
export const note = (text, className = 'soft') => text && make('div', { className: `small ${className}` }, text);

/** @type {(text: string, action: () => unknown, disabled?: boolean) => HTMLElement} */
export const button = (text, action, disabled = false) =>
  make('button', { className: 'quiet', disabled, onclick: guarded(async () => {
    await action();
    await refresh();
  }) }, text);

/**
 * Names an assignment in every section. Its name tells it from another with the same title.
 * @param {Scheduled} a
 */
export function titleOf(a) {
  const title = numberedTitle(a);
  const isShared = course.assignments.some(other => other.id !== a.id && numberedTitle(other) === title);
  return isShared ? `${title} (${a.name})` : title;
}

/** @type {(student: number, assignment: number, submission?: number) => HTMLElement} */
export const historyLink = (student, assignment, submission = 0) => make('a', {
  href: `api/teacher/students/${student}/history?assignment=${assignment}&submission=${submission}`, target: '_blank',
}, 'History');

/**
 * Updates a table's rows in place, so that the focus stays where it is.
 * @param {HTMLElement} body
 * @param {[id: number, cells: Cell[]][]} rows
 */
export function showRows(body, rows) {
  const focused = document.activeElement, old = new Map([...body.children].map(row => [row.id, row]));
  rows.forEach(([id, cells], i) => {
    const row = old.get(`${body.id}-${id}`) ?? make('tr', { id: `${body.id}-${id}` });
    if (row.children.length !== cells.length) row.replaceChildren(...cells.map(() => make('td', {})));
    if (cells.length === 1) row.children[0].setAttribute('colspan', '6'); // a heading
    cells.forEach((cell, j) => show(row.children[j], ...cell));
    if (body.children[i] !== row) body.insertBefore(row, body.children[i] ?? null);
  });
  while (body.children.length > rows.length) body.lastElementChild?.remove();
  if (focused instanceof HTMLElement && document.activeElement === document.body) focused.focus();
}

/**
 * Runs an action of a dialog, which stays open and shows the error if that fails.
 * @param {HTMLElement} dialog
 * @param {() => unknown} action
 */
export async function attempt(dialog, action) {
  const alert = dialog.querySelector('[role=alert]') ?? byID('warning');
  show(alert);
  dialog.ariaBusy = 'true';
  try {
    await perform(action);
  } catch (error) {
    show(alert, sentence(error));
    alert.scrollIntoView({ block: 'nearest' });
  }
  dialog.ariaBusy = null;
}

/**
 * Opens a dialog with a form.
 * @param {string} id
 * @param {string} title
 * @param {(submitter: HTMLElement | null) => unknown} submit Keeps the dialog open if it returns false.
 */
export function openForm(id, title, submit) {
  const dialog = byID(id, HTMLDialogElement);
  dialog.ariaLabel = title;
  dialog.querySelector('h2')?.replaceChildren(title);
  dialog.querySelector('[role=alert]')?.replaceChildren();
  dialog.onsubmit = event => {
    event.preventDefault();
    if (dialog.ariaBusy) return;
    attempt(dialog, async () => {
      if (await submit(event.submitter) === false) return;
      await refresh();
      dialog.close();
    });
  };
  dialog.showModal();
}

/** @param {{ timeZone?: string }} [a] */
export const zoneOf = a => a?.timeZone || Intl.DateTimeFormat().resolvedOptions().timeZone;

/** @type {(menu: HTMLSelectElement, chosen: string) => void} */
export function offerZones(menu, chosen) {
  const names = new Set(['UTC', ...Intl.supportedValuesOf('timeZone'), chosen]);
  show(menu, ...[...names].map(name => make('option', {}, name)));
  menu.value = chosen;
}

/** @param {string} text */
export function report(text) {
  show(byID('report'), text);
  byID('report').scrollIntoView({ block: 'nearest' });
}

/**
 * Returns the value for a datetime-local input. Swedish dates have its format.
 * @type {(seconds: number | undefined, timeZone: string) => string}
 */
export const localTime = (seconds, timeZone) =>
  seconds ? new Date(seconds * 1000).toLocaleString('sv', { timeZone }).slice(0, 16).replace(' ', 'T') : '';
