// The form for one score: feedback, an override, an excusal, an extension and a new attempt.
import { byID, call, download, make, sentence, show } from './common.js';
import {
  criteria, describeAids, describeArrival, describeCause, describeGrade, describeRecovery, formatScore, formatTime,
} from './record-common.js';
import {
  attempt, course, historyLink, input, localTime, openForm, refresh, titleOf, zoneOf,
} from './teacher-common.js';

/**
 * @import { Feedback, Scheduled } from './record-common.js'
 * @import { Student } from './teacher-common.js'
 */

const dialog = byID('grading', HTMLDialogElement);
const comment = byID('comment', HTMLTextAreaElement);

/** @type {(a: Scheduled, f: Feedback) => void} */
function showFeedback(a, f) {
  const facts = [
    titleOf(a),
    f.record.startedAt && `Started ${formatTime(f.record.startedAt, a.timeZone)}`,
    f.deadline && `Due ${formatTime(f.deadline, a.timeZone)}`,
    describeAids(f),
    ...f.notes ?? [],
    f.record.gradedBy && `Last edited by ${f.record.gradedBy}`,
  ];
  const counted = f.overridden || f.excused ? 0 : f.counted;
  const submissions = (f.submissions ?? []).map(one => make('li', {},
    `${describeArrival(one, a.timeZone)}: ${formatScore(one)}${one.id === counted ? ' (counts)' : ''} `,
    historyLink(f.student, a.id, one.id)));
  const changes = (f.changes ?? []).map(c => make('li', {},
    `${formatTime(c.at, a.timeZone)}: ${formatScore(c.old)} → ${formatScore(c)}, by ${describeCause(c)}`));
  /** @type {(title: string, items: HTMLElement[]) => HTMLElement[]} */
  const section = (title, items) => items.length ? [make('h3', {}, title), make('ol', {}, ...items)] : [];
  show(byID('feedback'),
    make('p', { className: 'soft' }, facts.filter(Boolean).map(sentence).join(' ')),
    f.failure && make('p', { className: 'bad' }, `Not collected: ${f.failure}`),
    f.recovery ? make('p', { className: 'bad' }, describeRecovery(f.recovery, a.timeZone)) : '',
    criteria(f),
    ...section('Submissions', submissions),
    ...section('Changes of the score', changes));
}

const readOverride = () => ({
  points: Number(input('points').value),
  maximum: input('points').value ? Number(input('maximum').value) : 0,
  excused: input('excused').checked,
  comment: comment.value,
});

/**
 * Says what an override counts as, because only its proportion is used.
 * @param {Scheduled} a
 */
function showConversion(a) {
  const { points, maximum } = readOverride();
  const worth = course.worth[a.id];
  const converted = { points: Number((points * worth / maximum).toFixed(4)), maximum: worth };
  show(byID('converted'), worth && maximum && maximum !== worth ? `This counts as ${formatScore(converted)}.` : '');
}

/** @param {Scheduled} a */
const readExtension = a =>
  ({ until: input('until').value, timeZone: zoneOf(a), minutes: Number(input('extra').value) });

/** @type {(s: Student, a: Scheduled) => Promise<void>} */
export async function editGrade(s, a) {
  const path = `teacher/assignments/${a.id}/students/${s.id}`;
  /** @type {Feedback} */
  const f = await call(`${path}/grade`);
  showFeedback(a, f);
  input('points').value = f.record.maximum ? String(f.record.points) : '';
  input('maximum').value = String(f.record.maximum || course.worth[a.id] || f.maximum || '');
  input('points').oninput = input('maximum').oninput = () => showConversion(a);
  showConversion(a);
  input('excused').checked = f.excused;
  comment.value = f.record.comment;
  const suspended = !a.open && f.phase === 'closed' && f.record.extendedTo > course.now; // by Close
  input('until').value = suspended ? '' : localTime(f.record.extendedTo, zoneOf(a));
  input('extra').value = String(a.minutes && f.record.extraMinutes || '');
  show(byID('until-zone'), zoneOf(a));
  byID('extra-time').hidden = !a.minutes;
  byID('extension').hidden = !f.record.extendedTo && !f.record.extraMinutes;
  show(byID('suspended'),
    suspended ? `Closing has suspended the extension until ${formatTime(f.record.extendedTo, zoneOf(a))}.` : '');
  let withdrawn = false; // a suspended extension has no value in the form to clear
  byID('withdraw').onclick = () => {
    withdrawn = true;
    input('until').value = input('extra').value = '';
    show(byID('suspended'), 'Save withdraws the extension.');
  };
  byID('files').hidden = !f.started;
  byID('files').onclick = () => attempt(dialog, () => download(`${path}/files.zip`, `${a.name}-${s.name}.zip`));
  byID('retry').hidden = !f.failure && !f.submissions?.some(one => !one.maximum);
  byID('retry').onclick = () => attempt(dialog, () => call(`${path}/retry`, {}).then(() => dialog.close()));
  byID('retake').hidden = !a.exam || !f.started;
  byID('retake').onclick = () => attempt(dialog, async () => {
    if (!confirm(`Let ${s.name} start this exam again, with the full time? The present attempt ends, and is kept ` +
      'as a submission. Its files are deleted, so download them first if you need them.')) return;
    await call(`${path}/attempt`, readExtension(a));
    await refresh();
    dialog.close();
  });

  // Only a part that was edited is sent, so that a colleague's change to the other part stays.
  const extension = JSON.stringify(readExtension(a));
  const override = JSON.stringify(readOverride());
  openForm('grading', `${s.name}: ${describeGrade(f)}`, async () => {
    if (input('points').value && !readOverride().maximum) throw new Error('the score needs a maximum');
    const { points, maximum } = readOverride();
    const extraCredit = points > maximum && JSON.stringify(readOverride()) !== override;
    if (extraCredit && !confirm(`Give ${points} of ${maximum} points, as extra credit?`)) {
      throw new Error('the score is above its maximum');
    }
    const edited = withdrawn || JSON.stringify(readExtension(a)) !== extension ? readExtension(a) : undefined;
    if (JSON.stringify(readOverride()) !== override) {
      await call(`${path}/override`, { ...readOverride(), replaces: f.record, extension: edited });
    } else if (edited) {
      await call(`${path}/extension`, edited);
    }
  });
}
