// Who is in the class, and their links.
import { byID, call, download, guarded, make, save, send } from './common.js';
import { attempt, button, byName, course, input, newest, openForm, report, showRows } from './teacher-common.js';

/** @import { Cell, Member, Staff } from './teacher-common.js' */

const FIELDS = /** @type {const} */ (['name', 'email', 'login', 'number']);

/** @type {(title: string, path: string, person?: Member) => void} */
function editPerson(title, path, person) {
  for (const field of FIELDS) input(`person-${field}`).value = person?.[field] ?? '';
  byID('student-fields').hidden = path === 'teacher/assistants';
  openForm('editing', title,
    () => call(path, Object.fromEntries(FIELDS.map(field => [field, input(`person-${field}`).value]))));
}

/** @type {(title: string, path: string, link?: string) => Promise<void>} */
async function showLink(title, path, link) {
  input('link').value = link ?? await call(`${path}/link`);
  byID('rekey').onclick = () => attempt(byID('linking'), async () => {
    if (!confirm('Replace this link? The old one stops working, and its browsers are signed out.')) return;
    input('link').value = await call(`${path}/key`, {});
    input('link').select();
  });
  openForm('linking', title, () => {});
  input('link').select();
}

/** @type {(m: Member) => Cell[]} */
function memberCells(m) {
  const path = `teacher/students/${m.id}`;
  const now = () => newest(course.roster, m);
  const remove = () => confirm(`Remove ${now().name}? Their work is kept, and you can restore them.`) &&
    call(`${path}/remove`, {});
  const purge = () => confirm(`Delete ${now().name} with all work and scores? This cannot be undone.`) &&
    call(`${path}/delete`, {});
  const actions = m.removed ? [button('Restore', () => call(`${path}/restore`, {})), button('Delete', purge)] : [
    button('Edit…', () => editPerson('Edit a student', `${path}/edit`, now())),
    button('Link', () => showLink(`The link of ${now().name}`, path)),
    button('Remove', remove),
  ];
  const badge = m.removed ? make('span', { className: 'badge away' }, 'Removed') : '';
  return [[make('b', {}, m.name), ' ', badge], [m.email], [m.login], [m.number], actions];
}

/** @type {(s: Staff) => Cell[]} */
function assistantCells(s) {
  const path = `teacher/assistants/${s.id}`;
  return [[make('b', {}, s.name)], [s.login], [
    button('Link', () => showLink(`The link of ${s.name}`, path)),
    button('Remove', () => confirm(`Remove the assistant ${s.name}?`) && call(`${path}/remove`, {})),
  ]];
}

export function showRoster() {
  const members = course.roster.toSorted((a, b) => Number(a.removed) - Number(b.removed) || byName(a, b));
  showRows(byID('members'), members.map(m => [m.id, memberCells(m)]));
  showRows(byID('assistants'), course.assistants.map(s => [s.id, assistantCells(s)]));
}

byID('add-student').onclick = () => editPerson('Add a student', 'teacher/students');
byID('add-assistant').onclick = () => editPerson('Add an assistant', 'teacher/assistants');
byID('links').onclick = guarded(() => download('teacher/links.csv', 'links.csv'));
byID('backup').onclick = guarded(async () => {
  const backup = await (await send('teacher/backup')).blob();
  if (await backup.slice(0, 15).text() !== 'SQLite format 3') {
    throw new Error('no backup was saved, because the response is not a database; reload the page, and try again');
  }
  save(backup, 'class-backup.db');
});
byID('new-code').onclick = guarded(async () => confirm('Replace the class code? Personal links keep working.') &&
  report(`The class code is now ${await call('teacher/code', {})}.`));
byID('new-key').onclick = guarded(async () =>
  confirm('Replace your link? The old one stops working, and your other browsers are signed out.') &&
  showLink('Your new link', 'teacher', await call('teacher/key', {})));
