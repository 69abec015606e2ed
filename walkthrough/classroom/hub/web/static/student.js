// The student's page: the form for joining, and then the instructions, the editor, the terminal and the ripple.
import { Checks } from './checks.js';
import { byID, call, guarded, logIn, logOut, make, position, send, sentence, show, SIGNED_OUT } from './common.js';
import { Editor } from './editor.js';
import { Home, nextAssignment } from './home.js';
import { setUpLayout } from './layout.js';
import { AssignmentMenu } from './menu.js';
import { Pane } from './pane.js';
import { copyButton } from './record-account.js';
import { describeStop, showRecord } from './record.js';
import { askForHelp, showReplies } from './replies.js';
import { Side } from './side.js';
import { Submission } from './submission.js';
import { claimTab, clearTab } from './tab-storage.js';
import { Terminals } from './terminals.js';
import { setUpTransfer } from './transfer.js';
import { pathIn } from './working-file.js';

/**
 * @import { View } from './common.js'
 * @import { RecordView } from './record.js'
 */

// The endings in internal/workspaces/run.go.
const INTERRUPTED = 4000, PAUSED = 4001, REMOVED = 4002, FAILED = 4003, CLOSED = 4004;

const LABELS = new Map([
  ['check', 'Check'], ['hint', 'Hint'], ['solution', 'Solution'], ['submit', 'Submit'], ['back', 'Undo all'],
]);

const working = Boolean(history.state?.working); // this tab showed the workbench before it was reloaded

const STARTING = 'Starting your cluster…';
const IDLE = 'Your cluster was paused while you were away. Your work is saved.';
const SOLUTION = 'Show the solution? This is recorded, even if you start over, and can cost you the points.';
const RETRYING = 'Your cluster cannot start now. This page keeps trying…';
const LOST = 'The connection was lost, so what you type does not arrive. Reconnecting…';

/**
 * Reports whether a new page shows the workbench instead of the course. That must never start an assignment.
 * @param {RecordView} view
 */
function resumesWork({ assignments, assignment, grades, groups, running, exam }) {
  if (!assignments.some(a => a.id === assignment && a.open)) return false;
  if (exam || !groups.length) return true;
  const begun = running || Boolean(grades?.some(g => g.assignment === assignment && g.started));
  const scheduled = groups.some(group => group.opensAt);
  return begun && (working || !scheduled);
}

class Room {
  terminals = new Terminals(() => this.#refreshSoon());
  screen = this.terminals.first;
  #editor = new Editor(() => this.terminals.focus(), assignment => this.#open(assignment));
  #checks = new Checks();
  #submission = new Submission();
  #pane = new Pane(command => this.terminals.paste(command), () => {
    this.#checks.announce();
    this.terminals.focus();
  });
  #menu = new AssignmentMenu(assignment => this.#open(assignment));
  #home = new Home((assignment, route) => this.#open(assignment, route));
  #side;
  #begun = false; // the workbench has shown an assignment
  #waiting = true; // for the student, without a socket
  /** @type {View | undefined} */
  #view;
  #cluster = '';
  #link; // identifies the student
  #stopped = 0; // the assignment whose container the hub stopped because it was no longer open
  #unreachable = false; // as of the last request of a waiting page
  #attempts = 0;
  #reconnect = 0;
  #refresh = 0;
  #fresh = 0; // the assignment that was last announced as new

  /**
   * @param {{ name: string, link: string, ripple: string }} me
   * @param {RecordView} view
   */
  constructor(me, view) {
    this.#side = new Side(me.ripple);
    show(byID('account'), me.name);
    show(byID('who'), me.name);
    byID('link').prepend(copyButton(me.link));
    setUpLayout();
    setUpTransfer(this.#editor);
    this.#setUpControls();
    this.#showHome(!resumesWork(view));
    if (this.#home.visible) this.#showClass(view);
    else this.#connect();
    setInterval(() => this.#followClass(), 3000);
    // A proxy checks a socket only when it opens, so the terminal would outlive the sign-in.
    this.#link = me.link;
    addEventListener(SIGNED_OUT, () => this.#checkAccess());
    addEventListener('focus', () => this.#checkAccess());
    document.addEventListener('visibilitychange', () => document.hidden || this.#checkAccess());
    setInterval(() => document.hidden || this.#checkAccess(), 60_000);
  }

  /** The socket closes with the container, so a waiting page must ask for new exams, scores and extensions. */
  async #followClass() {
    const before = this.#view;
    if (!this.#waiting || document.hidden && !before?.exam) return;
    /** @type {View | undefined} */
    const view = await call('view').catch(() => undefined);
    if (view && this.#unreachable) show(byID('warning'), sentence(before?.warning ?? ''));
    this.#unreachable = !view;
    if (view && this.#view === before) this.#showClass(view);
  }

  /**
   * Shows the parts of a view that do not belong to the workbench.
   * @param {View} view
   */
  #showClass(view) {
    const before = this.#view;
    this.#view = { ...view, warning: before?.warning ?? '' }; // why the cluster did not start stays on the page
    for (const id of ['account', 'who']) show(byID(id), view.name); // the teacher can change it
    show(byID('help'), view.waiting ? 'Waiting for help. Cancel' : 'Ask for help');
    byID('help').classList.toggle('help', view.waiting);
    showReplies(view.replies);
    showRecord(view);
    if (this.#stopped) show(byID('connection'), describeStop(this.#stopped));
    this.#showAssignments(view, before);
    this.#home.show(/** @type {RecordView} */ (view));
  }

  /** @param {boolean} visible */
  #showHome(visible) {
    this.#home.visible = visible;
    history.replaceState({ working: !visible }, '');
    if (this.#view) this.#showClass(this.#view);
  }

  #resume() {
    const open = this.#view?.assignments.some(a => a.id === this.#view?.assignment && a.open);
    if (open) this.#connect();
    else this.#showHome(true);
  }

  /** A command may have changed the files or the Services. */
  #refreshSoon() {
    clearTimeout(this.#refresh);
    this.#refresh = setTimeout(() => {
      this.#editor.refresh();
      this.#side.refresh();
    }, 700);
  }

  #setUpControls() {
    const settings = byID('settings', HTMLDialogElement);
    byID('resume').onclick = () => this.#resume();
    byID('to-home').onclick = () => this.#showHome(!this.#home.visible || !this.#begun);
    byID('account').onclick = () => settings.showModal();
    byID('close').onclick = () => settings.close();
    byID('leave').onclick = guarded(() => logOut('student'));
    byID('restart').onclick = guarded(() => this.#restart(false));
    byID('erase').onclick = guarded(() => this.#restart(true));
    byID('help').onclick = guarded(() => this.#view?.waiting ? call('help', { waiting: false }) : askForHelp());
    byID('guessing').onsubmit = event => {
      event.preventDefault();
      guarded(() => this.#sendGuess())();
    };
  }

  async #sendGuess() {
    const input = byID('guess', HTMLInputElement);
    this.screen.terminal.focus();
    try {
      await call(pathIn(this.#editor.assignment, 'action'), { action: 'guess', guess: input.value });
      input.value = '';
    } catch (error) {
      input.focus();
      throw error;
    }
  }

  /** @param {boolean} erase */
  async #restart(erase) {
    if (erase && !confirm('Delete your cluster and files for this assignment? Submissions are kept.')) return;
    byID('settings', HTMLDialogElement).close();
    if (!erase) await this.#editor.save();
    await call(pathIn(this.#view?.assignment ?? 0, 'restart'), { erase });
    if (erase) await this.#editor.forget();
    if (this.#waiting) this.#connect(); // an open socket reconnects by itself
  }

  /** @param {number} assignment */
  async #open(assignment, route = 'open') {
    await this.#editor.leaveFor(assignment);
    byID('fresh').hidden = true;
    await call(route, { assignment });
    this.#showHome(false);
    if (this.#waiting) this.#connect();
  }

  #connect(text = STARTING) {
    this.#begun = true;
    this.#state(text);
    const live = () => {
      this.#attempts = 0;
      this.#state('');
      show(byID('warning'), sentence(this.#view?.warning ?? '')); // that of a failed request no longer applies
      this.#editor.setConnected(true);
      this.screen.sendSize();
      this.terminals.forgetPasted();
      this.terminals.setRunning(true);
      if (document.activeElement === document.body) this.screen.terminal.focus();
    };
    this.screen.connect('socket?stay', view => this.#show(view), live, code => this.#closed(code));
  }

  /** @param {number} code */
  #closed(code) {
    this.#cluster = '';
    this.#side.showCluster('');
    this.terminals.setRunning(false);
    this.#editor.setConnected(false);
    if (code === PAUSED) return this.#state(IDLE, 'Resume');
    if (code === CLOSED) {
      this.#state('This assignment is not open now. Your work is saved.', 'Continue'); // the next view has the reason
      this.#stopped = this.#view?.assignment ?? 0;
      return this.#followClass();
    }
    if (code === FAILED && this.#view?.retry) {
      this.#state(RETRYING);
      return setTimeout(() => this.#connect(RETRYING), 3000 * (1 + Math.random()));
    }
    if (code === FAILED) return this.#state('Your cluster did not start.', 'Try again');
    if (code === REMOVED) return location.reload();
    this.#checkAccess();
    const text = code === INTERRUPTED ? STARTING : LOST;
    this.#state(text);
    const delay = Math.min(5000, 500 * this.#attempts++) * (1 + Math.random());
    this.#reconnect = setTimeout(() => this.#connect(text), delay);
  }

  /** A socket does not tell why it was refused. On a stalled network, this request must not hold a connection. */
  async #checkAccess() {
    const error = await send('me', undefined, AbortSignal.timeout(5000)).then(async response => {
      if ((await response.json()).link !== this.#link) location.reload();
    }).catch(failure => failure);
    if (error?.cause === 401) location.reload();
    if (error?.cause !== SIGNED_OUT) return;
    clearTimeout(this.#reconnect);
    this.screen.disconnect();
    this.#state(sentence(error));
  }

  /**
   * @param {string} text
   * @param {string} button The label of the button that reconnects, if the page waits for the student.
   */
  #state(text, button = '') {
    this.#waiting = Boolean(button);
    this.#stopped = 0;
    show(byID('connection'), text);
    byID('overlay').hidden = !text;
    byID('resume').hidden = !button;
    show(byID('resume'), button);
    if (button) byID('resume').focus();
  }

  /** @param {View} view */
  #show(view) {
    const before = this.#view, { status } = view;
    this.#showClass(view);
    this.#view = view;
    const { grades, recovery } = /** @type {RecordView} */ (view);
    const restarts = grades?.find(g => g.assignment === view.assignment)?.restarts ?? 0;
    this.#editor.showAssignment({ assignment: view.assignment, restarts, recoveries: recovery?.times ?? 0 });
    if (view.warning !== before?.warning) show(byID('warning'), sentence(view.warning));
    show(byID('watched'), view.watched ? 'Your teacher is watching your terminal' : '');

    byID('guessing').hidden = !status.guessing;
    if (status.guessing && !before?.status.guessing) byID('guess').focus();
    const [label, fraction] = position(status);
    show(byID('position'), label);
    Object.assign(byID('progress'), { value: fraction || 0, hidden: !label });
    this.#showActions(/** @type {RecordView} */ (view));
    this.#checks.show(status);
    const { assignments } = /** @type {RecordView} */ (view);
    const { kind = '', practices } = assignments.find(a => a.id === view.assignment) ?? {};
    const inLesson = kind === 'lesson' || Boolean(practices);
    byID('text').classList.toggle('solved', inLesson && status.solved);
    if (status.pane || view.assignment !== before?.assignment) {
      this.#pane.show(status.pane ?? [], inLesson && status.checks > 0 && !status.solved, view.assignment);
    }
    if (status.cluster || view.assignment !== before?.assignment) { // otherwise the container has yet to report
      this.#editor.showDraft(status.draft ?? '').catch(error => show(byID('warning'), sentence(error)));
    }

    byID('side').hidden = byID('erasing').hidden = Boolean(view.exam);
    if (status.cluster && status.cluster !== this.#cluster) {
      this.#cluster = status.cluster;
      this.#side.showCluster(view.exam ? '' : status.cluster);
      this.#editor.refresh();
      this.terminals.forgetPasted();
    }
    this.#side.showRipple(kind.endsWith('drill') && !status.solved);
  }

  /** @param {RecordView} view */
  #showActions(view) {
    const { status } = view;
    const guided = status.steps > 0 && status.checks === 0;
    const offered = guided ? [] : (status.actions ?? []).filter(action => action !== 'hint' || !status.solved);
    const buttons = [...LABELS].filter(([action]) => offered.includes(action))
      .map(([action, text]) => make('button', { onclick: guarded(() => this.#perform(action)) }, text));
    const { kind, practices } = view.assignments.find(a => a.id === view.assignment) ?? {};
    if (status.pane && !view.exam && (kind === 'lab' || kind === 'playground' && !practices)) {
      buttons.push(make('button', { onclick: guarded(() => this.#restart(true)) }, 'Start over'));
    }
    if (status.solved && !view.exam) {
      const next = nextAssignment(view);
      const onclick = guarded(() => next ? this.#open(next.id) : this.#showHome(true));
      buttons.unshift(make('button', { className: 'primary', title: next?.title ?? 'Course', onclick }, 'Next'));
    }
    show(byID('actions'), ...buttons);
  }

  /**
   * @param {View} view
   * @param {View | undefined} before
   */
  #showAssignments({ assignments, assignment, submitted, done, status, unconfirmed }, before) {
    const open = assignments.filter(a => a.open || a.id === assignment);
    this.#menu.show(open.map(({ id, title }) => ({ id, title: title + (done[id] ? ' ✓' : '') })), assignment);
    document.title = `${this.#home.visible ? 'Course' : open.find(a => a.id === assignment)?.title} - kuberow`;
    this.#submission.show(assignment, submitted[assignment] ?? 0, status.submission, unconfirmed);
    const fresh = before && open.find(a => a.id !== assignment &&
      !before.assignments.some(old => old.id === a.id && old.open));
    if (fresh?.open) {
      this.#fresh = fresh.id;
      show(byID('fresh'), `New: ${fresh.title}`);
      Object.assign(byID('fresh'), { hidden: false, onclick: guarded(() => this.#open(fresh.id)) });
    }
    if (this.#fresh === assignment || !open.some(a => a.id === this.#fresh)) byID('fresh').hidden = true;
  }

  /** @param {string} action */
  async #perform(action) {
    if (action === 'back' && !confirm('Undo all your changes since the exercise began?')) return;
    const counts = !this.#view?.status.solved && !document.querySelector('#practicing');
    const noSolution = this.#view?.status.noSolution;
    if (action === 'solution' && noSolution) throw new Error(noSolution);
    if (action === 'solution' && counts && !confirm(SOLUTION)) return;
    byID('actions').ariaBusy = 'true';
    const request = () => call(pathIn(this.#editor.assignment, 'action'), { action });
    await (action === 'submit' ? this.#submission.send(request) : request())
      .finally(() => byID('actions').ariaBusy = null);
    if (action !== 'check') return;
    this.#pane.makeRoom();
    this.#checks.announce(); // even if nothing has changed
  }
}

async function enter() {
  const me = await call('me');
  const view = await call('view');
  claimTab(me.ripple); // which differs between students, and is not their key
  byID('entrance').hidden = true;
  byID('room').hidden = false;
  Object.assign(window, { room: new Room(me, view) }); // for tests
}

/** @param {Error} error */
function refuse(error) {
  if (error.cause === 401) clearTab();
  byID('entrance').hidden = false;
  show(byID('refusal'), error.message === 'join the class first' ? '' : sentence(error));
  if (document.activeElement === document.body) byID('code').focus();
}

byID('join').onsubmit = event => {
  event.preventDefault();
  const [code, name] = ['code', 'name'].map(id => byID(id, HTMLInputElement).value);
  call('join', { code, name }).then(enter).catch(refuse);
};
logIn('student').then(enter).catch(refuse);
