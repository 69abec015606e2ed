// The instructions. They come from the student's container, so only harmless elements of them are copied.
import { byID, call, make } from './common.js';

const TAGS = new Set('p h1 h2 h3 h4 pre code em strong ul ol li blockquote table thead tbody tr th td br hr'
  .split(' '));
const CLASSES = new Set(['lines', 'strong', 'good', 'missing', 'language-wrap']);
const WEB_ADDRESS = /^https?:\/\//;

/**
 * Returns an image of the teacher's folder, which the hub supplies. One from another site becomes a link, because
 * loading it would tell that site who is in the class.
 * @param {string} address
 * @param {string} alt
 */
function image(address, alt) {
  if (WEB_ADDRESS.test(address)) {
    return make('a', { href: address, target: '_blank', rel: 'noreferrer' }, alt || address);
  }
  const place = make('span', {}, alt);
  call(`image?address=${encodeURIComponent(address)}`).then(
    src => place.replaceChildren(make('img', { src, alt })),
    error => place.append(make('span', { className: 'soft' }, ` (${error.message})`)));
  return place;
}

/**
 * Lets a long path break after its dots and slashes.
 * @param {string} path
 */
const pathParts = path => path.split(/(?<=[./])/).flatMap((part, i) => i ? [make('wbr', {}), part] : [part]);

/**
 * Keeps short words of code in one piece. A line that ended after the -- of a flag would read as another command.
 * @param {string} code
 */
const words = code => code.split(/(\s+)/)
  .flatMap(word => /^\S{1,26}$/.test(word) ? [make('span', { className: 'word' }, word)] : pathParts(word));

export class Pane {
  #element = byID('text');
  /** @type {string[]} */
  #shown = [];
  #paste;

  /** @param {(command: string) => void} paste */
  constructor(paste) {
    this.#paste = paste;
    new ResizeObserver(() => this.#markScrollers()).observe(this.#element);
  }

  /** @param {string[]} replies */
  show(replies) {
    let kept = this.#shown.findIndex((reply, i) => reply !== replies[i]);
    if (kept < 0) kept = this.#shown.length;
    this.#shown = replies;
    while (this.#element.children.length > kept) this.#element.lastElementChild?.remove();
    const added = replies.slice(kept).map(reply => make('article', { tabIndex: -1 },
      ...this.#copyChildren(new DOMParser().parseFromString(reply, 'text/html').body)));
    this.#element.append(...added);
    if (added.length) this.#element.scrollTop = (kept ? added[0] : added[added.length - 1]).offsetTop - 12;
    if (added.length) this.#markScrollers();
  }

  /** Lets the keyboard reach the blocks that are wider than the pane. */
  #markScrollers() {
    for (const block of this.#element.querySelectorAll('pre, .scroll')) {
      if (block.scrollWidth > block.clientWidth) block.setAttribute('tabindex', '0');
      else block.removeAttribute('tabindex');
    }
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
    if (tag === 'img') return image(from.getAttribute('src') ?? '', from.getAttribute('alt') ?? '');
    if (tag === 'thead' && !from.textContent?.trim()) return '';
    if (from.className === 'command') {
      const command = (from.textContent ?? '').replace(/[^\P{Cc}\n]/gu, '');
      const onclick = () => this.#paste(command);
      return make('button', { className: 'command', title: 'Paste into the terminal', onclick }, ...words(command));
    }
    const to = tag === 'a' && WEB_ADDRESS.test(href) ? make('a', { href, target: '_blank', rel: 'noreferrer' })
      : document.createElement(TAGS.has(tag) ? tag : 'span');
    if (CLASSES.has(from.className)) to.className = from.className;
    if (to instanceof HTMLOListElement) to.start = Number(from.getAttribute('start') ?? 1);
    to.append(...this.#copyChildren(from));
    const wraps = !from.closest('pre') || from.className === 'language-wrap';
    if (tag === 'code' && wraps) to.replaceChildren(...words(from.textContent ?? ''));
    return tag === 'table' ? make('div', { className: 'scroll' }, to) : to;
  }
}
