// The grade record on the student's page: the due date, the score, and notices such as that of an exam.
import { byID, call, guarded, make, preference, show } from './common.js';
import { accountNotice, setUpAccount } from './record-account.js';
import { describeGrade, describeRecovery, formatTime, plural } from './record-common.js';
import { loadScores, scoresDialog } from './record-scores.js';

/**
 * @import { View } from './common.js'
 * @import { Grade, Group, Recovery, Scheduled } from './record-common.js'
 * @typedef {Omit<View, 'assignments'> & { assignments: Scheduled[], grades: Grade[] | null, movedFrom: number,
 *   now: number, recovery: Recovery | null, running: boolean, groups: Group[] }} RecordView
 */

const COUNTDOWN_SECONDS = 3 * 3600;
const WARNING_SECONDS = 5 * 60;

/** @type {RecordView} */
let view;
let clockOffset = 0;
let acknowledged = ''; // the last recovery that the student has dismissed, in case the browser blocks storage
let dismissed = 0; // the assignment whose closing the student has acknowledged

const due = make('span', { role: 'timer' });
const score = make('button', { ariaHasPopup: 'dialog', onclick: guarded(() => openScores(view.assignment)) });
const notices = make('div', { role: 'status', ariaAtomic: 'false' });

/** @param {number} id */
const gradeOf = id => view.grades?.find(g => g.assignment === id);

/** @param {Grade} g */
const secondsLeft = g => g.deadline ? Math.max(0, Math.floor(g.deadline - Date.now() / 1000 - clockOffset)) : Infinity;

/** @param {View} latest */
export function showRecord(latest) {
  const before = view;
  view = /** @type {RecordView} */ (latest);
  clockOffset = view.now + 1 - Date.now() / 1000; // the hub rounds down, and a countdown must not promise too much
  if (before) {
    noticeReopening(before);
  } else {
    byID('record').append(score, due);
    byID('record-notice').append(make('section', { ariaLabel: 'Notices' }, notices, accountNotice));
    setInterval(render, 1000);
    guarded(setUpAccount)();
  }
  accountNotice.style.display = view.exam ? 'none' : '';
  update();
}

/** @param {number} assignment */
async function openScores(assignment) {
  await loadScores(view.assignments, assignment);
  scoresDialog.showModal();
}

/** @param {RecordView} before */
function noticeReopening(before) {
  const old = before.grades?.find(g => g.assignment === view.assignment);
  if (byID('resume').hidden || old?.phase !== 'closed' || gradeOf(view.assignment)?.phase !== 'open') return;
  if (old.minutes > 0) location.reload(); // its time is running again
  show(byID('connection'), describeStop(view.assignment));
}

/**
 * Returns the present state of an assignment that stopped being open while the student was working on it.
 * @param {number} id
 */
export function describeStop(id) {
  const phase = gradeOf(id)?.phase, opensAt = view.assignments.find(a => a.id === id)?.opensAt;
  if (phase === 'open') return 'This assignment is open again.';
  const state = phase === 'scheduled' && opensAt ? `was postponed, and opens ${formatTime(opensAt)}` : 'has closed';
  return `This assignment ${state}. Your work is saved.`;
}

function update() {
  render();
  if (scoresDialog.open) loadScores(view.assignments).catch(() => {}); // the page reports a lost connection
}

function render() {
  const g = gradeOf(view.assignment);
  score.hidden = !view.grades;
  const inWorkbench = byID('home').hidden; // on the course's page, one score would pass for the course's
  show(score, inWorkbench && (g?.maximum || g?.note || g?.excused) ? `Score: ${describeGrade(g)}` : 'Scores');
  show(due, g ? describeDeadline(g) : '');
  due.className = `badge ${g?.phase === 'open' && secondsLeft(g) <= WARNING_SECONDS ? 'help' : 'away'}`;
  show(notices, view.recovery ? recoveryNotice(view.recovery) : '', ...view.assignments.map(noticeFor));
}

/** @param {Recovery} r */
function recoveryNotice(r) {
  const name = `recovery ${r.student} ${r.assignment}`;
  const event = `${r.at} ${r.times}`;
  if (acknowledged === event || preference(name) === event) return '';
  const dismiss = () => {
    acknowledged = event;
    preference(name, event);
    render();
  };
  return make('p', {}, `${describeRecovery(r)} Check your last changes.`,
    make('button', { onclick: dismiss }, 'Dismiss'));
}

/** @param {Grade} g */
function describeDeadline(g) {
  if (g.phase === 'closed') return 'Closed';
  if (!g.deadline) return '';
  const left = secondsLeft(g);
  if (left > COUNTDOWN_SECONDS) return `Due ${formatTime(g.deadline)}`;
  return `${new Date(left * 1000).toISOString().slice(12, 19)} left`;
}

/** @param {Scheduled} a */
function noticeFor(a) {
  const g = gradeOf(a.id);
  const current = a.id === view.assignment;
  if (a.practices && a.open) return make('p', { id: 'practicing' }, 'This is practice. It changes no score.');
  if (g?.phase === 'unstarted') {
    const start = make('button', { className: 'primary', onclick: guarded(() => startExam(a)) }, 'Start the exam…');
    return make('p', {}, `An exam is open: “${a.title}”. ${describeLimits(g)}`, start);
  }
  if (g?.phase === 'open' && g.minutes && !current) {
    return make('p', {}, `Your time for “${a.title}” is running, until ${formatTime(g.deadline)}.`);
  }
  if (g?.phase === 'open' && current && secondsLeft(g) <= WARNING_SECONDS) {
    return make('p', {}, 'Less than five minutes are left. Your work is then collected as it is.');
  }
  const affected = g?.started && (current || a.id === view.movedFrom);
  return affected && g.phase === 'closed' && dismissed !== a.id ? closedNotice(a, g) : '';
}

/** @type {(a: Scheduled, g: Grade) => HTMLElement} */
function closedNotice(a, g) {
  let outcome = g.receivedAt ? 'Your teacher has your work.' : 'Nothing was submitted.';
  if (g.collecting || g.failure) outcome = 'Your work is being collected.';
  const dismiss = () => {
    dismissed = a.id;
    render();
  };
  return make('p', {}, `“${a.title}” has closed. ${outcome}`,
    make('button', { onclick: guarded(() => openScores(a.id)) }, 'Scores'),
    make('button', { onclick: dismiss }, 'Dismiss'));
}

/** @param {Grade | undefined} g */
const describeLimits = g => [
  g?.minutes && `You have ${plural(g.minutes, 'minute')} once you start.`,
  g?.deadline && `It closes ${formatTime(g.deadline)} at the latest.`,
].filter(Boolean).join(' ');

/** @param {Scheduled} a */
export async function startExam(a) {
  if (!confirm(`Start “${a.title}” now? ${describeLimits(gradeOf(a.id))} You cannot pause it or start over.`)) return;
  await call('start', { assignment: a.id });
  location.reload(); // a paused page would not reconnect, while the time runs
}
