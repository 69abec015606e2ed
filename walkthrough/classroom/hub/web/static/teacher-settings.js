// The form for an assignment's dates and options.
import { byID, show } from './common.js';
import { formatTime, plural } from './record-common.js';
import { course, gradeOf, hasOwnDates, input, localTime, offerZones, openForm, zoneOf } from './teacher-common.js';

/** @import { Scheduled } from './record-common.js' */

const counts = byID('counts', HTMLSelectElement);
const zones = byID('zone', HTMLSelectElement);

/** @param {boolean} released Whether students see their scores if it is not an exam. */
function toggleExam(released) {
  const exam = input('exam').checked;
  input('released').checked = released && !exam;
  counts.value = exam ? 'latest' : course.counts;
  byID('limit').hidden = !exam;
}

/**
 * Asks before a time limit takes time from students who are working.
 * @type {(a: Partial<Scheduled>, minutes: number) => boolean}
 */
function confirmLimit(a, minutes) {
  const old = a.minutes ?? 0;
  const working = course.students.flatMap(s => gradeOf(s.id, a.id ?? 0) ?? []).filter(g => g.phase === 'open');
  if (!a.exam || !minutes || old && minutes >= old || !working.length) return true;
  const ended = working.filter(g => g.startedAt + 60 * (g.minutes - old + minutes) <= course.now).length;
  return confirm(`Shorten this running exam to ${plural(minutes, 'minute')} for ${plural(working.length, 'student')}?` +
    (ended ? ` It ends at once for ${ended}.` : ''));
}

/**
 * An assignment follows the schedule whenever it has the schedule's dates.
 * @param {Partial<Scheduled>} a
 */
function offerPlannedDates(a) {
  const planned = course.planned[a.id ?? 0];
  byID('planned').hidden = !planned;
  if (!planned) return;
  const due = planned.dueAt ? `due ${formatTime(planned.dueAt, zoneOf(a))}` : 'no due date';
  const dates = `opens ${formatTime(planned.opensAt, zoneOf(a))}; ${due}`;
  show(byID('planned-dates'), hasOwnDates(a) ? `These dates no longer follow the schedule (${dates}).`
    : 'These dates follow the schedule, unless you change them here.');
  byID('follow').hidden = !hasOwnDates(a);
  byID('follow').onclick = () => {
    input('opens').value = localTime(planned.opensAt, zones.value);
    input('due').value = localTime(planned.dueAt, zones.value);
    show(byID('planned-dates'), 'Once you save these dates, they follow the schedule again.');
  };
}

/** @returns {Record<string, unknown>} */
const readSettings = () => ({
  opens: input('opens').value, due: input('due').value, timeZone: zones.value, counts: counts.value,
  released: input('released').checked, exam: input('exam').checked,
  minutes: input('exam').checked ? Number(input('minutes').value) : 0,
});

// The fields that another one needs, or gives a new meaning.
const COMPANIONS = new Map([
  ['opens', ['timeZone']], ['due', ['timeZone']], ['timeZone', ['opens', 'due']],
  ['exam', ['released', 'counts', 'minutes']],
]);

/**
 * Returns only the edited settings, so that a colleague's change to the others stays.
 * @param {Record<string, unknown>} before
 */
function changedSince(before) {
  const now = readSettings();
  const edited = Object.keys(now).filter(name => now[name] !== before[name]);
  return Object.fromEntries(edited.flatMap(name => [name, ...COMPANIONS.get(name) ?? []]).map(name => [name, now[name]]));
}

/**
 * @param {string} title
 * @param {Partial<Scheduled>} a Only kind and released may be known before it is assigned.
 * @param {(settings: object) => unknown} submit
 */
export function editSettings(title, a, submit) {
  const zone = zoneOf(a);
  offerZones(zones, zone);
  input('opens').value = localTime(a.opensAt, zone);
  input('due').value = localTime(a.dueAt, zone);
  offerPlannedDates(a);
  counts.value = a.counts ?? course.counts;
  input('released').checked = a.released ?? true;
  input('exam').checked = a.exam ?? false;
  input('exam').onchange = () => toggleExam(a.released ?? true);
  input('minutes').value = String(a.minutes || '');
  byID('exam-options').hidden = a.kind !== 'lab';
  byID('limit').hidden = !a.exam;
  const before = readSettings();
  openForm('scheduling', title, () => {
    const due = input('due').value;
    const exam = input('exam').checked;
    const wasDue = a.dueAt && a.dueAt <= course.now;
    const closes = due && due <= localTime(course.now, zones.value) && !wasDue;
    if (closes && !confirm('This due date has passed. Close the assignment and collect the work now?')) return false;
    const minutes = exam ? Number(input('minutes').value) : 0;
    if (!confirmLimit(a, minutes)) return false;
    return submit(a.id ? changedSince(before) : readSettings());
  });
}
