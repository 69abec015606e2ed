// The form that fills in a gradebook, for one assignment or for the whole course.
import { byID, call, save } from './common.js';
import { course, input, openForm, report } from './teacher-common.js';

/** @import { Scheduled } from './record-common.js' */

/** @param {Scheduled} [a] */
export function fillGradebook(a) {
  byID('filling').querySelector('form')?.reset(); // the last file lacks the columns that were filled in since
  byID('one-column').hidden = !a;
  byID('all-columns').hidden = Boolean(a);
  byID('by-week').hidden = Boolean(a) || !course.groups.some(group => group.opensAt);
  openForm('filling', a?.title ?? 'Fill in a gradebook', async submitter => {
    const [exported] = input('roster').files ?? [];
    const options = new URLSearchParams(['column', 'scale'].map(id => [id, input(id).value]));
    if (input('zeros').checked) options.set('zeros', '');
    if (submitter === byID('by-week')) options.set('by', 'week');
    const filled = await call(`teacher/${a ? `assignments/${a.id}/` : ''}gradebook?${options}`, exported);
    const bytes = Uint8Array.from(atob(filled.file), c => c.charCodeAt(0));
    save(new Blob([bytes]), exported.name.replace(/(\.\w+)?$/, '-graded$1'));
    report(filled.report);
  });
}

byID('fill').onclick = () => fillGradebook();
