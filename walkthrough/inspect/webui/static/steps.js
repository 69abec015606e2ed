// Keeps the view in the URL, with an entry in the browser's history for each step that the user takes.
/* exported Steps */
'use strict';

class Steps {
  #hash = '';
  /** @type {unknown} */
  #gesture;

  /**
   * Notes the view that a link, Back or Forward has led to.
   * @param {string} hash
   */
  arrive(hash) {
    this.#hash = hash;
    this.#gesture = undefined;
  }

  /**
   * @param {string} hash
   * @param {unknown} [gesture] Consecutive changes with the same gesture, such as one drag, are one step.
   */
  take(hash, gesture) {
    if (hash === this.#hash) return;
    if (gesture !== undefined && gesture === this.#gesture) return this.amend(hash);
    history.pushState(null, '', `#${hash}`);
    this.#hash = hash;
    this.#gesture = gesture;
  }

  /**
   * Records a change that the page made by itself. If it were a step, the page would repeat it after Back.
   * @param {string} hash
   */
  amend(hash) {
    if (hash !== this.#hash) history.replaceState(null, '', `#${hash}`);
    this.#hash = hash;
  }
}
