// Resizing the panes, and moving between them with F6.
import { byID, preference } from './common.js';

// In percent of a pane's parent.
const SMALLEST = 12, LARGEST = 70, STEP = 2;

const DIRECTIONS = new Map([['ArrowLeft', -1], ['ArrowUp', -1], ['ArrowRight', 1], ['ArrowDown', 1]]);

/**
 * A splitter sets the CSS variable that its own --sets names. So the style sheet alone decides where the panes are,
 * and each layout remembers its own sizes.
 */
class Splitter {
  #handle;
  #pane;
  #parent;
  #sign; // 1 if the pane grows when the handle moves right or down

  /** @param {HTMLElement} handle */
  constructor(handle) {
    this.#handle = handle;
    this.#pane = byID(handle.getAttribute('aria-controls') ?? '');
    this.#parent = handle.parentElement ?? document.body;
    this.#sign = handle.previousElementSibling === this.#pane ? 1 : -1;
    handle.onpointerdown = event => this.#drag(event);
    handle.ondblclick = () => this.#store('');
    handle.onkeydown = event => {
      const direction = DIRECTIONS.get(event.key);
      if (event.key === 'Enter') this.#store('');
      if (!direction) return;
      event.preventDefault();
      this.#resize(this.#size + this.#sign * direction * STEP);
    };
    const restore = () => this.#store(preference(this.#variable));
    restore();
    addEventListener('resize', restore);
    new ResizeObserver(() => {
      handle.ariaOrientation = this.#upright ? 'vertical' : 'horizontal';
      handle.ariaValueNow = String(Math.round(this.#size));
    }).observe(this.#pane);
  }

  get #variable() {
    return getComputedStyle(this.#handle).getPropertyValue('--sets').trim();
  }

  get #upright() {
    return this.#handle.offsetHeight > this.#handle.offsetWidth;
  }

  get #size() {
    return this.#percent(this.#pane.offsetWidth, this.#pane.offsetHeight);
  }

  /**
   * @param {number} x
   * @param {number} y
   */
  #percent(x, y) {
    return 100 * (this.#upright ? x / this.#parent.offsetWidth : y / this.#parent.offsetHeight);
  }

  /** @param {PointerEvent} start */
  #drag(start) {
    const size = this.#size;
    start.preventDefault(); // it would select text
    this.#handle.setPointerCapture(start.pointerId);
    this.#parent.classList.add('resizing');
    this.#handle.onpointermove = ({ x, y }) =>
      this.#resize(size + this.#sign * this.#percent(x - start.x, y - start.y));
    this.#handle.onlostpointercapture = () => {
      this.#handle.onpointermove = null;
      this.#parent.classList.remove('resizing');
    };
  }

  /** @param {number} size */
  #resize(size) {
    this.#store(`${Math.min(LARGEST, Math.max(SMALLEST, size)).toFixed(1)}%`);
  }

  /** @param {string} value Empty for the default. */
  #store(value) {
    this.#parent.style.setProperty(this.#variable, value);
    preference(this.#variable, value);
  }
}

// Each stop of F6, and the element that gets the focus there if it is not the pane itself.
const STOPS = [
  ['#room header', '#assignment'], ['#instructions', '#text article:last-child'], ['#checks', ''],
  ['#tools', '#files'], ['#unsaved', 'button:not([hidden])'], ['#drafting', '#save-draft'],
  ['#editor', '.cm-content'], ['#screen', 'textarea'], ['#second', 'textarea'], ['#side', '[aria-selected=true]'],
];

/** @param {boolean} backward */
function switchPane(backward) {
  const stops = STOPS.flatMap(([outer, inner]) => {
    const pane = document.querySelector(outer);
    const target = inner ? pane?.querySelector(inner) : pane;
    return pane?.clientHeight && target instanceof HTMLElement ? [{ pane, target }] : [];
  });
  const at = stops.findLastIndex(({ pane }) => pane.contains(document.activeElement)); // the innermost
  stops.at(backward ? Math.max(at, 0) - 1 : (at + 1) % stops.length)?.target.focus();
}

export function setUpLayout() {
  for (const handle of document.querySelectorAll('div')) {
    if (handle.role === 'separator') new Splitter(handle);
  }
  addEventListener('keydown', event => {
    if (event.key !== 'F6') return;
    event.preventDefault();
    switchPane(event.shiftKey);
  });
  // From ../ripple.js and the runner's pane_keys.go. A frame can only give up a focus that it has.
  addEventListener('message', ({ source, data }) => {
    const frame = document.activeElement;
    if (!(frame instanceof HTMLIFrameElement) || source !== frame.contentWindow) return;
    if (data === 'next pane' || data === 'previous pane') switchPane(data === 'previous pane');
  });
}
