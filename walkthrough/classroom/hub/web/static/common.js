// What both pages need. Neither ever assigns HTML: all text from students and containers becomes text nodes.
import { clearTab } from './tab-storage.js';

/**
 * @typedef {{ id: number, kind: string, name: string, title: string, open: boolean }} Assignment
 * @typedef {{ step: number, steps: number, passed: number, checks: number, failing: string, hints: number,
 *   solved: boolean }} Progress
 * @typedef {{ fact: string, passed: boolean, seen: string }} Check
 * @typedef {Progress & { cluster: string, pane: string[] | null, guessing: boolean, actions: string[] | null,
 *   checklist: Check[] | null, checkedAt: number, noSolution: string, draft: string, submission: string }} Status
 * @typedef {{ assignments: Assignment[], assignment: number, submitted: Record<number, number>, status: Status,
 *   size: { cols: number, rows: number }, waiting: boolean, watched: boolean, warning: string,
 *   done: Record<number, boolean>, unconfirmed: boolean,
 *   name: string, exam?: boolean, retry: boolean, replies: import('./replies.js').Reply[] }} View
 */

/**
 * Returns the element with an ID.
 * @template {HTMLElement} [T=HTMLElement]
 * @param {string} id
 * @param {new () => T} [type]
 * @returns {T}
 */
export function byID(id, type) {
  const found = document.getElementById(id);
  if (!(found instanceof (type ?? HTMLElement))) throw new Error(`#${id} is missing`);
  return /** @type {T} */ (found);
}

/**
 * Creates an element.
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} tag
 * @param {Partial<HTMLElementTagNameMap[K]>} properties
 * @param {...(Node | string)} children
 * @returns {HTMLElementTagNameMap[K]}
 */
export function make(tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

/**
 * Replaces an element's children unless they look the same, which keeps the focus, selections and open menus.
 * @param {Element} parent
 * @param {...(Node | string)} children
 */
export function show(parent, ...children) {
  const next = /** @type {Element} */ (parent.cloneNode());
  next.append(...children.filter(child => child !== ''));
  if (!next.isEqualNode(parent)) parent.replaceChildren(...next.childNodes);
}

/** The cause of an error if the proxy's sign-in has expired, and the window's event for that. */
export const SIGNED_OUT = 'signed out';

/** @type {HTMLDialogElement | undefined} */
let signInDialog;

const signedOut = () => new Error('you were signed out; reload the page to sign in again', { cause: SIGNED_OUT });

/** Asks only once, so that the user can dismiss the dialog and copy unsaved text. */
function askToSignIn() {
  if (signInDialog) return;
  signInDialog = make('dialog', { id: 'signed-out', ariaLabel: 'Sign in again' },
    make('h2', { tabIndex: -1, autofocus: true }, 'Sign in again'), // so that typing presses no button
    make('p', {}, 'You are no longer signed in through your school. Saved work is kept. ' +
      'If you have unsaved text, choose Not now, copy it, and reload the page.'),
    make('p', { className: 'end' },
      make('button', { onclick: () => signInDialog?.close() }, 'Not now'), ' ',
      make('button', { className: 'primary', onclick: () => location.reload() }, 'Sign in')));
  document.body.append(signInDialog);
  signInDialog.showModal();
  dispatchEvent(new Event(SIGNED_OUT));
}

/**
 * Throws if a proxy has responded in place of the hub, which sends no redirects or HTML, and errors as plain text.
 * @param {Response} response
 */
function checkSender({ ok, status, headers }) {
  const type = headers.get('Content-Type') ?? '';
  if (ok ? !type.startsWith('text/html') : type.startsWith('text/plain')) return;
  if (status < 400 || status === 401 || status === 403) { // a redirect has the status 0
    askToSignIn();
    throw signedOut();
  }
  const problem = status === 413 ? 'the file is too large' : 'the class did not respond';
  throw new Error(`${problem}: its proxy reported the status ${status}`, { cause: status });
}

/**
 * Throws if a body is a file that was changed after it was chosen. A browser then neither sends nor reads it.
 * @param {unknown} body
 */
async function checkFile(body) {
  if (!(body instanceof File) || await body.arrayBuffer().then(() => true, () => false)) return;
  for (const picker of document.querySelectorAll('input')) {
    if (picker.files?.[0] === body) picker.value = ''; // or choosing the same file would not count as a change
  }
  throw new Error(`the file “${body.name}” has changed or moved since you chose it; choose it again`);
}

const PATIENCE = 1000; // in milliseconds
const busy = { actions: 0, requests: 0 };

/**
 * Runs an action of the user. Its slow requests show that the page is working.
 * @param {() => unknown} action
 */
export async function perform(action) {
  busy.actions++;
  try {
    await action();
  } finally {
    busy.actions--;
  }
}

/** Shows a notice from a second on, until the returned function is called. */
function showWorking() {
  if (!busy.actions) return () => {};
  busy.requests++;
  const timer = setTimeout(() => {
    if (document.querySelector('#working')) return;
    const parent = document.querySelector('dialog[open]') ?? document.body; // a dialog covers everything else
    parent.append(make('p', { id: 'working', className: 'badge working', role: 'status' }, 'Working…'));
  }, PATIENCE);
  return () => {
    clearTimeout(timer);
    if (--busy.requests === 0) document.querySelector('#working')?.remove();
  };
}

/**
 * Sends a GET request, or a POST request if there is a body. An error's cause is the status, or SIGNED_OUT.
 * @param {string} path
 * @param {unknown} [body] A file, or a value to send as JSON.
 * @param {AbortSignal} [signal]
 */
export async function send(path, body, signal) {
  // A proxy starts a sign-in for each request, which can invalidate the one that the user is completing.
  if (signInDialog) throw signedOut();
  const options = body === undefined ? {}
    : { method: 'POST', body: body instanceof Blob ? body : JSON.stringify(body) };
  const headers = { Accept: 'application/json, */*' }; // for this, oauth2-proxy starts no sign-in
  const response = await fetch(`api/${path}`, { ...options, headers, signal, redirect: 'manual' })
    .finally(showWorking())
    .catch(async () => {
      await checkFile(body);
      throw new Error('the class is unreachable');
    });
  checkSender(response);
  if (!response.ok) throw new Error((await response.text()).trim(), { cause: response.status });
  return response;
}

/**
 * Like send, but returns the response's JSON.
 * @param {string} path
 * @param {unknown} [body]
 */
export const call = async (path, body) => JSON.parse(await (await send(path, body)).text() || 'null');

/** @type {(contents: Blob, name: string) => void} */
export function save(contents, name) {
  const link = make('a', { href: URL.createObjectURL(contents), download: name });
  link.click();
  URL.revokeObjectURL(link.href);
}

/**
 * Saves a response as a file. Excel reads a CSV file as UTF-8 only if it starts with a byte order mark. The hub sends
 * none, because a script would take it for a part of the first heading.
 * @param {string} path
 * @param {string} name
 */
export async function download(path, name) {
  const contents = await (await send(path)).blob();
  const isCSV = contents.type.startsWith('text/csv');
  save(isCSV ? new Blob(['\uFEFF', contents], { type: contents.type }) : contents, name);
}

/**
 * Capitalizes a message, unless it begins with the name of a file.
 * @param {unknown} error
 */
export function sentence(error) {
  const text = error instanceof Error ? error.message : String(error);
  if (/^\S*[./]\w/.test(text)) return `${text}.`;
  return text && `${text[0].toUpperCase()}${text.slice(1)}.`;
}

/**
 * Returns an event handler that shows its failure at the top of the page.
 * @param {() => unknown} action
 */
export const guarded = action => async () => {
  try {
    show(byID('warning'));
    await perform(action);
  } catch (error) {
    show(byID('warning'), sentence(error));
  }
};

/**
 * Exchanges the key in a link for a cookie. Browsers do not send that part of the address to servers or proxies.
 * @param {'student' | 'teacher'} role
 */
export async function logIn(role) {
  addEventListener('hashchange', () => location.reload());
  const key = location.hash.slice(1);
  history.replaceState(null, '', location.pathname);
  if (key) await call('login', { role, key });
}

/** @param {'student' | 'teacher'} role */
export const logOut = role => call('login', { role, key: '' }).then(() => {
  clearTab();
  location.reload();
});

/**
 * Describes a position, and returns it as a fraction. A lesson's exercise is its last quarter.
 * @param {Progress} p
 * @returns {[string, number]}
 */
export function position(p) {
  if (p.solved) return ['Solved', 1];
  if (p.checks > 0) return [`${p.passed} of ${p.checks} checks`, p.passed / p.checks];
  return p.steps > 0 ? [`Step ${p.step + 1} of ${p.steps}`, p.step / p.steps] : ['', 0];
}

/**
 * Returns a setting of this browser, after changing it if there is a value.
 * @param {string} name
 * @param {string} [value]
 */
export function preference(name, value) {
  try {
    if (value !== undefined) localStorage.setItem(`kuberow ${name}`, value);
    return localStorage.getItem(`kuberow ${name}`) ?? '';
  } catch { // the browser blocks storage
    return '';
  }
}

const SILENT_SECONDS = 7; // the hub sends a heartbeat every two
const ABNORMAL_CLOSURE = 1006;

/** @type {typeof import('@xterm/xterm').Terminal} */
const XTerm = /** @type {any} */ (window).Terminal;

/** A terminal, and the WebSocket that feeds it. socket.go describes the messages. */
export class Screen {
  /** @type {WebSocket | undefined} */
  #socket;
  #live = false;
  #watchdog = 0;

  /** @param {boolean} readOnly */
  constructor(readOnly, parent = byID('terminal')) {
    this.terminal = new XTerm({
      fontFamily: getComputedStyle(document.body).getPropertyValue('--mono'), fontSize: 13, scrollback: 3000,
      theme: { background: '#14171c', foreground: '#e3e6ea' }, minimumContrastRatio: 4.5, disableStdin: readOnly,
      screenReaderMode: readOnly, // a student has a switch, because the mode changes how keys are read
      linkHandler: { activate() {} }, // a program must not lead anyone to another site
    });
    this.terminal.open(parent);
    this.terminal.onData(keys => this.#type(keys));
  }

  /**
   * @param {string} path
   * @param {(view: View) => void} onView
   * @param {() => void} onLive Called once the terminal shows the earlier output.
   * @param {(code: number) => void} onClose
   */
  connect(path, onView, onLive, onClose) {
    this.disconnect();
    const address = new URL(`api/${path}`, location.href.replace('http', 'ws'));
    address.searchParams.set('heartbeat', '');
    const socket = this.#socket = new WebSocket(address);
    /** @param {number} code */
    const end = code => {
      this.disconnect();
      onClose(code);
    };
    // This counts ticks instead of reading the clock, because a dialog or a background tab stops the page's scripts.
    let silence = 0;
    this.#watchdog = setInterval(() => ++silence >= SILENT_SECONDS && end(ABNORMAL_CLOSURE), 1000);
    let first = true;
    socket.binaryType = 'arraybuffer';
    socket.onmessage = ({ data }) => {
      silence = 0;
      if (data === '') return;
      if (typeof data === 'string') return onView(JSON.parse(data));
      if (!first) return this.terminal.write(new Uint8Array(data));
      first = false;
      this.terminal.reset();
      // Until this is shown, the terminal's responses to old queries must not be typed into the shell.
      this.terminal.write(new Uint8Array(data), () => {
        this.#live = socket.readyState === WebSocket.OPEN;
        if (this.#live) onLive();
      });
    };
    socket.onclose = ({ code }) => end(code);
  }

  disconnect() {
    this.#live = false;
    clearInterval(this.#watchdog);
    if (!this.#socket) return;
    this.#socket.onmessage = this.#socket.onclose = null;
    this.#socket.close();
  }

  sendSize() {
    if (this.#live) this.#socket?.send(JSON.stringify({ cols: this.terminal.cols, rows: this.terminal.rows }));
  }

  /** @param {string} keys */
  #type(keys) {
    const bytes = new TextEncoder().encode(keys), size = 4096;
    for (let at = 0; this.#live && at < bytes.length; at += size) this.#socket?.send(bytes.subarray(at, at + size));
  }
}
