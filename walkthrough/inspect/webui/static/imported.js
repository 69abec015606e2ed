// An imported cluster has no commands to show, so its page opens on what is failing.
/* exported drawImport, drawNotices */
'use strict';

/**
 * Writes the headline.
 * @param {{ at: number, failing: FailingKind[], unchecked?: string[], diagnosed: number }} state
 */
function drawImport({ at, failing, unchecked, diagnosed }) {
  const total = failing.reduce((sum, { count }) => sum + count, 0);
  const none = diagnosed ? 'No failures found.' : 'No status reports an error.';
  const title = total ? `${num(total)} ${total === 1 ? 'object is' : 'objects are'} failing.` : none;
  const date = new Date(at * 1000).toISOString().slice(0, 16).replace('T', ' ');
  write(element('#title', HTMLElement), title);
  const lack = unchecked ? ` It may lack ${unchecked.join(', ')}, so failures there may not show.` : '';
  element('#sentence', HTMLElement).textContent = `A read-only import, as of ${date} UTC.${lack}`
    + (total ? ' Select a row for its details.' : '');
  document.title = `kuberow: ${title}`;
}

/**
 * Says above the table what the import does not know about it.
 * @param {string[]} [notices]
 */
function drawNotices(notices = []) {
  const line = element('#notices', HTMLElement);
  const text = notices.map(notice => `${sentence(notice)}.`).join(' ');
  line.hidden = !text;
  if (line.textContent !== text) line.textContent = text;
}
