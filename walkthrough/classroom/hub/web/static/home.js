// The student's first page: this week, what else is open, and then the other weeks. It covers the workbench.
import { byID, guarded, make, show } from './common.js';
import { describeDates, describeGrade, formatTime, headingOf, isRequired, numberedTitle } from './record-common.js';
import { startExam } from './record.js';

/**
 * @import { Break, Grade, Group, Scheduled } from './record-common.js'
 * @import { RecordView } from './record.js'
 * @typedef {{ a: Scheduled, g: Grade, done: boolean }} Item
 * @typedef {(assignment: number, route?: 'open' | 'practice') => Promise<void>} Opener
 */

const PLAYGROUND = 1;
const WEEK_SECONDS = 7 * 24 * 3600;

/** @type {(view: RecordView, group: Group) => Item[]} */
const itemsOf = (view, group) => group.assignments.flatMap(id => {
  const a = view.assignments.find(one => one.id === id);
  const g = view.grades?.find(one => one.assignment === id);
  if (!a || !g) return [];
  return { a, g, done: Boolean(view.done[id]) };
});

/** @param {Item} item */
const isOutstanding = ({ a, g, done }) => !done && isRequired(a, g) && (g.phase === 'open' || g.phase === 'unstarted');

/**
 * Returns the open work that follows the current assignment in the course, or else the earliest. It is never an exam.
 * @param {RecordView} view
 */
export function nextAssignment(view) {
  const items = view.groups.flatMap(group => itemsOf(view, group));
  const at = items.findIndex(({ a }) => a.id === view.assignment);
  return [...items.slice(at + 1), ...items.slice(0, Math.max(at, 0))]
    .find(item => isOutstanding(item) && !item.a.exam)?.a;
}

/** @param {Item[]} all */
function describeProgress(all) {
  const items = all.filter(({ a, g }) => isRequired(a, g));
  return items.length ? `${items.filter(item => item.done).length} of ${items.length} done` : '';
}

/** @param {Group} group */
const readings = group => (group.reading ?? []).map(({ title, link }) =>
  make('p', {}, 'Reading: ', link ? make('a', { href: link, target: '_blank', rel: 'noopener' }, title) : title));

/** @type {(week: Group, now: number) => string} */
function describeWhen(week, now) {
  if (week.opensAt > now) return `Opens ${formatTime(week.opensAt)}`;
  const isThisWeek = week.label.startsWith('Week') && now < week.opensAt + WEEK_SECONDS;
  return isThisWeek ? 'This week' : '';
}

/** @param {Break} free */
const describeBreak = ({ title, startsAt, endsAt }) => make('p', { className: 'break' },
  title ? `Break: ${title}` : 'Break',
  make('span', { className: 'soft' }, `${formatTime(startsAt)} to ${formatTime(endsAt - 1)}`));

export class Home {
  #element = byID('home');
  #open;
  #now = 0;

  /** @param {Opener} open */
  constructor(open) {
    this.#open = open;
  }

  get visible() {
    return !this.#element.hidden;
  }

  set visible(visible) {
    this.#element.hidden = !visible;
    byID('to-home').ariaPressed = String(visible);
    if (visible) this.#element.focus();
  }

  /** @param {RecordView} view */
  show(view) {
    if (!this.visible) return;
    this.#now = view.now;
    const current = view.groups.findLast(group => group.opensAt && group.opensAt <= view.now) ?? view.groups[0];
    const others = view.groups.filter(group => group !== current);
    const alsoOpen = others.flatMap(group => itemsOf(view, group)).filter(isOutstanding);
    const playground = make('button', { onclick: guarded(() => this.#open(PLAYGROUND)) }, 'Open the playground');
    const breaks = view.groups.flatMap(group => group.breaks ?? []);
    show(this.#element,
      ...breaks.filter(free => free.startsAt <= view.now && view.now < free.endsAt).map(describeBreak),
      current ? this.#current(current, itemsOf(view, current)) : make('h2', {}, 'Nothing is assigned yet'),
      alsoOpen.length ? make('div', { id: 'also-open' }, make('h3', {}, 'Also open'), this.#list(alsoOpen)) : '',
      make('p', { className: 'bar' }, playground, make('span', { className: 'soft' }, 'Nothing there is graded.')),
      others.length ? make('h3', {}, 'The rest of the course') : '',
      ...others.flatMap(group => [
        ...(group.breaks ?? []).filter(free => free.startsAt > view.now).map(describeBreak),
        this.#folded(group, itemsOf(view, group)),
      ]));
  }

  /** @type {(group: Group, items: Item[]) => HTMLElement} */
  #current(group, items) {
    const facts = [describeWhen(group, this.#now), describeProgress(items)].filter(Boolean).join(' · ');
    return make('div', { id: 'this-week' },
      make('h2', {}, headingOf(group)), make('p', { className: 'soft' }, facts), ...readings(group), this.#list(items));
  }

  /** @type {(group: Group, items: Item[]) => HTMLElement} */
  #folded(group, items) {
    const id = group.label.toLowerCase().replace(' ', '-');
    const state = group.opensAt > this.#now ? describeWhen(group, this.#now) : describeProgress(items);
    return make('details', { id, open: this.#element.querySelector(`#${id}[open]`) !== null },
      make('summary', {}, headingOf(group), make('span', { className: 'soft' }, state)),
      ...readings(group), this.#list(items));
  }

  /** @param {Item[]} items */
  #list(items) {
    return make('ul', {}, ...items.map(({ a, g, done }) => make('li', {},
      make('div', {}, numberedTitle(a), make('div', { className: 'soft small' }, describeDates(a, g))),
      make('span', { className: done ? 'badge done' : 'soft' }, (done ? '✓ ' : '') + describeGrade(g)),
      this.#action(a, g))));
  }

  /** @type {(a: Scheduled, g: Grade) => HTMLElement | string} */
  #action(a, g) {
    /** @type {(text: string, action: () => unknown) => HTMLElement} */
    const button = (text, action) =>
      make('button', { ariaLabel: `${text} ${numberedTitle(a)}`, onclick: guarded(action) }, text);
    if (g.phase === 'open') return button(g.started ? 'Continue' : 'Start', () => this.#open(a.id));
    if (g.phase === 'unstarted') return button('Start…', () => startExam(a));
    const practicable = g.phase === 'closed' && a.kind === 'lesson' && a.opensAt <= this.#now;
    return practicable ? button('Practice', () => this.#open(a.id, 'practice')) : '';
  }
}
