// An imported cluster has no commands to show, so its page opens on what is failing.
/* exported drawImport */
'use strict';

/**
 * Writes the headline.
 * @param {{ at: number, failing: FailingKind[] }} state
 */
function drawImport({ at, failing }) {
  const total = failing.reduce((sum, { count }) => sum + count, 0);
  const title = total ? `${num(total)} ${total === 1 ? 'object is' : 'objects are'} failing.` : 'No failures found.';
  const date = new Date(at * 1000).toISOString().slice(0, 16).replace('T', ' ');
  write(element('#title', HTMLElement), title);
  element('#sentence', HTMLElement).textContent = `A read-only import, as of ${date} UTC. `
    + (total ? 'Select a row for its details.' : 'Nodes, pods, Deployments, Jobs and claims were checked.');
  document.title = `kuberow: ${title}`;
}
