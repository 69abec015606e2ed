// The Cause tab's chains: what a write changed, what caused it, and what delayed a deletion.
/* exported causeLists */
'use strict';

/**
 * @typedef {Change & { object: string, what?: string, requested?: string, reason?: string,
 *   inferredCause?: boolean }} Cause
 * @typedef {{ heading: string, chain: Cause[] }} DeletionStage
 */

/** @param {Cause[]} chain A write, followed by its causes. */
function chainList(chain) {
  const items = chain.map(({ id, did, by, lane, object, what, requested, reason }, i) => {
    const marks = what === 'terminating';
    const action = i ? `because ${esc(by)} ${marks ? 'requested the deletion of' : did} <b>${esc(object)}</b>`
      : `${marks ? 'marked as terminating' : did} by <b>${esc(by)}</b>`;
    const text = action + (what && !marks ? `: ${esc(what)}` : '') + (requested ? `, as ${esc(requested)}` : '')
      + (reason ? ` (${esc(reason)})` : '') + (chain[i - 1]?.inferredCause ? ' (inferred)' : '');
    return `<li style="--c:${hue(lane)}">${id ? `<button data-row="${id}">${text}</button>` : text}</li>`;
  });
  return items.length ? `<ol>${items.join('')}</ol>` : '';
}

/**
 * @param {Cause & { causes: Cause[], inferred?: number[], truncated?: boolean, creation?: Cause[],
 *   deletion?: DeletionStage[] }} row
 */
function causeLists({ causes, inferred, truncated, creation, deletion = [], ...row }) {
  const stages = [...creation ? [{ heading: 'Why it exists:', chain: creation }] : [], ...deletion]
    .map(({ heading, chain }) => `<h2>${esc(heading)}</h2>${chainList(chain)}`).join('');
  if (deletion.some(({ chain }) => chain[0]?.id === row.id)) return stages;
  return chainList([{ ...row, id: 0, inferredCause: inferred?.includes(0) }, ...causes])
    + (truncated ? '<p class="soft">The write that caused this has been compacted.</p>' : '') + stages;
}
