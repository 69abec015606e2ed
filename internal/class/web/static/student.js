// The student's page: the form for joining, and then the instructions, the editor, the terminal and the ripple.
import { byID, call, guarded, logIn, logOut, make, position, Screen, sentence, show } from './common.js';
import { Editor } from './editor.js';
import { Pane } from './pane.js';

/** @import { View } from './common.js' */

// The endings in lifecycle.go.
const INTERRUPTED = 4000, PAUSED = 4001, REMOVED = 4002, FAILED = 4003;

const LABELS = new Map([
  ['check', 'Check'], ['hint', 'Hint'], ['solution', 'Solution'], ['submit', 'Submit'], ['back', 'Undo all'],
]);

/** @type {typeof import('@xterm/addon-fit').FitAddon} */
const FitAddon = /** @type {any} */ (window).FitAddon.FitAddon;

class Room {
  screen = new Screen(false);
  #editor = new Editor();
  #pane = new Pane(command => {
    this.screen.terminal.paste(command);
    this.screen.terminal.focus();
  });
  /** @type {View | undefined} */
  #view;
  #ripple;
  #attempts = 0;
  #refresh = 0;

  /** @param {{ name: string, link: string, ripple: string }} me */
  constructor(me) {
    this.#ripple = me.ripple;
    show(byID('account'), me.name);
    show(byID('who'), me.name);
    byID('link', HTMLInputElement).value = me.link;
    this.#setUpTerminal();
    this.#setUpControls();
    this.#connect();
  }

  #setUpTerminal() {
    const fit = new FitAddon(), { terminal } = this.screen;
    terminal.loadAddon(fit);
    terminal.onResize(() => this.screen.sendSize());
    terminal.textarea?.addEventListener('focus', () => this.screen.sendSize()); // another tab may have resized it
    terminal.onLineFeed(() => { // a command may have changed the files
      clearTimeout(this.#refresh);
      this.#refresh = setTimeout(() => this.#editor.refresh(), 700);
    });
    new ResizeObserver(() => fit.fit()).observe(byID('screen'));
    // The terminal needs Tab, and Ctrl-C unless there is a selection to copy.
    terminal.attachCustomKeyEventHandler(({ key, ctrlKey }) =>
      key !== 'F6' && !(ctrlKey && (key === 'v' || key === 'c' && terminal.hasSelection())));
    addEventListener('keydown', event => {
      if (event.key !== 'F6') return;
      event.preventDefault();
      const panes = [byID('assignment'), byID('text'), byID('files'), byID('editor'), terminal.textarea, byID('ripple')]
        .filter(pane => pane && !pane.hidden);
      const at = panes.findIndex(pane => pane === document.activeElement);
      panes.at((at + (event.shiftKey ? -1 : 1)) % panes.length)?.focus();
    });
  }

  #setUpControls() {
    const menu = byID('assignment', HTMLSelectElement), settings = byID('settings', HTMLDialogElement);
    menu.onchange = guarded(() => this.#open(Number(menu.value)));
    byID('resume').onclick = () => this.#connect();
    byID('account').onclick = () => settings.showModal();
    byID('close').onclick = () => settings.close();
    byID('leave').onclick = guarded(() => logOut('student'));
    for (const [id, erase] of /** @type {const} */ ([['restart', false], ['erase', true]])) {
      byID(id).onclick = guarded(async () => {
        if (erase && !confirm('Delete your cluster and files for this assignment? Submissions are kept.')) return;
        settings.close();
        await this.#replace('restart', { erase });
      });
    }
    byID('widen').onclick = () => byID('widen').ariaPressed = String(byID('room').classList.toggle('wide'));
    byID('help').onclick = guarded(async () => {
      const question = this.#view?.waiting ? '' : prompt('What do you need help with? You can leave this empty.');
      if (question !== null) await call('help', { waiting: !this.#view?.waiting, question });
    });
    byID('guessing').onsubmit = event => {
      event.preventDefault();
      const input = byID('guess', HTMLInputElement), guess = input.value;
      input.value = '';
      this.screen.terminal.focus();
      guarded(() => call('action', { action: 'guess', guess }))();
    };
  }

  /** @param {number} assignment */
  async #open(assignment) {
    try {
      await this.#editor.close();
      byID('fresh').hidden = true;
      await this.#replace('open', { assignment });
    } finally {
      byID('assignment', HTMLSelectElement).value = String(this.#view?.assignment);
    }
  }

  /**
   * Sends a request that replaces the container. An open socket reconnects by itself.
   * @param {string} path
   * @param {object} body
   */
  async #replace(path, body) {
    await call(path, body);
    if (!byID('resume').hidden) this.#connect();
  }

  #connect() {
    this.#state(this.#attempts > 1 ? 'The connection was lost. Reconnecting…' : 'Starting your cluster…');
    const live = () => {
      this.#attempts = 0;
      this.#state('');
      this.screen.sendSize();
      if (document.activeElement === document.body) this.screen.terminal.focus();
    };
    this.screen.connect('socket', view => this.#show(view), live, code => this.#closed(code));
  }

  /** @param {number} code */
  async #closed(code) {
    byID('ripple').dataset.cluster = '';
    byID('ripple', HTMLIFrameElement).src = 'about:blank';
    if (code === PAUSED) return this.#state('Your cluster was paused while you were away. Your work is saved.', true);
    if (code === FAILED) return this.#state('Your cluster did not start.', true);
    if (code === REMOVED || await call('me').then(() => false, error => error.cause === 401)) return location.reload();
    this.#state(code === INTERRUPTED ? 'Starting your cluster…' : 'The connection was lost. Reconnecting…');
    setTimeout(() => this.#connect(), Math.min(5000, 500 * this.#attempts++) * (1 + Math.random()));
  }

  /** @param {string} text */
  #state(text, resumable = false) {
    show(byID('connection'), text);
    byID('overlay').hidden = !text;
    byID('resume').hidden = !resumable;
    if (resumable) byID('resume').focus();
  }

  /** @param {View} view */
  #show(view) {
    const before = this.#view, { status } = view;
    this.#view = view;
    this.#showAssignments(view, before);
    if (view.warning !== before?.warning) show(byID('warning'), sentence(view.warning));
    show(byID('watched'), view.watched ? 'Your teacher is watching your terminal' : '');
    show(byID('help'), view.waiting ? 'Waiting for help. Cancel' : 'Ask for help');
    byID('help').classList.toggle('help', view.waiting);

    if (status.pane || view.assignment !== before?.assignment) this.#pane.show(status.pane ?? []);
    byID('guessing').hidden = !status.guessing;
    if (status.guessing && !before?.status.guessing) byID('guess').focus();
    const [label, fraction] = position(status);
    show(byID('position'), label);
    Object.assign(byID('progress'), { value: fraction || 0, hidden: !label });
    const guided = status.steps > 0 && status.checks === 0;
    show(byID('actions'), ...[...LABELS].filter(([action]) => !guided && status.actions?.includes(action))
      .map(([action, text]) => make('button', { onclick: guarded(() => this.#perform(action)) }, text)));

    const frame = byID('ripple', HTMLIFrameElement);
    if (status.cluster && status.cluster !== frame.dataset.cluster) {
      frame.dataset.cluster = status.cluster;
      frame.src = `${this.#ripple}?${encodeURIComponent(status.cluster)}`;
      this.#editor.refresh();
    }
  }

  /**
   * @param {View} view
   * @param {View | undefined} before
   */
  #showAssignments({ assignments, assignment, submitted }, before) {
    const menu = byID('assignment', HTMLSelectElement), open = assignments.filter(a => a.open || a.id === assignment);
    show(menu, ...open.map(a => make('option', { value: String(a.id) }, a.title + (submitted[a.id] ? ' ✓' : ''))));
    menu.value = String(assignment);
    document.title = `${open.find(a => a.id === assignment)?.title} - kuberow`;
    const time = new Date(submitted[assignment] * 1000);
    show(byID('submitted'), submitted[assignment] ? `Submitted ${time.toLocaleTimeString()}` : '');
    const fresh = before && open.findLast(a => !before.assignments.some(old => old.id === a.id && old.open));
    if (fresh?.open) {
      show(byID('fresh'), `New: ${fresh.title}`);
      Object.assign(byID('fresh'), { hidden: false, onclick: guarded(() => this.#open(fresh.id)) });
    }
  }

  /** @param {string} action */
  async #perform(action) {
    if (action === 'back' && !confirm('Undo all your changes since the exercise began?')) return;
    if (action === 'solution' && !this.#view?.status.solved && !confirm('Show the solution?')) return;
    byID('actions').ariaBusy = 'true';
    await call('action', { action }).finally(() => byID('actions').ariaBusy = null);
  }
}

async function enter() {
  const me = await call('me');
  byID('join').hidden = true;
  byID('room').hidden = false;
  Object.assign(window, { room: new Room(me) }); // for tests
}

/** @param {Error} error */
function refuse(error) {
  byID('join').hidden = false;
  show(byID('refusal'), error.cause === 401 ? '' : sentence(error));
  if (document.activeElement === document.body) byID('code').focus();
}

byID('join').onsubmit = event => {
  event.preventDefault();
  const [code, name] = ['code', 'name'].map(id => byID(id, HTMLInputElement).value);
  call('join', { code, name }).then(enter).catch(refuse);
};
logIn('student').then(enter).catch(refuse);
