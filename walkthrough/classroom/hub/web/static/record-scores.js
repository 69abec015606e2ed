// The student's list of assignments, with due dates, scores and feedback.
import { call, download, make, sentence, show } from './common.js';
import {
  criteria, describeAids, describeArrival, describeCause, describeDates, describeGrade, describeRecovery, formatTime,
} from './record-common.js';

/** @import { Feedback, Scheduled } from './record-common.js' */

const list = make('div', {});
const progress = make('span', { className: 'small', role: 'status' });
export const scoresDialog = make('dialog', { id: 'record-scores', ariaLabel: 'Your scores' },
  make('div', { className: 'bar' },
    make('h2', { className: 'spacer' }, 'Your scores'),
    progress,
    make('button', { className: 'primary', onclick: () => scoresDialog.close() }, 'Close')),
  list);
document.body.append(scoresDialog);

/** @param {Scheduled} a */
async function saveFiles(a) {
  show(progress, 'Packing your files…');
  show(progress, await download(`assignments/${a.id}/files.zip`, `${a.name}-files.zip`).then(() => '', sentence));
}

/** @type {(a: Scheduled, f: Feedback, open: boolean) => HTMLElement} */
function entry(a, f, open) {
  const facts = [
    `The ${a.counts} submission counts`,
    f.receivedAt && describeArrival(f),
    describeAids(f) && `On record: ${describeAids(f)}`,
    ...(f.changes ?? []).map(c => `Last changed ${formatTime(c.at)}, by ${describeCause(c)}`),
    f.overridden && 'The score was set by hand',
    f.record.gradedBy && `Last edited by ${f.record.gradedBy}`,
  ];
  return make('details', { id: `record-${a.id}`, open },
    make('summary', {}, make('b', {}, describeGrade(f)), a.title,
      make('div', { className: 'soft small' }, describeDates(a, f))),
    make('p', { className: 'soft small' }, `${facts.filter(Boolean).join('. ')}.`),
    f.failure && make('p', { className: 'bad' }, 'Your work has not been collected yet. Your teacher sees why.'),
    f.record.comment && make('blockquote', {}, f.record.comment),
    f.recovery ? make('p', { className: 'small' }, describeRecovery(f.recovery)) : '',
    criteria(f),
    ...(f.unready ?? []).map(note => make('p', { className: 'small' }, `${note}.`)),
    f.started && !a.exam ? make('p', {}, make('button', { onclick: () => saveFiles(a) }, 'Download my files')) : '');
}

/**
 * @param {Scheduled[]} assignments
 * @param {number} [expanded] An assignment to expand. Without it, the student's choices stay.
 */
export async function loadScores(assignments, expanded) {
  /** @type {Feedback[]} */
  const all = await call('grades');
  /** @param {number} id */
  const isOpen = id => expanded ? id === expanded : list.querySelector(`#record-${id}[open]`) !== null;
  show(list, ...assignments.flatMap(a => all.filter(f => f.assignment === a.id).map(f => entry(a, f, isOpen(a.id)))));
}
