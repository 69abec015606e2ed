// Makes the results of queries easy to explore, in the book and in the web UI's SQL box. Each row takes one line, and a
// long cell is a button that opens its whole value. Values are only ever inserted as text.
/* exported COLUMNS_QUERY, columnList, makeExplorable */
'use strict';

/** Returns a row for each of the four main tables: its name, and its columns. */
const COLUMNS_QUERY = `SELECT column1, (SELECT group_concat(name, ', ') FROM pragma_table_info(column1))
  FROM (VALUES ('kv'), ('live'), ('request'), ('raft_log'))`;

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag @param {(string | Node)[]} children Strings become text, never HTML.
 */
function create(tag, ...children) {
  const node = document.createElement(tag);
  node.append(...children);
  return node;
}

/** @param {string[][]} rows The result of COLUMNS_QUERY. */
function columnList(rows) {
  const list = create('dl', ...rows.flatMap(([table, columns]) => [create('dt', table), create('dd', columns)]));
  list.className = 'columns';
  return list;
}

/** The end is not checked, because a very long value was cut short. @param {string} text */
const startsLikeJSON = text => /^(\[\s*)*(\{\s*"|\[\s*")|^\[[-\d.,\s]+\]$/.test(text);

/** Changes only white space. JSON.parse would round large integers, and reorder keys. @param {string} json */
function indentJSON(json) {
  const maxDepth = 40;
  let depth = 0;
  const newLine = () => '\n' + '  '.repeat(Math.max(0, Math.min(depth, maxDepth)));
  return json.replace(/"(?:[^"\\]|\\.)*"?|….*|\{\}|\[\]|[{}[\],:]|\s+/g, token => {
    switch (token) {
      case '{': case '[':
        depth++;
        return token + newLine();
      case '}': case ']':
        depth--;
        return newLine() + token;
      case ',':
        return token + newLine();
      case ':':
        return ': ';
      default:
        return token.trim();
    }
  });
}

/** A dialog stays open while a live result is redrawn. @param {string} title @param {string} text */
function openValue(title, text) {
  const close = create('button', 'Close');
  const content = create('pre', startsLikeJSON(text) ? indentJSON(text) : text);
  content.tabIndex = 0;
  const dialog = create('dialog', create('p', create('b', title), close), content);
  dialog.className = 'cell-value';
  dialog.ariaLabel = title;
  close.onclick = () => dialog.close();
  dialog.onmousedown = ({ target }) => {
    if (target === dialog) dialog.close(); // the backdrop
  };
  dialog.onkeydown = event => event.stopPropagation(); // the web UI has shortcuts for Esc and the arrows
  dialog.onclose = () => dialog.remove();
  document.body.append(dialog);
  dialog.showModal();
  content.focus();
  return dialog;
}

/**
 * Returns the cell's button that an arrow key leads to.
 * @param {HTMLButtonElement[]} buttons @param {HTMLButtonElement} from @param {string} key
 */
function adjacentCell(buttons, from, key) {
  const column = from.closest('td')?.cellIndex;
  const vertical = key === 'ArrowUp' || key === 'ArrowDown';
  const line = vertical ? buttons.filter(button => button.closest('td')?.cellIndex === column) : buttons;
  const step = key === 'ArrowUp' || key === 'ArrowLeft' ? -1 : 1;
  return line[line.indexOf(from) + step] ?? from;
}

/** Returns how many characters a cell may show, and still leave room for the others. @param {number} columnCount */
function cellWidth(columnCount) {
  if (innerWidth < 600 && columnCount > 2) return 23;
  return columnCount > 6 ? 26 : 100;
}

/** @param {string} text */
function cellButton(text) {
  const button = create('button', create('bdi', text.slice(0, 200)));
  button.className = 'cell';
  button.classList.toggle('json', startsLikeJSON(text));
  button.classList.toggle('path', /^(\/|system:)/.test(text));
  button.title = 'Show the whole value';
  return button;
}

/** Gives the buttons of a table one tab stop, which the arrow keys move. @param {HTMLButtonElement[]} buttons */
function shareTabStop(buttons) {
  let stop = buttons[0];
  for (const button of buttons) {
    button.tabIndex = button === stop ? 0 : -1;
    button.onfocus = () => {
      stop.tabIndex = -1;
      stop = button;
      stop.tabIndex = 0;
    };
    button.onkeydown = event => {
      if (!event.key.startsWith('Arrow') || event.altKey || event.metaKey) return;
      event.preventDefault();
      event.stopPropagation();
      adjacentCell(buttons, button, event.key).focus();
    };
  }
}

/**
 * Replaces the long cells of a table with buttons, and returns those.
 * @param {HTMLTableElement} table Its first row has the names of the columns.
 */
function makeExplorable(table) {
  const [header, ...rows] = table.rows;
  const container = table.parentElement;
  const width = cellWidth(header.cells.length);
  table.style.setProperty('--cell-width', `${width}ch`);
  /** @type {HTMLButtonElement[]} */
  const buttons = [];
  for (const [position, row] of rows.entries()) {
    for (const cell of row.cells) {
      const text = cell.textContent;
      if (text.length <= width && !/[\r\n]/.test(text) && !startsLikeJSON(text)) continue;
      const button = cellButton(text);
      const index = buttons.length;
      const title = `${header.cells[cell.cellIndex].textContent}, row ${position + 1}`;
      button.onclick = () => openValue(title, text).addEventListener('close', () => {
        // The browser returns the focus, unless a live result has replaced the table.
        if (!button.isConnected) container?.querySelectorAll('button')[index]?.focus();
      });
      buttons.push(button);
      cell.replaceChildren(button);
    }
  }
  shareTabStop(buttons);
  return buttons;
}
