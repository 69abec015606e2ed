// The badge for a submission. One that may not have arrived stays marked, even after a reload, until the hub has a
// newer one or the student submits again. The page never repeats it, because the work may have changed meanwhile.
import { describeTime } from './checks.js';
import { byID, show } from './common.js';
import { keep, recall } from './tab-storage.js';

export class Submission {
  #assignment = 0;
  #received = 0; // when the hub got the last one
  #sending = 0;

  /**
   * @param {number} assignment
   * @param {number} received
   */
  show(assignment, received) {
    this.#assignment = assignment;
    this.#received = received;
    const key = `unsent ${assignment}`, before = recall(key);
    if (typeof before === 'number' && received > before) keep(key, undefined);
    const isUnsent = recall(key) !== undefined;
    let text = received ? `Submitted ${describeTime(received)}` : '', tint = 'done';
    if (isUnsent) [text, tint] = this.#sending ? ['Sending…', 'working'] : ['Not sent. Submit again', 'stuck'];
    show(byID('submitted'), text);
    byID('submitted').className = `badge ${tint}`;
  }

  /** @param {() => Promise<unknown>} request */
  async send(request) {
    const key = `unsent ${this.#assignment}`;
    keep(key, this.#received);
    this.#sending++;
    this.show(this.#assignment, this.#received);
    try {
      await request();
      keep(key, undefined);
    } finally {
      this.#sending--;
      this.show(this.#assignment, this.#received);
    }
  }
}
