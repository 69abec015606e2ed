// How both pages describe a grade. The types are those of the package classdb.
import { make } from './common.js';

/**
 * @import { Assignment } from './common.js'
 * @typedef {{ opensAt: number, dueAt: number, timeZone: string, counts: string, released: boolean, exam: boolean,
 *   minutes: number }} Settings
 * @typedef {Assignment & Settings & { practices?: number, optional?: boolean }} Scheduled
 * @typedef {{ label: string, title: string, opensAt: number, reading: { title: string, link: string }[] | null,
 *   assignments: number[], breaks?: Break[] }} Group
 * @typedef {{ title: string, startsAt: number, endsAt: number }} Break
 * @typedef {{ student: number, assignment: number, hints: number, solutions: number, restarts: number,
 *   phase: 'scheduled' | 'unstarted' | 'open' | 'closed', deadline: number, minutes: number, extended: boolean,
 *   started: boolean, collecting: boolean, failure: string, grading: boolean, receivedAt: number, collected: boolean,
 *   points: number, maximum: number, note: string, overridden: boolean, excused: boolean, startedAt: number,
 *   recovery: Recovery | null }} Grade
 * @typedef {{ student: number, assignment: number, at: number, savedAt: number, times: number,
 *   backup: boolean }} Recovery
 * @typedef {{ points: number, maximum: number }} Score
 * @typedef {Score & { old: Score, at: number, cause: keyof typeof CAUSES, author: string }} Change
 * @typedef {{ id: number, receivedAt: number, collected: boolean, points: number, maximum: number,
 *   note: string }} Submission
 * @typedef {{ criterion: string, title?: string, points: number, passed: boolean, seen: string, hint?: string,
 *   review?: string }} Result
 * @typedef {Score & { startedAt: number, extendedTo: number, extraMinutes: number, comment: string,
 *   gradedBy: string }} Entry
 * @typedef {Grade & { record: Entry, submissions: Submission[] | null, counted: number, results: Result[] | null,
 *   notes: string[] | null, unready: string[] | null, changes: Change[] | null }} Feedback
 */

/**
 * Names the year unless it is the present one, so that a mistyped year shows.
 * @param {number} seconds
 * @param {string} [zone] The browser's, if it is empty.
 */
export function formatTime(seconds, zone) {
  const time = new Date(seconds * 1000);
  return time.toLocaleString(undefined, {
    weekday: 'short', day: 'numeric', month: 'short', hour: 'numeric', minute: '2-digit',
    year: time.getFullYear() === new Date().getFullYear() ? undefined : 'numeric',
    timeZone: zone || undefined, timeZoneName: 'short',
  });
}

/** @type {(count: number, noun: string) => string} */
export const plural = (count, noun) => `${count} ${noun}${count === 1 ? '' : 's'}`;

/** @param {{ points: number, maximum: number }} score */
export const formatScore = ({ points, maximum }) => maximum ? `${points} of ${maximum}` : 'No score';

/** @param {Grade} g */
export function describeGrade(g) {
  if (g.excused) return 'Excused';
  if (g.collecting) return 'Collecting…';
  if (g.grading) return 'Grading…';
  if (g.maximum || g.note) return formatScore(g);
  if (g.receivedAt) return 'Score not released';
  return g.started ? 'Not submitted' : 'Not started';
}

/** @type {(a: Scheduled, g: Grade) => string} */
export function describeDates(a, g) {
  return (a.optional ? 'No longer required. ' : '') + describePhase(a, g);
}

/** @type {(a: Scheduled, g: Grade) => string} */
function describePhase(a, g) {
  const due = g.deadline ? `Due ${formatTime(g.deadline)}${g.extended ? ' (extended)' : ''}` : 'No due date';
  if (g.phase === 'closed') return g.deadline && g.deadline * 1000 <= Date.now() ? `Closed · ${due}` : 'Closed';
  return g.phase === 'scheduled' ? `Opens ${formatTime(a.opensAt)} · ${due}` : due;
}

/** @type {(a: Scheduled, g: Grade | undefined) => boolean} */
export const isRequired = (a, g) => !a.optional && !g?.excused;

/**
 * Lessons, exports and the manual refer to a built-in lesson by its number.
 * @param {Scheduled} a
 */
export const numberedTitle = a => /^\d+$/.test(a.name) ? a.title.replace(/^Lesson:/, `Lesson ${a.name}:`) : a.title;

/** @param {Group} group */
export const headingOf = ({ label, title }) => title ? `${label}: ${title}` : label;

/** @param {Grade} g */
export const describeAids = g => [
  g.hints && plural(g.hints, 'hint'),
  g.solutions && 'solution viewed',
  g.restarts && plural(g.restarts, 'restart'),
].filter(Boolean).join(', ');

/** @type {(s: { collected: boolean, receivedAt: number }, zone?: string) => string} */
export const describeArrival = (s, zone) =>
  `${s.collected ? 'Collected' : 'Submitted'} ${formatTime(s.receivedAt, zone)}`;

const CAUSES = {
  submission: 'a submission',
  collection: 'the collected work',
  correction: "the teacher's correction of the assignment",
  retry: "the staff's request to grade again",
  override: 'an edit of the override',
  counting: "the teacher's choice of which submission counts",
};

/** @param {Change} c */
export const describeCause = c => CAUSES[c.cause] + (c.author && ` (${c.author})`);

/** @type {(r: Recovery, zone?: string) => string} */
export function describeRecovery(r, zone) {
  const event = r.backup ? 'The class was restored from a backup' : 'The container was lost';
  const crash = `${event} ${formatTime(r.at, zone)}${r.times > 1 ? ` (${r.times} interruptions in all)` : ''}.`;
  if (r.savedAt === 0) return `${crash} Nothing had been saved yet, so the work started over.`;
  const time = new Date(r.savedAt * 1000).toLocaleString(undefined,
    { dateStyle: 'medium', timeStyle: 'medium', timeZone: zone || undefined });
  return `${crash} The work was restored from ${r.savedAt < 0 ? 'the last save' : `the save of ${time}`}.`;
}

/** @param {Result} r */
function criterionItem(r) {
  const worth = Number(r.points.toFixed(4));
  const advice = [r.review, r.seen, !r.passed && r.hint].filter(Boolean).join('\n');
  const verdict = r.passed ? ['done', 'Passed'] : ['stuck', 'Failed'];
  const [tint, label] = r.review ? ['help', 'Open'] : verdict;
  return make('li', {},
    make('span', { className: `badge ${tint}` }, label),
    make('div', {}, r.title || r.criterion, make('div', { className: 'soft small' }, advice)),
    make('span', {}, worth && !r.review ? formatScore({ points: r.passed ? worth : 0, maximum: worth }) : ''));
}

/**
 * Lists the criteria of the submission that counts, or says why it has none.
 * @param {Feedback} f
 */
export function criteria(f) {
  if (f.results) return make('ul', { className: 'criteria' }, ...f.results.map(criterionItem));
  return f.note && !f.grading ? make('p', { className: 'bad' }, `Not graded: ${f.note}`) : '';
}
