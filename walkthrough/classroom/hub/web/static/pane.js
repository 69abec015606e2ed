// The instructions. They come from the student's container, so only harmless elements of them are copied.
import { codeBlock, commandBlock } from './code-block.js';
import { byID, call, make, preference } from './common.js';

const TAGS = new Set('p h1 h2 h3 h4 pre code em strong ul ol li blockquote table thead tbody tr th td br hr'
  .split(' '));
const CLASSES = new Set(['lines', 'strong', 'good', 'missing']);
const MARGIN = 12; // in pixels, around the text that is scrolled into view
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
 * Keeps short words of code in one piece, except absolute paths. A line that ended after the -- of a flag would read
 * as another command.
 * @param {string} code
 */
const words = code => code.split(/(\s+)/)
  .flatMap(word => /^[^\s/]\S{0,25}$/.test(word) ? [make('span', { className: 'word' }, word)] : pathParts(word));

/**
 * Continues each long line of a report, such as a drill's review, to the right of its own indentation.
 * @param {string} report
 */
const wrappedLines = report => report.split(/(?<=\n)/).map(line => {
  const span = make('span', { className: 'line' }, ...words(line));
  span.style.setProperty('--hang', `${line.search(/[^ -]|$/) + 2}ch`);
  return span;
});

/** @param {Element | undefined} reply */
const lastHeading = reply => [...reply?.querySelectorAll(':scope > h2') ?? []].at(-1);

export class Pane {
  #element = byID('text');
  /** @type {string[]} */
  #shown = [];
  #paste;
  /** @type {HTMLElement | undefined} Where the reader should begin: the newest reply, or the task in it. */
  #start;
  #reserves = false; // the checklist leaves room for the text from there on
  #top = 0; // the scroll position until the reader changes it
  /** @type {{ reply: HTMLElement, task: Node[] } | undefined} A task that waits for Continue, and its place. */
  #held;
  #continued = ''; // the preference that records Continue for this assignment

  /**
   * @param {(command: string) => void} paste
   * @param {() => void} begin Called when the student continues to the exercise.
   */
  constructor(paste, begin) {
    this.#paste = paste;
    new ResizeObserver(() => requestAnimationFrame(() => this.#layOut())).observe(this.#element);
    byID('continue').onclick = () => {
      preference(this.#continued, 'yes');
      this.#release();
      this.#scrollTo(this.#parts().task, true);
      begin();
    };
    byID('to-explanation').onclick = () => this.#visit(this.#parts().explanation);
    byID('to-task').onclick = () => this.#visit(this.#parts().task);
  }

  /**
   * @param {string[]} replies
   * @param {boolean} exercising A lesson has reached its exercise, whose task is the last section of a reply.
   * @param {number} assignment
   */
  show(replies, exercising, assignment) {
    let kept = this.#shown.findIndex((reply, i) => reply !== replies[i]);
    if (kept < 0) kept = this.#shown.length;
    if (kept === replies.length && kept === this.#shown.length) return;
    this.#release(); // a student who asks for a hint, or solves the exercise, has continued
    this.#shown = replies;
    this.#continued = `continued ${assignment}`;
    if (replies.length && !exercising) preference(this.#continued, '');
    while (this.#element.children.length > kept) this.#element.lastElementChild?.remove();
    const added = replies.slice(kept).map(reply => make('article', { tabIndex: -1 },
      ...this.#copyChildren(new DOMParser().parseFromString(reply, 'text/html').body)));
    this.#element.append(...added);
    byID('parts').hidden = !exercising;
    if (!added.length) return;
    const newest = added[added.length - 1];
    const { task, explanation } = exercising ? this.#parts() : {};
    byID('to-explanation').hidden = !explanation;
    if (task && explanation === newest && !preference(this.#continued)) this.#hold(newest, task);
    else if (task && newest.contains(task)) this.#scrollTo(task, true);
    else this.#scrollTo(kept ? added[0] : newest, exercising);
  }

  /** Finds the task's heading, and the reply that explains the last command. A resumed attempt may lack that. */
  #parts() {
    const replies = [...this.#element.querySelectorAll('article')];
    const task = /** @type {HTMLElement | undefined} */ (lastHeading(replies.findLast(lastHeading)));
    const explanation = replies.find(reply => {
      const heading = lastHeading(reply);
      return heading?.previousElementSibling && heading.textContent === task?.textContent;
    });
    return { task, explanation };
  }

  /**
   * Takes the task out of a reply, so that the explanation before it stays in view.
   * @param {HTMLElement} reply
   * @param {HTMLElement} heading
   */
  #hold(reply, heading) {
    const nodes = [...reply.childNodes];
    const task = nodes.slice(nodes.indexOf(heading));
    for (const node of task) node.remove();
    this.#held = { reply, task };
    byID('parts').hidden = true;
    byID('reading').hidden = false;
    this.#scrollTo(reply, false);
  }

  #release() {
    if (!this.#held) return;
    this.#held.reply.append(...this.#held.task);
    this.#held = undefined;
    byID('parts').hidden = false;
    byID('reading').hidden = true;
  }

  /** @param {HTMLElement} [part] */
  #visit(part) {
    part?.closest('article')?.focus({ preventScroll: true });
    this.#scrollTo(part, true);
  }

  /**
   * @param {HTMLElement | undefined} start
   * @param {boolean} reserves
   */
  #scrollTo(start, reserves) {
    this.#start = start;
    this.#reserves = reserves;
    this.#top = this.#element.scrollTop;
    this.#layOut();
  }

  /** Gives the checklist its full height, until the next reply. */
  makeRoom() {
    this.#reserves = false;
    this.#layOut();
  }

  /** @param {HTMLElement | null} [part] */
  #topOf(part) {
    return (part?.offsetTop ?? 0) - MARGIN;
  }

  #layOut() {
    const pane = this.#element, last = this.#start?.matches('h2') ? this.#start.parentElement : pane.lastElementChild;
    const unmoved = Math.abs(Math.min(this.#top, pane.scrollHeight - pane.clientHeight) - pane.scrollTop) < 2;
    const bottom = last instanceof HTMLElement ? last.offsetTop + last.offsetHeight + MARGIN : 0;
    pane.style.flexBasis = this.#reserves ? `${bottom - this.#topOf(this.#start)}px` : '';
    if (unmoved) {
      pane.scrollTop = this.#topOf(this.#start);
      this.#top = pane.scrollTop;
    }
    // The style sheet keeps the question in view during a guess. A long one would cover the text that leads up to it.
    const question = pane.querySelector('article:last-child > p:last-child');
    question?.classList.toggle('question', question.clientHeight < pane.clientHeight * .6);
    // The keyboard must reach the blocks that are wider than the pane.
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
      return commandBlock(command, this.#paste);
    }
    const to = tag === 'a' && WEB_ADDRESS.test(href) ? make('a', { href, target: '_blank', rel: 'noreferrer' })
      : document.createElement(TAGS.has(tag) ? tag : 'span');
    if (CLASSES.has(from.className)) to.className = from.className;
    if (to instanceof HTMLOListElement) to.start = Number(from.getAttribute('start') ?? 1);
    to.append(...this.#copyChildren(from));
    if (tag === 'code' && !from.closest('pre')) to.replaceChildren(...words(from.textContent ?? ''));
    if (from.className === 'language-wrap') to.replaceChildren(...wrappedLines(from.textContent ?? ''));
    if (tag === 'pre' && from.querySelector('code:not(.language-wrap)')) return codeBlock(to);
    return tag === 'table' ? make('div', { className: 'scroll' }, to) : to;
  }
}
