// Each element with data-region is one tab stop. The arrow keys, Home and End move between its buttons.
/* exported redraw, holdWhilePressed, setTabStop, enterPanel, leavePanel */
'use strict';

/** @param {Element} region */
const itemsOf = region =>
  [...region.querySelectorAll('button')].filter(b => !b.matches(':root:not(.open) .future, :disabled, [hidden]'));

/**
 * Identifies an item across redraws.
 * @param {HTMLElement} item
 */
const keyOf = ({ dataset: d }) => d.key ?? d.pod ?? d.line ?? d.entry ?? d.tab ?? d.row;

/**
 * @param {Element} region
 * @param {Element | undefined} stop
 */
function setTabStop(region, stop) {
  for (const button of region.querySelectorAll('button')) {
    const index = button === stop ? 0 : -1;
    if (button.tabIndex !== index) button.tabIndex = index;
  }
}

let isPressed = false, isRedrawSkipped = false;

/**
 * Suspends redraw while an item is pressed. A click is lost if its item is replaced or moved before the release.
 * @param {() => void} catchUp Redraws all regions.
 */
function holdWhilePressed(catchUp) {
  /** @param {Event} event */
  const press = ({ target }) => {
    isPressed = target instanceof Element && !!target.closest('[data-region] :is(button, summary, [data-line])');
  };
  const release = () => {
    isPressed = false;
    if (!isRedrawSkipped) return;
    isRedrawSkipped = false;
    setTimeout(catchUp); // after the click
  };
  addEventListener('pointerdown', press, true);
  addEventListener('keydown', event => event.key === ' ' && press(event), true);
  addEventListener('keyup', event => event.key === ' ' && release(), true);
  for (const type of ['pointerup', 'pointercancel', 'contextmenu']) addEventListener(type, release, true);
  addEventListener('blur', release);
}

/**
 * Calls draw, and then restores the region's tab stop and focus.
 * @param {Element} region
 * @param {() => void} draw
 */
function redraw(region, draw) {
  isRedrawSkipped ||= isPressed;
  if (isPressed) return;
  const before = itemsOf(region).find(item => item.tabIndex === 0), focused = before === document.activeElement;
  draw();
  const items = itemsOf(region);
  const stop = items.find(item => item === before) ?? items.find(item => before && keyOf(item) === keyOf(before))
    ?? items[0];
  setTabStop(region, stop);
  if (focused) stop?.focus({ preventScroll: true });
}

/**
 * @param {HTMLElement} region
 * @param {KeyboardEvent} event
 */
function moveFocus(region, event) {
  const items = itemsOf(region), at = items.findIndex(item => item === event.target);
  if (at < 0 || event.altKey || event.ctrlKey || event.metaKey || event.shiftKey) return;
  /** @type {Record<string, number | undefined>} */
  const moves = { ArrowUp: at - 1, ArrowDown: at + 1 };
  // In the diagram, the other keys keep moving the timeline.
  if (region.dataset.region !== 'vertical') {
    Object.assign(moves, { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: items.length - 1 });
  }
  const next = moves[event.key];
  if (next === undefined) return;
  event.preventDefault();
  event.stopPropagation();
  items[next]?.focus();
}

/** @type {Element | null} The region from which the side panel was opened. */
let panelOpener = null;

/**
 * Moves the focus to the side panel.
 * @param {Element} opener The region whose tab stop opened it.
 */
function enterPanel(opener) {
  panelOpener = opener;
  element('#row', HTMLElement).focus({ preventScroll: true });
}

/** Returns the focus from the side panel, which is about to close. The button that opened it may have been redrawn. */
function leavePanel() {
  if (!panelOpener || !element('#row', HTMLElement).contains(document.activeElement)) return;
  itemsOf(panelOpener).find(item => item.tabIndex === 0)?.focus({ preventScroll: true });
}

for (const region of document.querySelectorAll('[data-region]')) {
  if (!(region instanceof HTMLElement)) continue;
  setTabStop(region, itemsOf(region)[0]);
  region.addEventListener('keydown', event => moveFocus(region, event));
  region.addEventListener('focusin', ({ target }) => target instanceof HTMLButtonElement && setTabStop(region, target));
}
