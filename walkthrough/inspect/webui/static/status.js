// Whether the page follows a running cluster, and the banner that says why it does not.
/* exported drawStatus, Watchdog */
'use strict';

/**
 * @typedef {object} PageStatus
 * @property {boolean} connected Whether the feed is open.
 * @property {boolean} silent Whether the open feed has missed its heartbeats.
 * @property {string} refusal Why kuberow rejects this browser, if it does.
 * @property {'running' | 'stopped' | 'unresponsive' | 'unknown'} [server] Absent for a snapshot, a submission or a saved page.
 * @property {boolean} imported
 * @property {boolean} othersRun Whether another member of the cluster is running.
 * @property {boolean} resumes Whether kuberow ui serves the page, which then follows the cluster's next server.
 */

/** Notices a feed that has gone silent. A suspended process keeps its connections open. */
class Watchdog {
  /** Milliseconds; three heartbeats of feed.go. */
  patience = 15_000;
  silent = false;
  #timer = 0;
  #changed;

  /** @param {() => void} changed */
  constructor(changed) {
    this.#changed = changed;
  }

  /** Call this for each sign of life. */
  reset() {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#set(true), this.patience);
    this.#set(false);
  }

  /** @param {boolean} silent */
  #set(silent) {
    if (silent === this.silent) return;
    this.silent = silent;
    this.#changed();
  }
}

const SUSPENDED = 'It may be overloaded, or suspended by Ctrl-Z. This page resumes when it does.';

/** @param {PageStatus} status */
function statusWarning({ connected, silent, refusal, server, imported, othersRun, resumes }) {
  if (refusal) return ['This page is no longer updated.', refusal];
  const suspect = resumes ? 'kuberow ui may have stopped, which does not stop the cluster.'
    : 'The cluster may have stopped or crashed.';
  if (!connected) return ['Disconnected.', `${suspect} This page keeps trying.`];
  if (silent) return [`${resumes ? 'kuberow ui' : 'The server'} is not responding.`, SUSPENDED];
  if (imported) return []; // it needs no server
  if (server === 'unresponsive') return ['The server is not responding.', SUSPENDED];
  if (server === 'unknown') return ['Cannot tell whether the cluster is running.', 'This page may be out of date.'];
  if (server !== 'stopped') return [];
  const last = `This page shows its history until then${resumes ? ', and resumes when it starts again' : ''}.`;
  if (othersRun) return ['The member that this page reads has stopped or crashed.', last];
  return ['The cluster is not running.', `It has stopped or crashed. ${last}`];
}

/** @param {PageStatus} status */
function drawStatus(status) {
  const [warning, advice] = statusWarning(status);
  write(element('#stopped', HTMLElement), warning ? `<b>${esc(warning)}</b> ${esc(advice)}` : '');
  document.documentElement.classList.toggle('stale', Boolean(warning));
  const live = status.server === 'running' && !status.imported && !warning;
  write(element('#live', HTMLElement), live ? 'Live' : 'Latest');
}

// The lanes' headings stick below the banners, whose height depends on their text.
new ResizeObserver(([{ target }]) => {
  document.documentElement.style.setProperty('--banners', `${target.clientHeight}px`);
}).observe(element('#banners', HTMLElement));
