// Assigning, closing and exporting work.
import { byID, call, download, guarded, make, sentence, show } from './common.js';
import { formatTime, headingOf, plural } from './record-common.js';
import {
  assignmentsOf, button, course, gradeOf, hasOwnDates, input, isTeacher, newest, note, refresh, report, showRows,
  titleOf,
} from './teacher-common.js';
import { fillGradebook } from './teacher-gradebook.js';
import { editSettings } from './teacher-settings.js';

/**
 * @import { Scheduled } from './record-common.js'
 * @import { Cell } from './teacher-common.js'
 */

const ARCHIVE_EXTENSION = /\.(zip|tar|tgz|txz)(\.gz|\.xz)?$/i;

const catalog = byID('catalog', HTMLSelectElement);

/** @param {Scheduled} a */
const gradesFor = a => course.students.flatMap(s => gradeOf(s.id, a.id) ?? []);

/** @param {Scheduled} a */
const extensions = a => gradesFor(a).filter(g => g.extended && g.phase !== 'closed').length;

/**
 * Counts the students who can still work on an assignment. Those who have not started have no grade.
 * @param {Scheduled} a
 */
function unfinished(a) {
  const open = a.open && (!a.dueAt || a.dueAt > course.now);
  return course.students.map(s => gradeOf(s.id, a.id)).filter(g => g ? g.phase !== 'closed' : open).length;
}

/** @type {(a: Scheduled) => Cell} */
function stateCell(a) {
  /** @type {(tint: string, text: string) => HTMLElement} */
  const badge = (tint, text) => make('span', { className: `badge ${tint}` }, text);
  let state = badge('done', 'Open');
  if (a.opensAt > course.now) state = badge('working', 'Scheduled');
  if (a.dueAt && a.dueAt <= course.now) state = badge('away', 'Closed: past due');
  if (!a.open) state = badge('away', 'Closed');
  return [
    state,
    note(a.optional ? 'No longer required' : ''),
    note(a.opensAt > course.now ? `Opens ${formatTime(a.opensAt, a.timeZone)}` : ''),
    note(a.dueAt ? `Due ${formatTime(a.dueAt, a.timeZone)}` : ''),
    note(hasOwnDates(a) ? 'Differs from the schedule' : ''),
    note(extensions(a) ? plural(extensions(a), 'extension') : ''),
  ];
}

/**
 * Reports the result of assigning or reopening, and what is left to do if students cannot work on it.
 * @param {Scheduled} a
 */
function describeState(a) {
  const title = `“${titleOf(a)}”`;
  if (!a.open) return `${title} is assigned, but closed. Reopen opens it.`;
  if (a.dueAt && a.dueAt <= course.now) return `${title} is assigned, but past due. Settings… moves the due date.`;
  if (a.opensAt > course.now) return `${title} is assigned, and opens ${formatTime(a.opensAt, a.timeZone)}.`;
  return `${title} is assigned, and open.`;
}

/** @type {(a: Scheduled) => Cell} */
function submittedCell(a) {
  const started = gradesFor(a).filter(g => g.started);
  const pending = started.filter(g => g.collecting || g.grading);
  const failed = started.filter(g => g.failure).length;
  const activity = pending.some(g => g.collecting) ? 'Collecting' : 'Grading';
  const progress = make('progress', { value: 1 - pending.length / started.length || 0, ariaLabel: activity });
  return [
    `${started.filter(g => g.receivedAt).length} of ${course.students.length}`,
    pending.length ? make('div', { className: 'small' }, progress, ` ${activity}: ${pending.length} left`) : '',
    note(failed ? `${failed} not collected; see Scores` : '', 'bad'),
  ];
}

/** @type {(a: Scheduled) => Cell} */
function controls(a) {
  const path = `teacher/assignments/${a.id}`;
  const edit = () => editSettings(a.title, newest(course.assignments, a), form => call(`${path}/settings`, form));
  const release = () => {
    const working = unfinished(a);
    const caution = working ? ` It is still open for ${plural(working, 'student')}.` : '';
    return confirm(`Show students their scores and feedback for “${a.title}”?${caution}`) &&
      call(`${path}/settings`, { released: true });
  };
  const close = () => {
    const caution = extensions(a) ? ` This also suspends ${plural(extensions(a), 'extension')}.` : '';
    return confirm(`Close “${a.title}” and collect everyone's work?${caution} You can reopen it.`) &&
      call(`${path}/open`, false);
  };
  const remove = () => confirm(`Delete “${titleOf(a)}” from all pages and exports? ` +
    `Assigning “${a.name}” again restores it, with its work and scores.`) && call(`${path}/delete`, {});
  const reopen = async () => {
    await call(`${path}/open`, true);
    report(describeState({ ...newest(course.assignments, a), open: true }));
  };
  const over = a.dueAt > 0 && a.dueAt <= course.now && !extensions(a);
  return [
    a.released ? '' : button('Release scores', release),
    button('Settings…', edit),
    a.open ? button('Close', close, over) : button('Reopen', reopen),
    over || !a.open ? button('Delete', remove) : '',
  ];
}

/** @param {Scheduled} a */
function describeCorrection(a) {
  const c = course.corrections.find(one => one.assignment === a.id);
  if (!c) return '';
  const effect = c.changed === null ? 'grading again' : `${plural(c.changed, 'score')} changed`;
  const how = c.uploaded ? 'by an upload' : 'from the command line';
  return `Replaced ${how} ${formatTime(c.at, a.timeZone)}: ${effect}.`;
}

/** @param {Scheduled} a */
async function saveFiles(a) {
  report('Packing the files. This starts a container for each student in turn.');
  await download(`teacher/assignments/${a.id}/files.zip`, `${a.kind}-${a.name}-files.zip`).finally(() => report(''));
}

/** @type {(a: Scheduled) => Cell[]} */
function assignmentCells(a) {
  const empty = !course.scores.some(g => g.assignment === a.id);
  /** @type {(text: string, file: string) => HTMLElement} */
  const file = (text, name) =>
    button(text, () => download(`teacher/assignments/${a.id}/${name}`, `${a.kind}-${a.name}-${name}`), empty);
  const options = [
    a.exam && 'exam', a.minutes && plural(a.minutes, 'minute'), `${a.counts} submission counts`,
    a.released ? 'scores shown' : 'scores hidden',
  ];
  const name = titleOf(a).includes(a.name) ? '' : make('code', { className: 'soft' }, ` ${a.name}`);
  return [
    [make('b', {}, titleOf(a)), name, note(sentence(options.filter(Boolean).join(', '))),
      note(describeCorrection(a)),
      note(course.unknown[a.id] ? `The maximum is unknown: ${course.unknown[a.id]}` : '', 'bad')],
    stateCell(a),
    [String(gradesFor(a).filter(g => g.started).length)],
    submittedCell(a),
    [button('Fill in a gradebook…', () => fillGradebook(a), empty),
      file('CSV', 'grades.csv'), file('Submissions', 'submissions.zip'),
      button('Files', () => saveFiles(a), !gradesFor(a).some(g => g.started))],
    isTeacher() ? controls(a) : [],
  ];
}

export function showAssignments() {
  /** @type {[number, Cell[]][]} */
  const rows = [];
  for (const [i, group] of course.groups.entries()) {
    if (course.groups.length > 1) rows.push([-i, [[make('h2', {}, headingOf(group))]]]);
    for (const a of assignmentsOf(group)) rows.push([a.id, assignmentCells(a)]);
  }
  showRows(byID('assignments'), rows);
}

/** @type {(name: string, source: Blob, settings: object) => Promise<void>} */
async function assign(name, source, settings) {
  const query = new URLSearchParams({ name, settings: JSON.stringify(settings) });
  const response = await call(`teacher/assignments?${query}`, source);
  await refresh();
  const assigned = course.assignments.find(a => a.id === response.id);
  report([sentence(response.warning ?? ''), assigned && describeState(assigned)].filter(Boolean).join('\n'));
}

/**
 * Asks first if the exercise is already scheduled for later.
 * @type {(name: string, source: Blob) => Promise<void>}
 */
async function assignNow(name, source) {
  /** @type {{ replaces: Scheduled | null }} */
  const { replaces } = await call(`teacher/assignments?preview&name=${encodeURIComponent(name)}`, source);
  if (!replaces || replaces.opensAt <= course.now) return assign(name, source, {});
  const opens = formatTime(replaces.opensAt, replaces.timeZone);
  const effect = course.planned[replaces.id] ? ', and no longer follows the schedule' : '';
  if (confirm(`“${replaces.title}” is scheduled to open ${opens}. Open it now? It keeps its due date${effect}.`)) {
    await assign(name, source, { opens: '' });
  }
}

/**
 * Asks for the settings first. Those of an assignment that is being replaced are filled in.
 * @type {(name: string, source: Blob) => Promise<void>}
 */
async function schedule(name, source) {
  /** @type {Scheduled & { replaces: Scheduled | null, twin: Scheduled | null }} */
  const { kind, title, released, replaces, twin } =
    await call(`teacher/assignments?preview&name=${encodeURIComponent(name)}`, source);
  const corrects = twin && !replaces && confirm(`“${twin.title}” is already assigned, as “${twin.name}”. ` +
    'Is this a correction of it? Cancel makes it a separate assignment.');
  if (corrects) return schedule(twin.name + (name.match(ARCHIVE_EXTENSION)?.[0] ?? ''), source);
  const retitled = replaces && replaces.title.replace(/^Exam:/, 'Lab:') !== title;
  if (retitled && !confirm(`“${title}” has the same name as “${replaces.title}”. Replace that, and grade its ` +
    'submissions with this one? To keep both, cancel and rename the file.')) return;
  const heading = replaces ? `Replace “${replaces.title}”` : `Assign “${title}”`;
  editSettings(heading, replaces ?? { kind, released }, form => assign(name, source, form));
}

/** @param {(name: string, source: Blob) => unknown} action */
const withChoice = action => guarded(() => {
  const seed = catalog.value.endsWith('drill:') ? prompt('A number or word that selects the faults:', '1') : '';
  return seed !== null && action(catalog.value + seed, new Blob());
});

byID('assign').onclick = withChoice(assignNow);
byID('schedule').onclick = withChoice(schedule);
byID('upload').onclick = () => input('zip').click();
input('zip').onchange = guarded(() => {
  const [file] = input('zip').files ?? [];
  input('zip').value = '';
  return file && schedule(file.name, file);
});

export async function loadCatalog() {
  /** @type {[string, string][]} */
  const entries = [...await call('teacher/catalog'), ['drill:', 'A troubleshooting drill'],
    ['admin-drill:', 'An administration drill']];
  show(catalog, ...entries.map(([value, title]) => make('option', { value }, title)));
  catalog.selectedIndex = 0;
}
