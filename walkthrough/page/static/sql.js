// The SQL box. Its query is part of the URL, and runs at the revision that the timeline shows.
/* exported SQLBox */
'use strict';

/** @typedef {{ columns: string[], rows: string[][], more: boolean, error?: string, warning?: string }} QueryResult */

/** Milliseconds between automatic runs, so that a busy cluster or a dragged timeline does not load the server. */
const RERUN_DELAY = 500;

class SQLBox {
  #input = element('#question', HTMLTextAreaElement);
  #output = element('#answer', HTMLElement);
  #wanted = { query: '', revision: 0, live: true };
  #shown = '';
  #running = false;

  /** @param {(change: { sql: string }) => void} go Changes the view, which then calls follow. */
  constructor(go) {
    const submit = () => {
      this.#shown = '';
      go({ sql: this.#input.value });
    };
    element('#ask', HTMLElement).addEventListener('click', submit);
    for (const [button, query] of [['#starthere', 'SELECT * FROM start_here'], ['#listtables', '.tables']]) {
      element(button, HTMLElement).addEventListener('click', () => {
        this.#input.value = query;
        submit();
      });
    }
    element('#csv', HTMLElement).addEventListener('click', () => this.#export().catch(error => this.#fail(error)));
    this.#input.addEventListener('keydown', e => e.key === 'Enter' && (e.ctrlKey || e.metaKey) && submit());
  }

  /**
   * @param {string} query
   * @param {number} revision
   * @param {boolean} live Whether the revision is the latest.
   */
  async follow(query, revision, live) {
    if (query !== this.#wanted.query) this.#input.value = query;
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
   * @param {string} query
   * @param {'json' | 'csv'} format
   */
  async #post(query, format) {
    const at = this.#wanted.live ? '' : `&at=${this.#wanted.revision}`;
    const response = await fetch(`sql?format=${format}${at}`, { method: 'POST', body: query });
    if (!response.ok) throw new Error(await response.text());
    return response;
  }

  async #run() {
    const { query, revision, live } = this.#wanted;
    /** @type {QueryResult} */
    const { columns, rows, more, error, warning } = await (await this.#post(query, 'json')).json();
    if (error) throw new Error(warning ? `${error}. ${warning}` : error);
    /** @type {(tag: string, cells: string[]) => string} */
    const line = (tag, cells) => `<tr>${cells.map(cell => `<${tag}>${esc(cell)}</${tag}>`).join('')}</tr>`;
    const count = `${more ? 'The first ' : ''}${num(rows.length)} row${rows.length === 1 ? '' : 's'}`;
    write(this.#output, `<small class="soft">${count}${live ? ', live' : ` at revision ${revision}`}</small>`
      + (warning ? `<p class="bad">${esc(warning)}</p>` : '')
      + `<table class="code">${line('th', columns)}${rows.map(row => line('td', row)).join('')}</table>`);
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
