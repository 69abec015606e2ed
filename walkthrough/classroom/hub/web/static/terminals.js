// The student's two terminals. The first one's connection also carries the view, so the room manages it.
import { byID, preference, Screen, sentence, show } from './common.js';

/** @type {typeof import('@xterm/addon-fit').FitAddon} */
const FitAddon = /** @type {any} */ (window).FitAddon.FitAddon;

const RETRY_DELAY = 2000;

export class Terminals {
  first = new Screen(false);
  /** @type {Screen | undefined} */
  second;
  #running = false; // the container is
  #retry = 0;
  #onOutput;
  #lastUsed = this.first;
  /** @type {Map<Screen, string>} The pasted commands after which nothing was typed, not even Enter. */
  #pasted = new Map();

  /** @param {() => void} onOutput Called for each line. */
  constructor(onOutput) {
    this.#onOutput = onOutput;
    this.#setUp(this.first, byID('screen'));
    byID('split').onclick = () => {
      this.#showSecond(Boolean(byID('second').hidden));
      this.focus();
    };
    const reader = byID('reader', HTMLInputElement);
    reader.checked = preference('reader') === 'true';
    reader.onchange = () => {
      preference('reader', String(reader.checked));
      this.#describe();
    };
    this.#showSecond(preference('second') === 'true');
    this.#lastUsed = this.first;
  }

  focus() {
    this.#lastUsed.terminal.focus();
  }

  /** @param {string} command */
  paste(command) {
    const screen = this.#lastUsed;
    if (this.#pasted.get(screen) !== command) screen.terminal.paste(command);
    this.#pasted.set(screen, command);
    this.focus();
  }

  /** Call this when the shells may have lost their input, so that the same command can be pasted again. */
  forgetPasted() {
    this.#pasted.clear();
  }

  /**
   * The second terminal is connected only while the first is, so it never starts a container.
   * @param {boolean} running
   */
  setRunning(running) {
    this.#running = running;
    this.#connectSecond();
  }

  /**
   * @param {Screen} screen
   * @param {HTMLElement} box
   */
  #setUp(screen, box) {
    const fit = new FitAddon();
    const { terminal } = screen;
    terminal.loadAddon(fit);
    terminal.onResize(() => screen.sendSize());
    terminal.onData(() => this.#pasted.delete(screen));
    terminal.onLineFeed(this.#onOutput);
    terminal.textarea?.addEventListener('focus', () => {
      this.#lastUsed = screen;
      screen.sendSize(); // another tab may have resized it
    });
    new ResizeObserver(() => box.hidden || fit.fit()).observe(box);
    // The terminal needs Tab, and Ctrl-C unless there is a selection to copy.
    terminal.attachCustomKeyEventHandler(({ key, ctrlKey }) =>
      key !== 'F6' && !(ctrlKey && (key === 'v' || key === 'c' && terminal.hasSelection())));
  }

  /** Applies the screen reader mode. While it is off, the terminal's label is all that a screen reader gets. */
  #describe() {
    const on = byID('reader', HTMLInputElement).checked;
    const advice = on ? '' : ' To hear the output, turn on screen reader mode under your name in the header.';
    for (const screen of [this.first, this.second]) {
      if (!screen?.terminal.textarea) continue;
      screen.terminal.options.screenReaderMode = on;
      const name = screen === this.first ? 'Terminal' : 'Second terminal';
      screen.terminal.textarea.ariaLabel = `${name}. F6 moves to the next pane.${advice}`;
    }
  }

  /** @param {boolean} shown */
  #showSecond(shown) {
    preference('second', String(shown));
    byID('split').ariaPressed = String(shown);
    byID('second').hidden = !shown;
    if (shown && !this.second) {
      this.second = new Screen(false, byID('second-terminal'));
      this.#setUp(this.second, byID('second'));
    }
    this.#lastUsed = shown && this.second ? this.second : this.first;
    this.#describe();
    this.#connectSecond();
  }

  #connectSecond(reason = 'Connecting…') {
    const { second } = this;
    const state = byID('second-state');
    clearTimeout(this.#retry);
    second?.disconnect();
    show(state, this.#running ? reason : '');
    if (!second || byID('second').hidden || !this.#running) return;
    const onLive = () => {
      reason = 'Reconnecting…';
      show(state);
      this.#pasted.delete(second);
      second.sendSize();
    };
    second.connect('second', view => reason = sentence(view.warning), onLive, () => {
      show(state, reason);
      this.#retry = setTimeout(() => this.#connectSecond(reason), RETRY_DELAY);
    });
  }
}
