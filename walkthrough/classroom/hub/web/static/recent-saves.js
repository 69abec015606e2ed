// A container that is lost returns to the hub's last save. The tab may then have the only copy of a file that the
// student has saved since.
import { keep, recall } from './tab-storage.js';
import { WorkingFile } from './working-file.js';

/**
 * @typedef {{ assignment: number, restarts: number, recoveries: number }} Attempt
 *   It has how often the student has started over, and how often the work was restored.
 * @typedef {Attempt & { name: string, text: string }} Save
 */

const all = () => /** @type {Save[]} */ (recall('saves') ?? []);

/** @param {(save: Save) => boolean} matches */
const drop = matches => keep('saves', all().filter(save => !matches(save)));

/**
 * @param {number} assignment
 * @param {string} [name] Without one, it forgets all files.
 */
export const forgetSaves = (assignment, name) =>
  drop(save => save.assignment === assignment && (name === undefined || save.name === name));

/** @type {(file: WorkingFile, attempt: Attempt) => void} */
export function rememberSave(file, attempt) {
  forgetSaves(file.assignment, file.name);
  keep('saves', [...all(), { ...attempt, assignment: file.assignment, name: file.name, text: file.known }]);
}

/**
 * Stores each text that a recovery has undone beside its file, and returns the names of those copies.
 * @param {Attempt} attempt
 * @param {string} held A file whose text the editor still shows. Its copy stays until the student has decided.
 */
export async function rescueSaves({ assignment, restarts, recoveries }, held) {
  const older = all().filter(s => s.assignment === assignment && s.recoveries < recoveries && s.name !== held);
  const copies = [];
  for (const save of older) {
    const file = new WorkingFile(assignment, save.name);
    if (save.restarts === restarts && await file.read() !== save.text) copies.push(await file.backUp(save.text));
  }
  if (older.length) drop(save => older.includes(save)); // only now, because a failed attempt is repeated
  return copies;
}
