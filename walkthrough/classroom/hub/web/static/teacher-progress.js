// What each student is doing now.
import { byID, call, make, position, Screen, sentence, show } from './common.js';
import { replyElement } from './replies.js';
import { button, course, gradeOf, historyLink, newest, note, openForm, showRows, titleOf } from './teacher-common.js';

/**
 * @import { Reply } from './replies.js'
 * @import { Cell, Student } from './teacher-common.js'
 */

/** @type {Map<number, string>} Unsent replies by student. The author may close the form to look something up. */
const drafts = new Map();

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
    [make('span', { className: `badge ${s.state}` }, state), note(s.unread ? 'Reply not read yet' : '')],
    [...course.assignments.filter(a => s.seen && a.id === (s.practices || s.assignment)).map(titleOf),
      note(s.practices ? 'practice' : '')],
    label ? [make('progress', { value: fraction || 0, ariaHidden: 'true' }), ` ${label}`] : [],
    [s.question && make('q', {}, s.question), s.warning && make('div', { className: 'bad' }, sentence(s.warning)),
      make('div', { className: s.checks || !s.steps ? '' : 'code' }, failing)],
    [String(Math.max(s.hints, g?.hints ?? 0) || ''), note(g?.solutions ? 'solution' : '')],
    [s.seen ? duration(s.idle) : 'Not started'],
    [s.state === 'help' || s.replies ? button('Reply…', () => reply(newest(course.students, s))) : '',
      s.state === 'help' ? button('Helped', () => call(`teacher/students/${s.id}/helped`, {})) : '',
      button('Watch', () => watch(newest(course.students, s)), !s.running),
      s.seen ? historyLink(s.id, s.solved && g?.receivedAt ? s.assignment : 0) : ''],
  ];
}

/** @param {Student} student */
async function reply({ id, name, question, state }) {
  const path = `teacher/students/${id}/replies`;
  /** @type {Reply[]} */
  const earlier = await call(path);
  /** @param {Reply} r */
  const status = r => make('span', { className: 'soft small' }, r.read ? 'Read' : 'Not read yet');
  show(byID('earlier-replies'), ...earlier.toReversed().map(r => replyElement(r, status(r))));
  const request = question ? make('q', {}, question) : `${name} asked for help, and wrote no question.`;
  show(byID('question'), state === 'help' ? request : `${name} is not waiting for help.`);
  const editor = byID('reply-text', HTMLTextAreaElement);
  editor.value = drafts.get(id) ?? '';
  editor.oninput = () => drafts.set(id, editor.value);
  openForm('replying', `Reply to ${name}`, async () => {
    await call(path, { text: editor.value, question });
    drafts.delete(id);
  });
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
