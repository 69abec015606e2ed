// Requests to the server.
/* exported request, Latest */
'use strict';

class RequestError extends Error {
  /**
   * @param {string} message
   * @param {number} status 0 if no response arrived.
   */
  constructor(message, status) {
    super(message);
    this.status = status;
  }
}

/**
 * Like fetch, but it rejects an error status too, and its messages are for the user.
 * @param {string} path
 * @param {RequestInit} [options]
 */
async function request(path, options) {
  const response = await fetch(path, options).catch(() => {
    throw new RequestError('cannot reach kuberow. Is it still running?', 0);
  });
  if (response.ok) return response;
  throw new RequestError((await response.text()).trim().replace(/^kuberow: /, ''), response.status);
}

/**
 * Holds what one pane shows. It loads one key at a time, so a dragged timeline or a busy cluster builds no queue.
 * @template T
 */
class Latest {
  /** What the value or the error belongs to. */
  key = '';
  /** @type {T | null} */
  value = null;
  /** @type {unknown} */
  error = null;
  #loading = false;
  #expired = false;
  #load;
  #loaded;

  /**
   * @param {(key: string) => Promise<T>} load
   * @param {() => void} loaded Must call follow again, because the view may have changed meanwhile.
   */
  constructor(load, loaded) {
    this.#load = load;
    this.#loaded = loaded;
  }

  /** @param {string} key */
  async follow(key) {
    if (this.#loading || key === this.key && !this.#expired) return;
    this.#loading = true;
    this.#expired = false;
    try {
      this.value = await this.#load(key);
      this.error = null;
    } catch (error) {
      this.value = null;
      this.error = error;
    }
    this.key = key;
    this.#loading = false;
    this.#loaded();
  }

  /** Makes follow load even an unchanged key. */
  expire() {
    this.#expired = true;
  }
}
