// The file editor. It saves as the student types, and never overwrites what a command has written meanwhile.
import { CodeArea } from './code.js';
import { byID, call, guarded, make, sentence, show } from './common.js';

const SAVE_DELAY = 300;

export class Editor {
  #menu = byID('files', HTMLSelectElement);
  #area = new CodeArea(byID('editor'), {
    edit: () => this.#edited(), save: () => this.save(), focus: () => this.refresh(),
  });
  #name = '';
  #draft = ''; // the file for which a command waits; see runner/editing.go
  #onDisk = '';
  #unchanged = ''; // the same text as the area has it, without carriage returns
  #timer = 0;
  #queue = Promise.resolve();

  /** @param {() => void} focusTerminal */
  constructor(focusTerminal) {
    for (const [id, save] of /** @type {const} */ ([['save-draft', true], ['cancel-draft', false]])) {
      byID(id).onclick = guarded(() => this.#finishDraft(save).then(focusTerminal));
    }
    this.#menu.onchange = guarded(() => this.#open(this.#menu.value));
    this.#menu.onfocus = this.#menu.onpointerenter = () => this.refresh();
    byID('reload').onclick = guarded(() => this.#load(this.#name));
    byID('create').onclick = guarded(async () => {
      const name = prompt('Name of the new file', 'app.yaml')?.trim();
      if (!name) return;
      await call('file', { name, text: '' });
      await this.#open(name);
      this.#area.focus();
    });
    addEventListener('beforeunload', event => this.dirty && event.preventDefault());
  }

  get dirty() {
    return this.#area.value !== this.#unchanged;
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

  /** @param {boolean} save */
  async #finishDraft(save) {
    const name = this.#draft;
    if (this.#name !== name) await this.#open(name).catch(error => save && Promise.reject(error));
    await this.save();
    if (this.dirty && save) throw new Error('your edits are not saved; copy or discard them first');
    try {
      await call('draft', { name, text: this.#onDisk, save });
      await this.#enqueue(async () => this.#name === name ? this.#load('') : undefined);
    } finally {
      await this.refresh();
    }
  }

  /** Updates the list of files and the open one, or saves that if it has edits. */
  refresh() {
    if (this.dirty) return this.save();
    return this.#enqueue(async () => {
      /** @type {string[]} */
      const names = await call('files');
      if (this.#draft && !names.includes(this.#draft)) names.push(this.#draft); // the list has a limit
      if (!this.dirty) await this.#load(names.includes(this.#name) ? this.#name : '');
      show(this.#menu, ...['', ...names].map(name => make('option', { value: name }, name || '(none open)')));
      this.#menu.value = this.#name;
    });
  }

  save() {
    return this.#enqueue(async () => {
      const text = this.#area.value;
      if (!this.#name) return;
      try {
        if (this.dirty) {
          await call('file', { name: this.#name, text, before: this.#onDisk });
          this.#onDisk = this.#unchanged = text;
        }
        if (!this.dirty) this.#reportSaved();
      } catch (error) {
        this.#report(`Not saved. ${sentence(error)}`, true);
      }
    });
  }

  /** Saves and closes the file. It fails if that would lose edits. */
  async close() {
    await this.save();
    if (this.dirty) throw new Error(`${this.#name} has unsaved edits; copy or discard them first`);
    await this.#load('');
  }

  /** @param {string} name */
  async #open(name) {
    try {
      await this.close();
      const loaded = this.#queue.then(() => this.#load(name)); // so that no refresh closes it again
      await this.#enqueue(() => loaded);
      await loaded;
    } finally {
      await this.refresh();
      this.#menu.value = this.#name;
    }
  }

  /** @param {string} name */
  async #load(name) {
    const before = this.#area.value, text = name && await call(`file?name=${encodeURIComponent(name)}`);
    if (this.#area.value !== before) return; // the student typed meanwhile
    if (name !== this.#name || text !== this.#onDisk || this.dirty) {
      this.#area.open(name, text, name === this.#draft); // kubectl reports a rejection in one long line
    }
    this.#name = name;
    this.#onDisk = text;
    this.#unchanged = this.#area.value;
    byID('editor').hidden = !name;
    this.#reportSaved();
  }

  #reportSaved() {
    this.#report(this.#name && (this.#name === this.#draft ? 'Draft saved' : 'Saved'));
  }

  /**
   * Runs one request at a time. A refresh that fails is repeated by the next.
   * @param {() => Promise<void>} task
   */
  #enqueue(task) {
    return this.#queue = this.#queue.then(task).catch(() => {});
  }

  /** @param {string} text */
  #report(text, failed = false) {
    show(byID('saved'), text);
    byID('saved').classList.toggle('bad', failed);
    byID('reload').hidden = !failed;
  }

  #edited() {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.save(), SAVE_DELAY);
    this.#report('Saving…');
  }
}
