// The exercise's checks, as one list that updates in place.
import { byID, make, show } from './common.js';

/** @import { Check, Status } from './common.js' */

/** @param {Check} check */
const describe = ({ fact, passed }) => `${passed ? 'Done' : 'Not yet'}: ${fact}`;

/** @type {(check: Check, open: boolean) => (Node | string)[]} */
function contents({ fact, passed, seen }, open) {
  const [first, ...rest] = seen.split('\n');
  // Without its hint, a check that only waits for another would seem to contradict what it saw.
  const waits = rest[0]?.startsWith('This counts');
  const reason = waits ? `${first} ${rest.join(' ')}` : first, advice = waits ? [] : rest;
  return [
    make('span', { className: passed ? 'good' : 'missing', role: 'img', ariaLabel: passed ? 'Done' : 'Not yet' },
      passed ? '✓' : '○'),
    make('span', {}, fact),
    reason && make('p', {}, reason),
    advice.length ? make('details', { open }, make('summary', {}, 'Hint'), advice.join('\n')) : '',
  ];
}

/** @param {number} seconds */
export function describeTime(seconds) {
  const time = new Date(seconds * 1000);
  const isToday = time.toDateString() === new Date().toDateString();
  return isToday ? time.toLocaleTimeString() : time.toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' });
}

export class Checks {
  #list = byID('checks');
  /** @type {Check[]} */
  #shown = [];
  #checkedAt = 0;

  /** @param {Status} status */
  show({ checklist, checkedAt, solved }) {
    const checks = checklist ?? [];
    const changed = checks.filter((check, i) => check.passed !== this.#shown[i]?.passed);
    const appeared = !this.#shown.length;
    const rechecked = checkedAt !== this.#checkedAt;
    this.#shown = checks;
    this.#checkedAt = checkedAt;
    this.#list.hidden = solved || !checks.length; // the closing text needs the room
    while (this.#list.children.length > checks.length) this.#list.lastElementChild?.remove();
    for (const [i, check] of checks.entries()) {
      const item = this.#list.children[i] ?? this.#list.appendChild(make('li', {}));
      show(item, ...contents(check, item.querySelector('[open]') !== null));
    }
    if (!checks.length) show(byID('checked'));
    else if (changed.length || rechecked) this.announce(appeared ? [] : changed);
  }

  /**
   * Scrolls to the first failing check, and shows the time below the list. A screen reader also hears what changed.
   * @param {Check[]} changed
   */
  announce(changed = []) {
    if (!this.#shown.length) return;
    const left = this.#shown.filter(check => !check.passed).length;
    const spoken = [...changed.map(describe), left ? `${left} to go, ` : 'All checks pass, '].join('. ');
    const time = this.#checkedAt ? `as of ${describeTime(this.#checkedAt)}` : 'as of your last check';
    show(byID('checked'), make('span', { className: 'spoken' }, spoken), time);
    const failing = this.#list.querySelector('li:has(.missing)');
    if (failing instanceof HTMLElement) this.#list.scrollTop = failing.offsetTop - 6;
  }
}
