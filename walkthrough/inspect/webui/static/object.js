// The tabs of the side panel: an object's YAML, history and logs.
/* exported tabBar, yamlTab, historyTab, logsTab */
'use strict';

/**
 * @typedef {{ id: number, revision: number, did: string, by: string, lane: string }} Change
 * @typedef {{ yaml: string, history: Change[], more: boolean, compacted?: boolean }} StoredObject
 * @typedef {{ container: string, previous: boolean, text: string, error: string }} ContainerLog
 */

/**
 * @param {string} selected
 * @param {boolean} withLogs
 */
function tabBar(selected, withLogs) {
  const tabs = ['Cause', 'YAML', 'History', ...withLogs ? ['Logs'] : []].map(label => {
    const name = label.toLowerCase();
    return `<button data-tab="${name}" aria-pressed="${name === selected}">${label}</button>`;
  });
  return `<p class="tabs">${tabs.join('')}</p>`;
}

/**
 * A line that wraps continues to the right of its key, so that the indentation still shows the structure.
 * @param {StoredObject} object
 */
function yamlTab({ yaml }) {
  const lines = yaml.split(/(?<=\n)/).map(line =>
    `<span style="--indent:${line.search(/[^ -]|$/) + 2}ch">${esc(line)}</span>`);
  return `<pre class="yaml">${lines.join('')}</pre><button class="copy" data-copy="${esc(yaml)}">Copy YAML</button>`;
}

/**
 * @param {StoredObject} object
 * @param {number} selected The id of the row that the panel shows, or 0 if the object does not exist yet.
 */
function historyTab({ history, more, compacted }, selected) {
  const items = history.map(({ id, revision, did, by, lane }) => `<li style="--c:${hue(lane)}">`
    + `<button data-key="${id}" data-row="${id}" data-tab="cause" aria-current="${id === selected}">`
    + `<span class="soft">${revision}</span> ${did} by ${esc(by)}`
    + `${id > selected ? ' <span class="soft">(later)</span>' : ''}</button></li>`);
  const older = more ? 'Run kuberow history for older changes.' : compacted && 'Older changes have been compacted.';
  return `<ol>${items.join('')}</ol>${older ? `<p class="soft">${older}</p>` : ''}`;
}

/** @param {ContainerLog[]} logs */
function logsTab(logs) {
  const sections = logs.map(({ container, previous, text, error }) =>
    `<h2>${esc(container)}${previous ? ', before its last restart' : ''}</h2>`
    + (text ? `<pre>${esc(text)}</pre>` : `<p>${esc(error || 'The log is empty.')}</p>`));
  return '<p class="soft">The latest lines. Select Logs again to refresh.</p>'
    + (sections.join('') || '<p>No container has started.</p>');
}
