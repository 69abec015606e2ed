// Helpers that turn values into HTML. The scripts share one scope, so that a saved page can inline them in order.
/* exported element, write, esc, sentence, shellWord, num, age, hue */
'use strict';

/**
 * Returns an element of index.html.
 * @template {HTMLElement} T
 * @param {string} selector
 * @param {new () => T} type
 * @returns {T}
 */
function element(selector, type) {
  const found = document.querySelector(selector);
  if (!(found instanceof type)) throw new Error(`${selector} is missing`);
  return found;
}

/** @type {WeakMap<Element, string>} */
const writtenHTML = new WeakMap();

/**
 * Sets an element's content unless it is unchanged, which keeps selections and open menus.
 * @param {Element} target
 * @param {string} html
 */
function write(target, html) {
  if (writtenHTML.get(target) === html) return;
  writtenHTML.set(target, html);
  target.innerHTML = html;
}

/** @param {string | number} text */
const esc = text => String(text).replace(/[&<>"]/g, c => `&#${c.charCodeAt(0)};`);

/**
 * Capitalizes a message of the server's.
 * @param {string} text
 */
const sentence = text => text.charAt(0).toUpperCase() + text.slice(1);

/**
 * Quotes an argument so that neither sh nor PowerShell runs a part of it. PowerShell also accepts curly quotes.
 * @param {string} text
 */
const shellWord = text => /^\w[\w./:-]*$/.test(text) ? text : `'${text.replace(/['\u2018-\u201b]/g, `'"$&"'`)}'`;

const num = new Intl.NumberFormat('en').format;

/**
 * Formats a duration as kubectl does.
 * @param {number} seconds
 */
function age(seconds) {
  /** @type {(n: number, unit: string) => string} */
  const rest = (n, unit) => n ? n + unit : '';
  const minutes = seconds / 60 | 0, hours = minutes / 60 | 0, days = hours / 24 | 0, years = days / 365 | 0;
  if (minutes < 2) return `${Math.max(0, seconds)}s`;
  if (hours < 3) return `${minutes}m${minutes < 10 ? rest(seconds % 60, 's') : ''}`;
  if (days < 2) return `${hours}h${hours < 8 ? rest(minutes % 60, 'm') : ''}`;
  if (years < 2) return `${days}d${days < 8 ? rest(hours % 24, 'h') : ''}`;
  return `${years}y${years < 8 ? rest(days % 365, 'd') : ''}`;
}

const HUES = new Map([
  ['you', 'you'], ['scheduler', 'scheduler'], ['kubelet', 'kubelet'], ['endpoints', 'endpoints'],
  ['deployment-controller', 'deployment'], ['replicaset-controller', 'replicaset'],
  ['job-controller', 'job'], ['garbage-collector-controller', 'garbage'],
]);

/**
 * Returns the color of a writer.
 * @param {string} lane
 */
const hue = lane => `var(--${HUES.get(lane) ?? 'others'})`;
