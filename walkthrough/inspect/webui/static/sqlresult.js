// Draws the result of a query. A button with data-sql runs that query in the SQL box.
/* exported resultHTML */
'use strict';

/**
 * @param {string} query
 * @param {string} label
 */
const queryButton = (query, label) => `<button class="code" data-sql="${esc(query)}">${esc(label)}</button>`;

/** @param {string[][]} rows The rows of start_here. */
function stepsHTML(rows) {
  const steps = rows.map(([step, name, purpose, query]) =>
    `<li value="${esc(step)}"><b>${esc(name)}</b>: ${esc(purpose)}${queryButton(query, query)}</li>`);
  return `<p>Select a query to run it.</p><ol>${steps.join('')}</ol>`;
}

/** @param {string[][]} rows The rows of .tables. Only the first group is open. */
function groupsHTML(rows) {
  const groups = [...new Set(rows.map(row => row[2]))];
  return groups.map((group, position) => {
    const items = rows.filter(row => row[2] === group).map(([name, description]) =>
      `<dt>${queryButton(`.describe ${name}`, name)}</dt><dd>${esc(description)}</dd>`);
    return `<details${position ? '' : ' open'}><summary>${esc(group)} (${items.length})</summary>`
      + `<dl>${items.join('')}</dl></details>`;
  }).join('');
}

/**
 * @param {string} query
 * @param {string[]} columns
 * @param {string[][]} rows
 */
function resultHTML(query, columns, rows) {
  if (query.trim().startsWith('.tables')) return groupsHTML(rows);
  if (columns.join() === 'step,name,purpose,query') return stepsHTML(rows);
  /** @type {(tag: string, cells: string[]) => string} */
  const line = (tag, cells) => `<tr>${cells.map(cell => `<${tag}>${esc(cell)}</${tag}>`).join('')}</tr>`;
  return `<table class="code">${line('th', columns)}${rows.map(row => line('td', row)).join('')}</table>`;
}
