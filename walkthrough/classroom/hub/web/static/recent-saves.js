// A container that is lost returns to the hub's last save. The page may then have the only copy of a file that the
// student has saved and closed since.

/** @import { WorkingFile } from './working-file.js' */

export class RecentSaves {
  /** @type {Map<string, { file: WorkingFile, text: string, recoveries: number }>} */
  #saves = new Map();

  /**
   * @param {WorkingFile} file
   * @param {number} recoveries How often the assignment's work has been restored so far.
   */
  remember(file, recoveries) {
    this.#saves.set(`${file.assignment} ${file.name}`, { file, text: file.known, recoveries });
  }

  /**
   * Stores each text that a recovery has undone beside its file, and returns the names of those copies.
   * @param {number} assignment
   * @param {number} recoveries
   * @param {string} open The file whose text the editor itself still has.
   */
  async rescue(assignment, recoveries, open) {
    const older = [...this.#saves].filter(([, s]) => s.file.assignment === assignment && s.recoveries < recoveries);
    const copies = [];
    for (const [, { file, text }] of older) {
      if (file.name !== open && await file.read() !== text) copies.push(await file.backUp(text));
    }
    for (const [key] of older) this.#saves.delete(key); // only now, because a failed attempt is repeated
    return copies;
  }
}
