// Makes the book's queries editable in the static site. They run one at a time in a worker, which Stop terminates.
'use strict';

/** @typedef {{database: string, sql: string}} BookQuery */
/** @typedef {{message: string, failed?: boolean, columns?: string[], rows?: string[][], more?: boolean}} BookResult */

{
  /** @type {Worker | undefined} */
  let worker;
  /** @type {((result: BookResult) => void) | undefined} Set while a query runs. */
  let deliver;

  /** @param {BookResult} result */
  function finish(result) {
    deliver?.(result);
    deliver = undefined;
  }

  /** Ends the running query. The next one gets a new worker. @param {BookResult} result */
  function abort(result) {
    worker?.terminate();
    worker = undefined;
    finish(result);
  }

  /** @param {BookQuery} query @returns {Promise<BookResult>} */
  async function execute(query) {
    if (location.protocol === 'file:') {
      return { failed: true, message: 'Browsers cannot run queries from a file. Serve this folder over HTTP.' };
    }
    if (deliver) abort({ message: 'Stopped, to run another query.' });
    worker ??= new Worker('queryworker.js');
    worker.onmessage = ({ data }) => finish(data);
    worker.onerror = () => abort({ failed: true, message: 'SQLite did not load. Run the query again to retry.' });
    worker.postMessage(query);
    return new Promise(resolve => { deliver = resolve; });
  }

  /** @param {Element} box */
  const tableIn = box => /** @type {HTMLTableElement} */ (box.querySelector('table'));

  /** Returns the printed result of a query, starting with the names of its columns. @param {Element} box */
  const printedRows = box => [...tableIn(box).rows].map(row => [...row.cells].map(cell => cell.textContent));

  /** @param {Element} box @param {string} sql */
  const executeIn = (box, sql) => execute({ database: box.getAttribute('data-database') ?? '', sql });

  /** @type {Map<Element, (result: BookResult) => void>} Shows the verdict in the box of an exercise. */
  const checkers = new Map();

  /** @param {HTMLTableElement} table @param {BookResult} result */
  function fillTable(table, { columns = [], rows = [] }) {
    table.hidden = rows.length === 0;
    table.replaceChildren(
      create('thead', create('tr', ...columns.map(name => create('th', name)))),
      create('tbody', ...rows.map(row => create('tr', ...row.map(text => create('td', text))))));
    makeExplorable(table);
  }

  /** Returns a button that lists the four tables' columns below the other buttons. @param {Element} box */
  function createColumnsButton(box) {
    const button = Object.assign(create('button', 'Columns'), { className: 'show-columns', ariaExpanded: 'false' });
    const panel = Object.assign(create('div'), { className: 'reference', hidden: true });
    box.querySelector('.actions')?.after(panel);
    button.onclick = async () => {
      panel.hidden = !panel.hidden;
      button.ariaExpanded = String(!panel.hidden);
      if (panel.hidden || panel.querySelector('dl')) return;
      panel.textContent = 'Loading…';
      const { rows, message } = await executeIn(box, COLUMNS_QUERY);
      panel.replaceChildren(rows ? columnList(rows) : message);
    };
    return button;
  }

  /** @param {string} sql @param {string} label */
  function createEditor(sql, label) {
    const editor = create('textarea', sql);
    Object.assign(editor, { ariaLabel: label, spellcheck: false, autocapitalize: 'off' });
    editor.rows = sql ? 1 : 3;
    editor.placeholder = 'Write your query here';
    editor.setAttribute('autocorrect', 'off');
    return editor;
  }

  /** Replaces a printed query with an editor and its buttons. @param {Element} box @param {number} position */
  function makeRunnable(box, position) {
    const [printed, actions] = box.children;
    const table = tableIn(box);
    const editor = createEditor(printed.textContent.trim(), `Query ${position + 1}`);
    const run = Object.assign(create('button', 'Run'), { className: 'run', title: 'Ctrl+Enter' });
    const reset = create('button', 'Reset');
    const status = create('output');
    const [columns, ...rows] = printedRows(box);
    const recorded = { columns, rows, message: '' };
    let running = false;

    function refresh() {
      editor.style.height = 'auto';
      editor.style.height = `${editor.scrollHeight}px`;
      reset.hidden = running || !editor.defaultValue || editor.value === editor.defaultValue;
      run.textContent = running ? 'Stop' : 'Run';
    }

    /** @param {BookResult} result */
    function report({ message, failed = false }) {
      status.value = message;
      status.classList.toggle('failed', failed);
      refresh();
    }

    run.onclick = async () => {
      if (running) return abort({ message: 'Stopped.' });
      running = true;
      report({ message: 'Running…' });
      const result = await executeIn(box, editor.value);
      running = false;
      fillTable(table, result);
      report(result);
      checkers.get(box)?.(result);
    };
    reset.onclick = () => {
      editor.value = editor.defaultValue;
      fillTable(table, recorded);
      report(recorded);
      run.focus();
    };
    editor.oninput = refresh;
    editor.onkeydown = event => {
      if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) run.click();
    };
    addEventListener('resize', refresh);
    box.closest('details')?.addEventListener('toggle', refresh);
    printed.replaceWith(editor);
    actions.prepend(run, reset, createColumnsButton(box), status);
    fillTable(table, recorded);
    refresh();
  }

  /** Adds an empty editor above an exercise's hint, on the database of its answer. @param {Element} answer */
  function addExercise(answer) {
    const wanted = printedRows(answer);
    const box = /** @type {Element} */ (answer.cloneNode(true));
    box.classList.add('exercise');
    box.children[0].textContent = '';
    fillTable(tableIn(box), { message: '' });
    const verdict = Object.assign(create('div'), { className: 'verdict', role: 'status' });
    tableIn(box).before(verdict);
    checkers.set(box, result => {
      verdict.replaceChildren();
      if (!result.columns) return; // the query failed, or was stopped
      const { correct, content } = verdictFor(wanted, result, box.matches('[data-mystery] *'));
      verdict.classList.toggle('correct', correct);
      verdict.append(...content);
    });
    /** @type {Element | null} */
    let first = answer.closest('details');
    while (first?.previousElementSibling?.matches('details')) first = first.previousElementSibling;
    first?.before(box);
  }

  document.querySelectorAll('details .query').forEach(addExercise);
  document.querySelectorAll('.query').forEach(makeRunnable);
}
