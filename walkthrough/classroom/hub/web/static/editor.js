// The file editor. It saves as the student types. It never overwrites what a command has written meanwhile, and never
// drops a text that may exist nowhere else: the student decides both.
import { CodeArea } from './code.js';
import { byID, guarded, make, save, sentence, show } from './common.js';
import { forgetSaves, rememberSave, rescueSaves } from './recent-saves.js';
import { callBriefly, listFiles, pathIn, WorkingFile } from './working-file.js';

const SAVE_DELAY = 300;
const RETRY_DELAY = 2000;

const NOT_APPLIED = 'The command that waited for this text has ended. Run it again, and copy your changes.';

export class Editor {
  #menu = byID('files', HTMLSelectElement);
  #area = new CodeArea(byID('editor'), {
    edit: () => this.#edited(), save: () => this.save(), focus: () => this.refresh(),
  });
  #assignment = 0; // that the page shows; an unsaved file can belong to another
  #attempt = { assignment: 0, restarts: 0, recoveries: 0 }; // at that assignment
  #draft = ''; // the file for which a command waits; see runner/editing.go
  #connected = false;
  #timer = 0;
  #queue = Promise.resolve();

  /** @type {WorkingFile | undefined} The open file, which the remaining fields describe. */
  #file;
  /** @type {string | undefined} The area's text as the file has it. Unknown after a failed save or in a conflict. */
  #saved = '';
  #interrupted = false; // since the file was last read, so its container may have returned to an earlier save
  #awaited = false; // by a command, now or earlier
  #conflict = '';
  #failure = '';
  #backup = ''; // the file that got the other text of a conflict

  /**
   * @param {() => void} focusTerminal
   * @param {(assignment: number) => Promise<void>} reopen
   */
  constructor(focusTerminal, reopen) {
    for (const [id, apply] of /** @type {const} */ ([['save-draft', true], ['cancel-draft', false]])) {
      byID(id).onclick = guarded(() => this.#finishDraft(apply).then(focusTerminal));
    }
    this.#menu.onchange = guarded(() => this.#open(this.#menu.value));
    this.#menu.onfocus = this.#menu.onpointerenter = () => this.refresh();
    byID('keep').onclick = guarded(() => this.#enqueue(() => this.#keep()));
    byID('return').onclick = guarded(() => this.#file && reopen(this.#file.assignment));
    byID('download-text').onclick = () => save(new Blob([this.#area.value]), this.#name.split('/').at(-1) ?? '');
    byID('reload').onclick = guarded(() => this.#enqueue(() => this.#discard()));
    byID('create').onclick = guarded(async () => {
      const name = prompt('Name of the new file', 'app.yaml')?.trim();
      if (!name) return;
      await new WorkingFile(this.#assignment, name).create('');
      await this.#open(name);
      this.#area.focus();
    });
    addEventListener('beforeunload', event => this.dirty && event.preventDefault());
  }

  get assignment() {
    return this.#assignment;
  }

  get dirty() {
    return this.#area.value !== this.#saved;
  }

  get #name() {
    return this.#file?.name ?? '';
  }

  get #elsewhere() {
    return Boolean(this.#file) && this.#file?.assignment !== this.#assignment;
  }

  /** @param {import('./recent-saves.js').Attempt} attempt */
  showAssignment(attempt) {
    const { assignment } = this.#attempt = attempt;
    if (assignment === this.#assignment) return;
    this.#assignment = assignment;
    this.#report();
    if (this.#file) this.save();
  }

  /** @param {boolean} connected */
  setConnected(connected) {
    this.#connected = connected;
    this.#interrupted = true;
    if (connected) this.refresh();
  }

  /**
   * Opens the file for which a command has begun to wait.
   * @param {string} draft Empty if there is none.
   */
  async showDraft(draft) {
    if (draft === this.#draft) return;
    this.#draft = draft;
    byID('drafting').hidden = !draft;
    if (!draft || draft === this.#name) return this.refresh();
    await this.#open(draft);
    this.#area.focus();
  }

  /** @param {boolean} apply */
  async #finishDraft(apply) {
    const name = this.#draft;
    if (this.#name !== name) await this.#open(name).catch(error => apply && Promise.reject(error));
    try {
      await this.#enqueue(async () => {
        await this.#synchronize(false);
        if (this.dirty && apply) throw new Error('your edits are not saved; keep or discard them first');
        await callBriefly(pathIn(this.#assignment, 'draft'), { name, text: this.#file?.known ?? '', save: apply });
        if (this.#name === name && !(apply && this.dirty)) this.#show();
      });
    } finally {
      await this.refresh();
    }
  }

  /** Updates the open file and the list of files. */
  refresh() {
    return this.#enqueue(async () => {
      await this.#synchronize(true);
      if (this.#connected) await this.#rescue();
      const names = await listFiles(this.#assignment).catch(() => undefined); // the next refresh tries again
      if (!names) return;
      const offered = new Set(['', ...names, this.#draft, this.#name]); // the list has a limit
      show(this.#menu, ...[...offered].map(name => make('option', { value: name }, name || '(none open)')));
      this.#menu.value = this.#name;
    });
  }

  async #rescue() {
    const held = this.dirty && !this.#elsewhere ? this.#name : '';
    const copies = await rescueSaves(this.#attempt, held).catch(() => []);
    if (!copies.length) return;
    show(byID('warning'), `The restored save lacks your last edits. They are in ${copies.join(', ')}.`);
  }

  save() {
    return this.#enqueue(() => this.#synchronize(false));
  }

  /**
   * Saves the file, or fails. It closes once the page shows another assignment.
   * @param {number} next The assignment that is about to open. Its own file can be saved afterwards.
   */
  async leaveFor(next) {
    if (this.#file?.assignment !== next) await this.#enqueue(() => this.#requireSaved());
  }

  /** Closes a file that the student has chosen to delete. */
  forget() {
    forgetSaves(this.#assignment);
    return this.#enqueue(async () => this.#elsewhere ? undefined : this.#show());
  }

  async #requireSaved() {
    await this.#synchronize(false);
    if (this.dirty) throw new Error(`the file ${this.#name} has unsaved edits; keep or discard them first`);
  }

  /** @param {string} name */
  async #open(name) {
    try {
      await this.#enqueue(async () => {
        if (name === this.#name && !this.#elsewhere) return;
        const file = name ? new WorkingFile(this.#assignment, name) : undefined;
        const text = await file?.read();
        if (file && text === undefined) throw new Error(`the file ${name} no longer exists`);
        await this.#requireSaved();
        this.#show(file, text);
      });
    } finally {
      await this.refresh();
      this.#menu.value = this.#name;
    }
  }

  /**
   * Replaces the area's text. Without a file, it closes the editor.
   * @param {WorkingFile} [file]
   */
  #show(file, text = '') {
    if (file !== this.#file) this.#awaited = false;
    this.#file = file;
    if (file) file.known = text;
    this.#area.open(this.#name, text, this.#name === this.#draft); // kubectl reports a rejection in one long line
    this.#saved = this.#area.value;
    this.#interrupted = !this.#connected;
    this.#conflict = this.#failure = this.#backup = '';
    byID('editor').hidden = !file;
    this.#menu.value = this.#name;
    this.#report();
  }

  /**
   * Saves the area's edits, or loads those of the file. It repeats itself until it succeeds.
   * @param {boolean} reads Whether to read the file even if nothing suggests that it has changed.
   */
  async #synchronize(reads) {
    const file = this.#file;
    if (!file) return;
    if (this.#elsewhere) return this.dirty ? this.#report() : this.#show();
    try {
      if (reads || this.#interrupted || this.#saved === undefined) await this.#compare(file);
      if (this.dirty && !this.#conflict) await this.#write(file);
      this.#failure = '';
    } catch (error) {
      this.#failure = sentence(error);
      if (this.dirty) this.#saveAfter(RETRY_DELAY);
    }
    this.#report();
  }

  /** @param {WorkingFile} file */
  async #compare(file) {
    const interrupted = this.#interrupted;
    this.#interrupted = !this.#connected;
    const text = await file.read().catch(error => {
      this.#interrupted ||= interrupted;
      throw error;
    });
    const mayBeOlder = interrupted || this.#interrupted;
    if (text !== undefined && (file.isOwn(text) || text === this.#area.value)) {
      if (text !== file.known || this.#saved === undefined) this.#saved = text.replace(/\r\n?/g, '\n');
      file.known = text;
      this.#conflict = '';
    } else if (!this.dirty && !mayBeOlder) { // a command has changed or deleted it
      this.#show(text === undefined ? undefined : file, text);
    } else {
      this.#saved = undefined;
      const what = text === undefined ? 'no longer exists' : 'now has another text';
      this.#conflict = `The file ${file.name} ${what}. It was changed elsewhere, or restored from an earlier save.`;
    }
  }

  /** @param {WorkingFile} file */
  async #write(file) {
    const text = this.#area.value;
    const attempt = this.#attempt;
    this.#saved = undefined;
    await file.write(text);
    this.#saved = text;
    if (!this.#awaited) rememberSave(file, attempt);
  }

  /** Ends a conflict with the area's text. The file's may exist nowhere else either, so it gets a copy. */
  async #keep() {
    const file = this.#file;
    if (!file) return;
    const other = await file.read();
    this.#backup = other && !file.isOwn(other) ? await file.backUp(other) : '';
    file.known = other ?? '';
    await this.#write(file);
    this.#conflict = this.#failure = '';
    this.#report();
    this.#area.focus();
  }

  async #discard() {
    const file = this.#elsewhere ? undefined : this.#file;
    const text = await file?.read().catch(() => undefined); // the assignment may have closed
    if (file) forgetSaves(file.assignment, file.name);
    this.#show(text === undefined ? undefined : file, text);
  }

  /**
   * Runs one task at a time.
   * @param {() => Promise<void>} task
   */
  #enqueue(task) {
    const done = this.#queue.then(task);
    this.#queue = done.catch(() => {}); // the caller gets the error
    return done;
  }

  #report() {
    const isDraft = Boolean(this.#draft) && this.#name === this.#draft;
    this.#awaited ||= isDraft;
    const foreign = this.#elsewhere && `The file ${this.#name} belongs to the assignment that was open before.`;
    const problem = this.dirty ? foreign || this.#conflict || this.#failure : '';
    const abandoned = this.#awaited && !isDraft;
    let state = isDraft ? 'Draft saved' : 'Saved';
    if (this.#backup) state += `. The other text is in ${this.#backup}.`;
    if (abandoned) state = 'Not applied';
    if (this.dirty) state = problem ? 'Not saved' : 'Saving…';
    show(byID('saved'), this.#file ? state : '');
    byID('saved').classList.toggle('bad', Boolean(problem) || abandoned);
    show(byID('unsaved-reason'), problem || (abandoned ? NOT_APPLIED : ''));
    byID('unsaved').hidden = !problem && !abandoned;
    byID('keep').hidden = !problem || problem !== this.#conflict;
    byID('return').hidden = !problem || !foreign;
    byID('download-text').hidden = byID('reload').hidden = !problem;
  }

  /** @param {number} delay */
  #saveAfter(delay) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.save(), delay);
  }

  #edited() {
    this.#backup = '';
    this.#saveAfter(SAVE_DELAY);
    this.#report();
  }
}
