// Has the server diagnose the selected revision. Its later responses then show the objects with findings in red.
/* exported Findings */
'use strict';

/** Milliseconds for which the timeline must rest, because diagnosing the past copies the database. */
const TIMELINE_REST = 300;

/** Milliseconds between requests on Live. The server decides whether another diagnosis is due. */
const LIVE_POLL = 1000;

class Findings {
  /** Why the selected revision could not be diagnosed. */
  error = '';
  /** @type {number | null} */
  #at = null;
  /** @type {AbortController | null} */
  #pending = null;
  #nextPoll = 0;
  #finished;

  /** @param {(revision: number) => void} finished Gets the diagnosed revision, or 0 after an error. */
  constructor(finished) {
    this.#finished = finished;
  }

  /**
   * @param {number | null} at Null for Live.
   * @param {boolean} isNeeded Whether the page shows that revision without its findings.
   */
  follow(at, isNeeded) {
    if (at !== this.#at) this.reset();
    this.#at = at;
    const hasFailed = at !== null && this.error !== '';
    if (!isNeeded || hasFailed || this.#pending) return;
    const { signal } = this.#pending = new AbortController();
    setTimeout(() => this.#load(signal), at === null ? this.#nextPoll - performance.now() : TIMELINE_REST);
  }

  reset() {
    this.#pending?.abort();
    this.#pending = null;
    this.error = '';
  }

  /** @param {AbortSignal} signal */
  async #load(signal) {
    /** @type {{ revision: number, error?: string }} */
    const { revision, error = '' } = await request(this.#at ? `findings?at=${this.#at}` : 'findings', { signal })
      .then(response => response.json())
      .catch(failure => ({ revision: 0, error: failure.message }));
    if (signal.aborted) return;
    this.#pending = null;
    this.#nextPoll = performance.now() + LIVE_POLL;
    this.error = error;
    this.#finished(revision);
  }
}
