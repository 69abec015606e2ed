// The form that previews and loads a schedule.
import { byID, call, guarded, make, save, sentence, show } from './common.js';
import { formatTime, plural } from './record-common.js';
import { input, offerZones, openForm, report, zoneOf } from './teacher-common.js';

/**
 * @import { Scheduled } from './record-common.js'
 * @typedef {{ week: string, effect: string, before: Scheduled | null, after: Scheduled }} Change
 */

const dialog = byID('loading');
const sources = byID('schedule-source', HTMLSelectElement);
const zones = byID('schedule-zone', HTMLSelectElement);
const editor = byID('schedule-text', HTMLTextAreaElement);

/** @type {Blob | undefined} A chosen file, until the hub has decoded it. */
let undecoded;
let reading = Promise.resolve(); // the chosen source, into the editor
let edits = 0; // the response to a preview is dropped if this has changed since its request
let timer = 0;

const TYPING_PAUSE = 400; // in milliseconds

/** @type {(preview: boolean) => Promise<{ changes: Change[], text: string, remarks: string[] | null }>} */
function load(preview) {
  const query = new URLSearchParams({ start: input('schedule-start').value, timeZone: zones.value });
  if (preview) query.set('preview', '');
  return call(`teacher/schedule?${query}`, undecoded ?? new Blob([editor.value]));
}

/** @param {Scheduled} a */
const describeDates = a => [
  a.opensAt ? `opens ${formatTime(a.opensAt, a.timeZone)}` : 'open',
  a.dueAt ? `due ${formatTime(a.dueAt, a.timeZone)}` : 'no due date',
  a.minutes && `an exam of ${plural(a.minutes, 'minute')}`,
].filter(Boolean).join('; ');

/** @param {Change} change */
function describe(change) {
  const { effect, before, after } = change;
  const moved = before && describeDates(before) !== describeDates(after);
  const earlier = moved ? `\nBefore: ${describeDates(before)}.` : '';
  return `${sentence(effect)} ${sentence(describeDates(after))}${earlier}`;
}

/**
 * Describes the assignments of a week together if they change alike.
 * @param {Change[]} all
 */
function groupChanges(all) {
  /** @type {Map<string, Change[]>} */
  const alike = new Map();
  for (const change of all.filter(({ effect }) => effect)) {
    const key = change.week + describe(change);
    alike.set(key, [...alike.get(key) ?? [], change]);
  }
  return [...alike.values()].map(some =>
    ({ week: some[0].week, names: some.map(change => change.after.name).join(', '), text: describe(some[0]) }));
}

/** @param {Change[]} all */
function showChanges(all) {
  const concerned = all.filter(change => change.effect).length;
  const total = plural(all.length, 'assignment');
  show(byID('schedule-summary'), all.some(change => change.before)
    ? `This concerns ${concerned} of ${total}. Work, scores and extensions are kept.` : `This adds ${total}.`);
  show(byID('changes'), ...groupChanges(all).map(({ week, names, text }) =>
    make('li', {}, make('b', {}, week), ` (${names})`, make('div', { className: 'soft small' }, text))));
}

/** This never makes the dialog busy, because a busy dialog ignores a click on Load. */
async function preview() {
  const edit = cancelPreview();
  try {
    await reading;
    const isComplete = Boolean(undecoded || editor.value) && input('schedule-start').validity.valid;
    const result = isComplete ? await load(true) : undefined;
    if (edit !== edits) return;
    clearPreview();
    if (!result) return;
    if (undecoded) editor.value = result.text;
    undecoded = undefined;
    showChanges(result.changes);
    byID('changes').prepend(...(result.remarks ?? []).map(remark => make('li', {}, sentence(remark))));
  } catch (error) {
    if (edit === edits) clearPreview(sentence(error));
  }
}

/** Marks the preview as outdated, drops any that is on its way, and returns the number of the new edit. */
function cancelPreview() {
  clearTimeout(timer);
  byID('changes').ariaBusy = 'true';
  return ++edits;
}

function clearPreview(error = '') {
  byID('changes').ariaBusy = null;
  show(byID('changes'));
  show(byID('schedule-summary'));
  show(byID('schedule-error'), error);
  if (error) byID('schedule-error').scrollIntoView({ block: 'nearest' });
}

async function readSource() {
  byID('schedule-picker').hidden = sources.value !== 'file';
  undecoded = undefined;
  if (sources.value !== 'file') {
    editor.value = (await call(`teacher/schedule?name=${sources.value}`)).text;
    return;
  }
  undecoded = input('schedule-file').files?.[0];
  editor.value = await undecoded?.text() ?? '';
}

dialog.addEventListener('change', ({ target }) => {
  if (target === sources || target === input('schedule-file')) reading = readSource();
  if (target !== editor) preview();
}, { capture: true });

editor.oninput = () => {
  undecoded = undefined;
  reading = Promise.resolve();
  cancelPreview();
  timer = setTimeout(preview, TYPING_PAUSE);
};

byID('schedule-save').onclick = () => save(new Blob([editor.value]), 'course.yaml');

byID('load').onclick = guarded(async () => {
  /** @type {{ text: string, start: string, timeZone: string }} */
  const current = await call('teacher/schedule');
  byID('schedule-current').hidden = !current.text;
  sources.value = current.text ? 'current' : 'semester';
  input('schedule-file').value = '';
  input('schedule-start').value = current.start;
  offerZones(zones, zoneOf(current));
  reading = readSource();
  await reading;
  clearPreview();
  openForm('loading', 'Load a schedule', async () => {
    const previewed = !byID('changes').ariaBusy && byID('schedule-summary').hasChildNodes();
    cancelPreview();
    const { changes, remarks } = await reading.then(() => load(false)).finally(clearPreview);
    // A click right after an edit comes before its preview, so the report says what the preview would have.
    const lines = groupChanges(changes).map(({ week, names, text }) => `${week} (${names}): ${text}`);
    report(['The schedule is loaded.', ...previewed ? [] : [...(remarks ?? []).map(sentence), ...lines]].join('\n'));
  });
  await preview();
});
