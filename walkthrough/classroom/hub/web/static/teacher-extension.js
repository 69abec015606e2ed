// The form that grants, corrects and withdraws an extension for all of a student's assignments.
import { byID, call, show } from './common.js';
import { formatTime, plural } from './record-common.js';
import { graded, input, localTime, openForm, report, zoneOf } from './teacher-common.js';

/**
 * @import { Student } from './teacher-common.js'
 * @typedef {{ general: number, until: number, own: number, ownUntil: number }} Extensions
 */

/** @type {(s: Student, e: Extensions, zone: string) => string} */
const describe = (s, e, zone) => [
  e.until ? `${s.name} has ${plural(e.general, 'assignment')} extended until ${formatTime(e.until, zone)}.`
    : `${s.name} has no extension for all assignments.`,
  e.own ? `${plural(e.own, 'separate extension')}, until ${formatTime(e.ownUntil, zone)} at the latest.` : '',
].join(' ').trim();

/** @param {Student} s */
export async function extendAll(s) {
  const path = `teacher/students/${s.id}/extension`;
  const timeZone = zoneOf(graded().find(a => a.timeZone));
  /** @type {Extensions} */
  const before = await call(path);
  show(byID('all-zone'), timeZone);
  show(byID('all-present'), describe(s, before, timeZone));
  input('all-until').value = localTime(before.until, timeZone);
  input('all-replace').checked = false;
  byID('all-own').hidden = !before.own;
  byID('all-withdraw').hidden = !before.until && !before.own;
  openForm('extending', `Extend all assignments of ${s.name}`, async submitter => {
    const until = submitter === byID('all-withdraw') ? '' : input('all-until').value;
    const replacesOwn = input('all-replace').checked;
    if (!until && !before.until && !replacesOwn) {
      throw new Error('there are only separate extensions; select the box to withdraw them');
    }
    /** @type {Extensions} */
    const after = await call(path, { until, timeZone, replacesOwn });
    const reason = until && !after.general ? `Nothing closes for ${s.name} before then so far. ` : '';
    report(reason + describe(s, after, timeZone));
  });
}
