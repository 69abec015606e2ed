// Whether the page follows a running cluster, and the banner that says why it does not.
/* exported drawStatus */
'use strict';

/**
 * @typedef {object} PageStatus
 * @property {boolean} connected Whether the feed is open.
 * @property {string} refusal Why kuberow rejects this browser, if it does.
 * @property {'running' | 'stopped' | 'unknown'} [server] Absent for a snapshot, a submission or a saved page.
 * @property {boolean} imported
 * @property {boolean} othersRun Whether another member of the cluster is running.
 * @property {boolean} resumes Whether the page follows the cluster's next server.
 */

/** @param {PageStatus} status */
function statusWarning({ connected, refusal, server, imported, othersRun, resumes }) {
  if (refusal) return ['This page is no longer updated.', refusal];
  if (!connected) return ['Disconnected.', 'The cluster may have stopped or crashed. This page keeps trying.'];
  if (imported) return []; // it needs no server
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
