// What each student is doing now.
import { byID, call, make, position, Screen, sentence, show } from './common.js';
import { button, course, gradeOf, historyLink, newest, note, showRows, titleOf } from './teacher-common.js';

/** @import { Cell, Student } from './teacher-common.js' */

/** @param {number} seconds */
const duration = seconds => seconds < 60 ? `${seconds} s` : seconds < 7200 ? `${seconds / 60 | 0} min`
  : seconds < 172800 ? `${seconds / 3600 | 0} h` : `${seconds / 86400 | 0} days`;

/** @type {(s: Student) => Cell[]} */
function studentCells(s) {
  const [label, fraction] = position(s);
  const g = gradeOf(s.id, s.assignment);
  const state = { help: `Needs help, ${duration(s.since)}`, stuck: `Stuck, ${duration(s.since)}` }[s.state]
    ?? s.state[0].toUpperCase() + s.state.slice(1);
  const failing = s.solved ? '' : s.failing || (g?.note ?? '');
  return [
    [make('b', {}, s.name)],
    [make('span', { className: `badge ${s.state}` }, state)],
    [...course.assignments.filter(a => s.seen && a.id === (s.practices || s.assignment)).map(titleOf),
      note(s.practices ? 'practice' : '')],
    label ? [make('progress', { value: fraction || 0, ariaHidden: 'true' }), ` ${label}`] : [],
    [s.question && make('q', {}, s.question), s.warning && make('div', { className: 'bad' }, sentence(s.warning)),
      make('div', { className: s.checks || !s.steps ? '' : 'code' }, failing)],
    [String(Math.max(s.hints, g?.hints ?? 0) || ''), note(g?.solutions ? 'solution' : '')],
    [s.seen ? duration(s.idle) : 'Not started'],
    [s.state === 'help' ? button('Helped', () => call(`teacher/students/${s.id}/helped`, {})) : '',
      button('Watch', () => watch(newest(course.students, s)), !s.running),
      s.seen ? historyLink(s.id, s.solved && g?.receivedAt ? s.assignment : 0) : ''],
  ];
}

/** @param {Student} student */
function watch(student) {
  const dialog = byID('watching', HTMLDialogElement);
  show(byID('watched'), student.name);
  dialog.showModal();
  const screen = new Screen(true);
  screen.terminal.attachCustomKeyEventHandler(() => false);
  screen.connect(`teacher/students/${student.id}/socket`, ({ size }) => screen.terminal.resize(size.cols, size.rows),
    () => {}, () => show(byID('watched'), `${student.name} (disconnected)`));
  dialog.onclose = () => {
    screen.disconnect();
    screen.terminal.dispose();
  };
  Object.assign(window, { watchedScreen: screen }); // for tests
}

export function showProgress() {
  showRows(byID('students'), course.students.map(s => [s.id, studentCells(s)]));
}
