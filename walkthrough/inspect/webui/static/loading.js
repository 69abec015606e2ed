// Tells the user when the page is waiting for the server.
/* exported whileLoading */
'use strict';

/** Milliseconds before a request counts as slow. A live page sends quick ones all the time. */
const SLOW_REQUEST = 300;

/** @type {Set<Promise<unknown>>} */
const slowRequests = new Set();

/**
 * Shows a notice for as long as any request is slow.
 * @template T
 * @param {Promise<T>} request
 */
async function whileLoading(request) {
  const update = () => write(element('#loading', HTMLElement), slowRequests.size ? 'Loading…' : '');
  const timer = setTimeout(() => {
    slowRequests.add(request);
    update();
  }, SLOW_REQUEST);
  try {
    return await request;
  } finally {
    clearTimeout(timer);
    slowRequests.delete(request);
    update();
  }
}
