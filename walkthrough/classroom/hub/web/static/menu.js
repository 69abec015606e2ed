// The assignment menu. Opening an assignment replaces the container, so the keyboard only browses until Enter or Open.
import { byID, guarded, make, show } from './common.js';

export class AssignmentMenu {
  #menu = byID('assignment', HTMLSelectElement);
  #button = byID('open');
  #current = '';

  /** @param {(assignment: number) => Promise<void>} open */
  constructor(open) {
    let byKeyboard = false;
    const confirm = guarded(async () => {
      this.#menu.focus();
      this.#button.hidden = true;
      await open(Number(this.#menu.value)).finally(() => this.#reset());
    });
    this.#button.onclick = confirm;
    this.#menu.onpointerdown = () => { byKeyboard = false; };
    this.#menu.onkeydown = event => {
      byKeyboard = true;
      if (event.key === 'Escape') this.#reset();
      if (event.key !== 'Enter' || this.#button.hidden) return;
      event.preventDefault();
      confirm();
    };
    this.#menu.onchange = () => {
      if (byKeyboard) this.#button.hidden = this.#menu.value === this.#current;
      else confirm();
    };
    addEventListener('focusin', ({ target }) => {
      if (target !== this.#menu && target !== this.#button) this.#reset();
    });
  }

  /**
   * @param {{ id: number, title: string }[]} assignments
   * @param {number} current
   */
  show(assignments, current) {
    const browsed = this.#menu.value;
    this.#current = String(current);
    show(this.#menu, ...assignments.map(({ id, title }) => make('option', { value: String(id) }, title)));
    this.#menu.value = browsed;
    if (this.#button.hidden || !this.#menu.value) this.#reset();
  }

  #reset() {
    this.#menu.value = this.#current;
    this.#button.hidden = true;
  }
}
