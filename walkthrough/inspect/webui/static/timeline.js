// The time and the Raft log of each revision in a saved page.
/* exported momentAt */
'use strict';

/**
 * @typedef {[revision: number, time: number, index: number, term: number, lane: number]} SavedRequest
 * @typedef {{ requests: SavedRequest[], lanes: string[], shown: number }} Timeline See timeline.go.
 */

/**
 * Returns the fields of /state that change with every revision.
 * @param {Timeline} timeline
 * @param {number} revision
 */
function momentAt({ requests, lanes, shown }, revision) {
  const last = Math.max(0, requests.findLastIndex(([written]) => written <= revision));
  const [, at, index, term] = requests[last];
  const first = Math.max(1, index - shown + 1);
  /** @type {string[]} */
  const writers = Array(index - first + 1).fill('');
  for (const [, , entry, , lane] of requests.slice(Math.max(0, last - shown), last + 1)) {
    if (entry >= first) writers[entry - first] = lanes[lane];
  }
  return { revision, at, log: { index, term, lanes: writers } };
}
