// Compares a reader's rows with those of an exercise's answer. The order of rows and columns, the names of columns, and
// any further columns make no difference.
/* exported verdictFor */
'use strict';

/** Gives JSON one spelling, because json_pretty and the operator -> change only that. @param {string} cell */
function normalizeCell(cell) {
  if (!/^["[{]/.test(cell)) return cell;
  try {
    const value = JSON.parse(cell);
    return typeof value === 'string' ? value : JSON.stringify(value);
  } catch {
    return cell;
  }
}

/** Removes one row for each equal row of the others. @param {string[][]} rows @param {string[][]} others */
function subtractRows(rows, others) {
  const unmatched = [...others];
  return rows.filter(row => {
    const match = unmatched.findIndex(other => other.every((cell, i) => cell === row[i]));
    if (match >= 0) unmatched.splice(match, 1);
    return match < 0;
  });
}

/** @param {string[][]} rows @param {number[]} columns */
const pickColumns = (rows, columns) => rows.map(row => columns.map(column => row[column]));

/**
 * Returns the reader's column for each of the answer's. It extends the best few choices by one column at a time,
 * because SELECT * has too many permutations.
 * @param {string[][]} wanted @param {string[][]} rows @param {number} columnCount
 */
function matchColumns(wanted, rows, columnCount) {
  const kept = 10;
  /** @type {{columns: number[], misses: number}[]} */
  let choices = [{ columns: [], misses: 0 }];
  /** @type {(theirs: number[], ours: number[]) => number} */
  const countMisses = (theirs, ours) => subtractRows(pickColumns(wanted, ours), pickColumns(rows, theirs)).length;
  for (const position of wanted[0].keys()) {
    choices = choices
      .flatMap(choice => [...Array(columnCount).keys()]
        .filter(next => !choice.columns.includes(next))
        .map(next => {
          const columns = [...choice.columns, next];
          const misses = countMisses([next], [position]) + countMisses(columns, [...columns.keys()]);
          return { columns, misses: choice.misses + misses };
        }))
      .sort((a, b) => a.misses - b.misses)
      .slice(0, kept);
  }
  return choices[0].columns;
}

/** @param {number} count @param {string} noun */
const counted = (count, noun) => `${count} ${noun}${count === 1 ? '' : 's'}`;

/**
 * The list is closed, so that a reader who is only exploring does not see the answer.
 * @param {string[][]} rows @param {string} adjective
 */
function differenceList(rows, adjective) {
  const shown = 5;
  if (rows.length === 0) return '';
  const lines = rows.slice(0, shown).map(row => row.map(cell => cell.slice(0, 100) || '(empty)').join(' | '));
  if (rows.length > shown) lines.push(`and ${rows.length - shown} more`);
  const list = create('ul', ...lines.map(line => create('li', line)));
  return create('details', create('summary', counted(rows.length, `${adjective} row`)), list);
}

/**
 * @param {string[][]} answer The names of the columns, and then the rows.
 * @param {BookResult} result
 * @param {boolean} secret In the mystery, all wrong results get the same verdict.
 * @returns {{correct: boolean, content: (string | Node)[]}}
 */
function verdictFor([names, ...answerRows], { columns = [], rows: resultRows = [], more = false }, secret) {
  const wanted = answerRows.map(row => row.map(normalizeCell));
  const rows = resultRows.map(row => row.map(normalizeCell));
  const shape = `Not yet. The answer has ${counted(wanted.length, 'row')} `
    + `and ${counted(names.length, 'column')} (${names.join(', ')}).`;
  /** @param {(string | Node)[]} reasons */
  const reject = (...reasons) => ({ correct: false, content: secret ? [shape] : [shape, ...reasons] });
  if (columns.length < names.length) return reject(` Your result has only ${counted(columns.length, 'column')}.`);
  if (more) return reject(` Your result has more than ${rows.length} rows.`);
  const got = pickColumns(rows, matchColumns(wanted, rows, columns.length));
  const missing = subtractRows(wanted, got);
  const extra = subtractRows(got, wanted);
  if (missing.length || extra.length) return reject(differenceList(missing, 'missing'), differenceList(extra, 'extra'));
  return { correct: true, content: ['Correct. The answer below explains what you found.'] };
}
