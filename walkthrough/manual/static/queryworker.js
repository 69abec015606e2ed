// Runs the queries of queries.js with sql.js. Each gets a new copy of its database, so no query affects the next.
'use strict';

/**
 * The parts of sql.js that are used here.
 * @typedef {string | number | bigint | Uint8Array | null} SqlJsValue
 * @typedef {{step(): boolean, getColumnNames(): string[], get(_: null, options: object): SqlJsValue[]}} SqlJsStatement
 * @typedef {{run(sql: string): void, iterateStatements(sql: string): Iterable<SqlJsStatement>, close(): void}} SqlJsFile
 * @typedef {{Database: new (bytes: Uint8Array) => SqlJsFile}} SqlJs
 * @typedef {{importScripts(url: string): void, initSqlJs(): Promise<SqlJs>}} SqlJsScope
 */

{
  const MAX_ROWS = 500;
  const MAX_CELL = 100000; // characters
  const MAX_MEMORY = 256 << 20; // bytes

  const scope = /** @type {SqlJsScope} */ (/** @type {unknown} */ (self));
  scope.importScripts('sql-wasm.js');
  const engine = scope.initSqlJs();
  engine.catch(reportError); // the page then replaces this worker
  /** @type {Map<string, Uint8Array>} */
  const downloaded = new Map();

  /** @param {string} name */
  async function download(name) {
    const response = await fetch(name + '.gz').catch(() => null);
    if (!response?.ok) throw new Error(`${name} did not load. Run the query again to retry.`);
    const file = await response.blob();
    // Some servers declare a .gz file's encoding, and the browser has then decompressed it.
    const isPlain = await file.slice(0, 6).text() === 'SQLite';
    const plain = isPlain ? file : new Response(file.stream().pipeThrough(new DecompressionStream('gzip')));
    const bytes = new Uint8Array(await plain.arrayBuffer());
    downloaded.set(name, bytes);
    return bytes;
  }

  /** @param {SqlJsValue} value */
  function asText(value) {
    if (value instanceof Uint8Array) return `(blob of ${value.length} bytes)`;
    const text = String(value ?? '');
    return text.length > MAX_CELL ? `${text.slice(0, MAX_CELL)}… (${text.length} characters)` : text;
  }

  /** @param {SqlJsStatement} statement @returns {BookResult} */
  function collect(statement) {
    const columns = statement.getColumnNames();
    const rows = [];
    while (statement.step()) {
      if (rows.length === MAX_ROWS) {
        return { columns, rows, more: true, message: `Only the first ${MAX_ROWS} rows are shown.` };
      }
      rows.push(statement.get(null, { useBigInt: true }).map(asText)); // a time in nanoseconds exceeds a double
    }
    return { columns, rows, message: rows.length === 1 ? '1 row' : `${rows.length} rows` };
  }

  /** Returns the result of the last statement. @param {BookQuery} query @returns {Promise<BookResult>} */
  async function runQuery({ database, sql }) {
    if (sql.trimStart().startsWith('.')) {
      throw new Error('Dot commands need the sqlite3 program. Try: SELECT name, sql FROM sqlite_schema');
    }
    const bytes = downloaded.get(database) ?? await download(database);
    const file = new (await engine).Database(bytes.slice());
    try {
      file.run(`PRAGMA query_only = ON; PRAGMA hard_heap_limit = ${MAX_MEMORY}`);
      let result = { message: 'Write a query first.' };
      for (const statement of file.iterateStatements(sql)) result = collect(statement);
      return result;
    } finally {
      file.close();
    }
  }

  onmessage = async ({ data }) => {
    postMessage(await runQuery(data).catch(error => ({ failed: true, message: String(error.message ?? error) })));
  };
}
