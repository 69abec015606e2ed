// A file of one assignment's working directory, as far as this page knows it. runner/files.go is the other side.
import { send } from './common.js';

const TIMEOUT = 15_000;
const REFUSED = 409;

/**
 * Returns the path of a request that the hub refuses if another assignment is open by then.
 * @param {number} assignment
 * @param {string} route
 * @param {Record<string, string>} parameters
 */
export const pathIn = (assignment, route, parameters = {}) =>
  `${route}?${new URLSearchParams({ assignment: String(assignment), ...parameters })}`;

/**
 * Like call, but gives up on a stalled connection. The request may arrive all the same.
 * @param {string} path
 * @param {unknown} [body]
 */
export async function callBriefly(path, body) {
  const signal = AbortSignal.timeout(TIMEOUT);
  try {
    return JSON.parse(await (await send(path, body, signal)).text() || 'null');
  } catch (error) {
    throw signal.aborted ? new Error('the class did not respond in time') : error;
  }
}

/**
 * @param {number} assignment
 * @returns {Promise<string[]>}
 */
export const listFiles = assignment => callBriefly(pathIn(assignment, 'files'));

export class WorkingFile {
  /** The version that the next save replaces. */
  known = '';
  /** @type {Set<string>} The texts of saves that were not confirmed. Each may have arrived, or may still arrive. */
  #unconfirmed = new Set();

  /**
   * @param {number} assignment
   * @param {string} name
   */
  constructor(assignment, name) {
    this.assignment = assignment;
    this.name = name;
  }

  /** @returns {Promise<string | undefined>} The text, or nothing if there is no such file. */
  async read() {
    try {
      return await callBriefly(pathIn(this.assignment, 'file', { name: this.name }));
    } catch (error) {
      const refused = error instanceof Error && error.cause === REFUSED;
      if (refused && !(await listFiles(this.assignment)).includes(this.name)) return undefined;
      throw error;
    }
  }

  /**
   * Reports whether this page has loaded or sent a text, so that nobody else's work is lost by replacing it.
   * @param {string} text
   */
  isOwn(text) {
    return text === this.known || this.#unconfirmed.has(text);
  }

  /**
   * Fails if the file has another text than the known one, or than this.
   * @param {string} text
   */
  async write(text) {
    this.#unconfirmed.add(text);
    await callBriefly(pathIn(this.assignment, 'file'), { name: this.name, text, before: this.known });
    this.#unconfirmed.delete(text);
    this.known = text;
  }

  /**
   * Fails if the file exists with another text.
   * @param {string} text
   */
  create(text) {
    return callBriefly(pathIn(this.assignment, 'file'), { name: this.name, text });
  }

  /**
   * Stores a text beside this file, and returns the name that it got.
   * @param {string} text
   */
  async backUp(text) {
    for (let n = 1; ; n++) {
      const copy = new WorkingFile(this.assignment, `${this.name}.${n}.bak`);
      const existing = await copy.read();
      if (existing === undefined) await copy.create(text);
      if (existing === undefined || existing === text) return copy.name;
    }
  }
}
