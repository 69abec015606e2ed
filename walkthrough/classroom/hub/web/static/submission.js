// The badge for a submission. One that may not have arrived stays marked, even after a reload, until the hub has a
// newer one or the student submits again. The page never repeats it, because the work may have changed meanwhile.
import { describeTime } from './checks.js';
import { byID, show } from './common.js';
import { keep, recall } from './tab-storage.js';

/**
 * Returns the checksums of earlier submissions. One of them may arrive after a failure, and must not hide it.
 * @param {number} assignment
 */
const earlier = assignment => /** @type {unknown[]} */ (recall(`sent ${assignment}`) ?? []);

/** @type {(assignment: number, checksum: unknown) => void} */
const remember = (assignment, checksum) => keep(`sent ${assignment}`, [...new Set([...earlier(assignment), checksum])]);

export class Submission {
  #assignment = 0;
  #received = 0; // when the hub got the last one
  #checksum = ''; // of the last one that the container announced; the hub fetches it a moment later
  #unconfirmed = false; // the hub lacks that one
  #outdated = false; // a newer one was sent, which the page has yet to hear of
  #sending = 0;
  /** @type {Set<unknown>} */
  #seen = new Set();

  /**
   * @param {number} assignment
   * @param {number} received
   * @param {string} checksum
   * @param {boolean} unconfirmed
   */
  show(assignment, received, checksum, unconfirmed = this.#unconfirmed) {
    this.#outdated &&= assignment === this.#assignment && checksum === this.#checksum;
    this.#unconfirmed = unconfirmed;
    this.#assignment = assignment;
    this.#received = received;
    this.#checksum = checksum;
    this.#seen.add(checksum);
    const key = `unsent ${assignment}`, before = recall(key);
    const isNewer = checksum && !earlier(assignment).includes(checksum);
    if (typeof before === 'number' && received > before && isNewer) keep(key, undefined);
    const isUnsent = recall(key) !== undefined;
    let text = received ? `Submitted ${describeTime(received)}` : '', tint = 'done';
    if (unconfirmed || this.#outdated) [text, tint] = ['Sending…', 'working'];
    if (isUnsent) [text, tint] = this.#sending ? ['Sending…', 'working'] : ['Not sent. Submit again', 'stuck'];
    show(byID('submitted'), text);
    byID('submitted').className = `badge ${tint}`;
  }

  /** @param {() => Promise<unknown>} request Resolves to the submission's checksum. */
  async send(request) {
    const assignment = this.#assignment, key = `unsent ${assignment}`;
    remember(assignment, this.#checksum);
    keep(key, this.#received);
    this.#sending++;
    this.show(assignment, this.#received, this.#checksum);
    try {
      const checksum = await request();
      remember(assignment, checksum);
      this.#outdated = Boolean(checksum) && assignment === this.#assignment && !this.#seen.has(checksum);
      keep(key, undefined);
    } finally {
      this.#sending--;
      this.show(this.#assignment, this.#received, this.#checksum);
    }
  }
}
