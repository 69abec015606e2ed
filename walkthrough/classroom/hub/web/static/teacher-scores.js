// The table of scores: each week's total, or the assignments of one week.
import { byID, download, guarded, make, show } from './common.js';
import { describeGrade, headingOf } from './record-common.js';
import {
  assignmentsOf, button, byName, course, go, graded, gradeOf, newest, note, place, showRows, titleOf,
} from './teacher-common.js';
import { extendAll } from './teacher-extension.js';
import { editGrade } from './teacher-grade.js';

/**
 * @import { Group, Scheduled } from './record-common.js'
 * @import { Cell, Student } from './teacher-common.js'
 * @typedef {{ heading: Cell, cell: (s: Student) => Cell }} Column
 */

const weeks = byID('week', HTMLSelectElement);

/** @param {number[]} numbers */
const sum = numbers => String(Number(numbers.reduce((a, b) => a + b, 0).toFixed(2)));

/** @type {(s: Student, a: Scheduled) => Cell} */
function scoreCell(s, a) {
  const g = gradeOf(s.id, a.id);
  const open = button(g ? describeGrade(g) : 'Not started',
    () => editGrade(newest(course.students, s), newest(course.assignments, a)));
  open.title = `${s.name}, ${titleOf(a)}`;
  const flags = [
    g?.overridden && 'overridden', g?.extended && 'extended', g?.solutions && 'solution viewed',
    g?.recovery && 'restored from a save',
  ];
  return [open, note(flags.filter(Boolean).join(', ')), note(g?.failure ? 'not collected' : '', 'bad')];
}

/**
 * Adds up scores as gradebook.go does.
 * @type {(s: Student, assignments: Scheduled[]) => Cell}
 */
function totalCell(s, assignments) {
  const all = assignments.flatMap(a => gradeOf(s.id, a.id) ?? []);
  const grades = all.filter(g => !g.excused);
  const own = assignments.filter(a => !gradeOf(s.id, a.id)?.excused);
  const scored = grades.filter(g => g.maximum && (course.worth[g.assignment] || !g.overridden));
  const points = scored.map(g => g.points * (course.worth[g.assignment] || g.maximum) / g.maximum);
  const incomplete = grades.some(g =>
    g.collecting || g.grading || !scored.includes(g) && (g.failure || g.receivedAt || g.overridden));
  return [
    points.length ? sum(points) : '–',
    note(own.length < assignments.length ? `${describeMaximum(own)} (${all.length - grades.length} excused)` : ''),
    note(incomplete ? 'not all graded' : '', 'bad'),
    note(grades.some(g => g.extended && g.phase !== 'closed') ? 'extended' : ''),
  ];
}

/** @param {Scheduled[]} assignments */
function describeMaximum(assignments) {
  const worth = assignments.map(a => course.worth[a.id]);
  return worth.length > 0 && worth.every(Boolean) ? `of ${sum(worth)}` : '';
}

/** @type {(title: Node | string, assignments: Scheduled[]) => Column} */
function totalColumn(title, assignments) {
  const required = assignments.filter(a => !a.optional);
  return { heading: [title, note(describeMaximum(required))], cell: s => totalCell(s, required) };
}

/** @type {(group: Group) => Column} */
function weekColumn(group) {
  const onclick = () => {
    go({ week: group.label });
    weeks.focus();
  };
  const title = make('button', { className: 'quiet', title: headingOf(group), onclick }, group.label);
  const { heading, cell } = totalColumn(title, assignmentsOf(group));
  return { heading, cell: s => [...cell(s), note(group.opensAt ? describeExport(s, assignmentsOf(group)) : '')] };
}

/**
 * Returns a week's number in a gradebook, if that is not its total. That column has one maximum for everybody.
 * @type {(s: Student, assignments: Scheduled[]) => string}
 */
function describeExport(s, assignments) {
  let points = 0, maximum = 0, excused = 0;
  for (const a of assignments) {
    const g = gradeOf(s.id, a.id), worth = course.worth[a.id];
    if (!worth) return '';
    maximum += worth;
    if (g?.excused) excused += worth;
    else if (g?.maximum) points += g.points * worth / g.maximum;
  }
  if (!points || !excused && !assignments.some(a => a.optional)) return '';
  return `exported as ${sum([points * maximum / (maximum - excused)])} of ${sum([maximum])}`;
}

/** @type {(a: Scheduled) => Column} */
const assignmentColumn = a =>
  ({ heading: [titleOf(a), note(a.optional ? 'no longer required' : '')], cell: s => scoreCell(s, a) });

/** Updates the menu, and returns the chosen week. */
function chosenGroup() {
  const chosen = course.groups.find(group => group.label === place.week);
  show(weeks, make('option', { value: '' }, 'The whole course'),
    ...course.groups.map(group => make('option', { value: group.label }, headingOf(group))));
  if (weeks.value !== (chosen?.label ?? '')) weeks.value = chosen?.label ?? '';
  weeks.hidden = course.groups.length < 2;
  return weeks.hidden ? course.groups.at(0) : chosen;
}

export function showScores() {
  const group = chosenGroup();
  const counted = group ? assignmentsOf(group) : graded().filter(a => a.opensAt <= course.now);
  /** @type {Column[]} */
  const columns = [
    { heading: ['Name'], cell: s => [s.name] },
    ...group ? counted.map(assignmentColumn) : course.groups.map(weekColumn),
    totalColumn('Total', counted),
    { heading: ['Actions'], cell: s => [button('Extend all…', () => extendAll(newest(course.students, s)))] },
  ];
  show(byID('scores-help'),
    group ? 'Select a score to see its feedback, or to override, excuse or extend it.'
      : 'Select a heading to see its scores. Total covers the assignments that have opened.');
  show(byID('columns'), make('tr', {}, ...columns.map(column => make('th', {}, ...column.heading))));
  showRows(byID('scores'), course.students.toSorted(byName).map(s => [s.id, columns.map(column => column.cell(s))]));
}

weeks.onchange = () => go({ week: weeks.value });
byID('export').onclick = guarded(() => download('teacher/grades.csv', 'grades.csv'));
