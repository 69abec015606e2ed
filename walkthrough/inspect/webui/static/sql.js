// The SQL box. Its query is part of the URL, and runs at the revision that the timeline shows.
/* exported SQLBox */
'use strict';

/** @typedef {{ columns: string[], rows: string[][], more: boolean, error?: string }} QueryResult */

/** Milliseconds between automatic runs, so that a busy cluster or a dragged timeline does not load the server. */
const RERUN_DELAY = 500;

class SQLBox {
  #section = element('#sql', HTMLElement);
  #input = element('#question', HTMLTextAreaElement);
  #output = element('#answer', HTMLElement);
  #wanted = { query: '', revision: 0, live: true };
  #shown = '';
  #running = false;
  #pinned = false;

  /** @param {(change: { sql: string }) => void} go Changes the view, which then calls follow. */
  constructor(go) {
    const submit = () => {
      this.#reveal(this.#input.value);
      go({ sql: this.#input.value });
    };
    element('#ask', HTMLElement).addEventListener('click', submit);
    for (const [button, query] of [['#starthere', 'SELECT * FROM start_here'], ['#listtables', '.tables']]) {
      element(button, HTMLElement).addEventListener('click', () => {
        this.#input.value = query;
        submit();
      });
    }
    this.#output.addEventListener('click', ({ target }) => {
      if (!(target instanceof HTMLElement) || !target.dataset.sql) return;
      this.#input.value = target.dataset.sql;
      element('#ask', HTMLElement).focus();
      submit();
    });
    // The sections above load later and change their height. Keep the box in view until the user does something else.
    new ResizeObserver(() => this.#pinned && this.#section.scrollIntoView()).observe(document.body);
    for (const type of ['wheel', 'pointerdown', 'keydown']) {
      addEventListener(type, () => { this.#pinned = false; }, { capture: true, passive: true });
    }
    element('#csv', HTMLElement).addEventListener('click', () => this.#export().catch(error => this.#fail(error)));
    const columns = element('#columns', HTMLDetailsElement);
    columns.addEventListener('toggle', () => columns.open && this.#listColumns().catch(error => this.#fail(error)));
    columns.addEventListener('keydown', event => event.key === ' ' && event.stopPropagation()); // Space also replays
    this.#input.addEventListener('keydown', e => e.key === 'Enter' && (e.ctrlKey || e.metaKey) && submit());
  }

  /**
   * @param {string} query
   * @param {number} revision
   * @param {boolean} live Whether the revision is the latest.
   */
  async follow(query, revision, live) {
    if (query !== this.#wanted.query) this.#reveal(query);
    this.#wanted = { query, revision, live };
    if (!query) write(this.#output, '');
    if (this.#running) return;
    this.#running = true;
    while (this.#wanted.query && this.#shown !== JSON.stringify(this.#wanted)) {
      this.#shown = JSON.stringify(this.#wanted);
      await this.#run().catch(error => this.#fail(error));
      await new Promise(resolve => setTimeout(resolve, RERUN_DELAY));
    }
    this.#running = false;
  }

  /**
   * Shows a query that was submitted or came from the URL, and scrolls to it.
   * @param {string} query
   */
  #reveal(query) {
    this.#shown = '';
    this.#input.value = query;
    this.#input.rows = Math.min(10, Math.max(2, query.split('\n').length));
    this.#pinned = query !== '';
    if (!query) return;
    write(this.#output, '<small class="soft">Running…</small>');
    this.#section.scrollIntoView();
  }

  /**
   * @param {string} query
   * @param {'json' | 'csv'} format
   */
  async #post(query, format) {
    const at = this.#wanted.live ? '' : `&at=${this.#wanted.revision}`;
    return whileLoading(request(`sql?format=${format}${at}`, { method: 'POST', body: query }));
  }

  async #run() {
    const { query, revision, live } = this.#wanted;
    /** @type {QueryResult} */
    const { columns, rows, more, error } = await (await this.#post(query, 'json')).json();
    if (query !== this.#wanted.query) return;
    if (error) throw new Error(error);
    const count = `${more ? 'The first ' : ''}${num(rows.length)} row${rows.length === 1 ? '' : 's'}`;
    const previous = this.#output.querySelector('table');
    const focused = [...this.#output.querySelectorAll('.cell')].findIndex(cell => cell === document.activeElement);
    const moment = live ? 'the latest revision' : `revision ${revision}`;
    write(this.#output, `<small class="soft">${count} at ${moment}</small>` + resultHTML(query, columns, rows));
    const table = this.#output.querySelector('table');
    if (table && table !== previous) makeExplorable(table)[focused]?.focus({ preventScroll: true });
  }

  async #listColumns() {
    /** @type {QueryResult} */
    const { rows, error } = await (await this.#post(COLUMNS_QUERY, 'json')).json();
    element('#columns div', HTMLElement).replaceChildren(error || columnList(rows));
  }

  async #export() {
    if (!this.#input.value.trim()) throw new Error('Enter a query to export.');
    const link = document.createElement('a');
    link.download = `kuberow-${this.#wanted.revision}.csv`;
    link.href = URL.createObjectURL(await (await this.#post(this.#input.value, 'csv')).blob());
    link.click();
    URL.revokeObjectURL(link.href);
  }

  /** @param {Error} error */
  #fail(error) {
    write(this.#output, `<p class="bad">${esc(error.message)}</p>`);
  }
}
