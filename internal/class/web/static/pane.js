// The instructions. They come from the student's container, so only harmless elements of them are copied.
import { byID, make } from './common.js';

const TAGS = new Set('p h1 h2 h3 h4 pre code em strong ul ol li blockquote table thead tbody tr th td br hr'
  .split(' '));
const CLASSES = new Set(['lines', 'strong', 'good', 'missing']);

export class Pane {
  #element = byID('text');
  /** @type {string[]} */
  #shown = [];
  #paste;

  /** @param {(command: string) => void} paste */
  constructor(paste) {
    this.#paste = paste;
  }

  /** @param {string[]} replies */
  show(replies) {
    let kept = this.#shown.findIndex((reply, i) => reply !== replies[i]);
    if (kept < 0) kept = this.#shown.length;
    this.#shown = replies;
    while (this.#element.children.length > kept) this.#element.lastElementChild?.remove();
    const added = replies.slice(kept).map(reply =>
      make('article', {}, ...this.#copyChildren(new DOMParser().parseFromString(reply, 'text/html').body)));
    this.#element.append(...added);
    if (added.length) this.#element.scrollTop = (kept ? added[0] : added[added.length - 1]).offsetTop - 12;
  }

  /**
   * @param {Node} parent
   * @returns {(Node | string)[]}
   */
  #copyChildren(parent) {
    return [...parent.childNodes].map(node => node instanceof Element ? this.#copy(node) : node.textContent ?? '');
  }

  /** @param {Element} from */
  #copy(from) {
    const href = from.getAttribute('href') ?? '', tag = from.localName;
    if (tag === 'img') return from.getAttribute('alt') ?? '';
    if (from.className === 'command') {
      const command = (from.textContent ?? '').replace(/[^\P{Cc}\n]/gu, '');
      const onclick = () => this.#paste(command);
      return make('button', { className: 'command', title: 'Paste into the terminal', onclick }, command);
    }
    const to = tag === 'a' && /^https?:\/\//.test(href) ? make('a', { href, target: '_blank', rel: 'noreferrer' })
      : document.createElement(TAGS.has(tag) ? tag : 'span');
    if (CLASSES.has(from.className)) to.className = from.className;
    if (to instanceof HTMLOListElement) to.start = Number(from.getAttribute('start') ?? 1);
    to.append(...this.#copyChildren(from));
    return to;
  }
}
