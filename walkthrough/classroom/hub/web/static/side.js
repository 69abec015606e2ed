// The pane with two tabs: the ripple, and the student's own application. Both are sandboxed frames.
import { byID, call, make, sentence, show } from './common.js';

/** @typedef {{ target: string, label: string, path: string }} Application */

const NONE = 'Your cluster has no Service or Ingress yet. Create one, for example with kubectl expose.';

/**
 * Unlike an assignment to src, this adds no entry to the history that Back goes through.
 * @type {(frame: HTMLIFrameElement, address: string) => void}
 */
function load(frame, address) {
  frame.dataset.address = new URL(address || 'about:blank', location.href).href;
  frame.contentWindow?.location.replace(frame.dataset.address);
}

export class Side {
  #tabs = [byID('ripple-tab'), byID('application-tab')];
  #menu = byID('applications', HTMLSelectElement);
  #path = byID('path', HTMLInputElement);
  #frame = byID('application', HTMLIFrameElement);
  /** @type {Application[]} */
  #applications = [];
  #prefix = '';
  #cluster = '';
  #loaded = '';
  #chosen = ''; // by the student; it outlasts an empty menu
  #ripple;

  /** @param {string} ripple Its address. */
  constructor(ripple) {
    this.#ripple = ripple;
    for (const [i, tab] of this.#tabs.entries()) {
      tab.onclick = () => this.#select(tab);
      tab.onkeydown = ({ key }) => {
        if (key === 'ArrowLeft' || key === 'ArrowRight') this.#select(this.#tabs[1 - i]);
      };
    }
    this.#menu.onchange = () => {
      this.#chosen = this.#menu.value;
      this.#begin();
    };
    byID('address').onsubmit = event => {
      event.preventDefault();
      if (this.#menu.value) this.#load();
      this.refresh();
    };
  }

  /** @param {string} cluster Empty while there is none to show. */
  showCluster(cluster) {
    if (cluster === this.#cluster) return;
    this.#cluster = cluster;
    this.#offer([], '');
    this.refresh();
  }

  /** @param {boolean} isWithheld The frame then loads nothing, because the hub would refuse its requests. */
  showRipple(isWithheld) {
    const frame = byID('ripple', HTMLIFrameElement);
    frame.hidden = isWithheld;
    byID('spoiler').hidden = !isWithheld;
    const address = this.#cluster && !isWithheld ? `${this.#ripple}?${encodeURIComponent(this.#cluster)}` : '';
    if (address !== this.#loaded) load(frame, address);
    this.#loaded = address;
  }

  /** Updates the menu. It does not reload the application, because each request shows in the pods' logs. */
  async refresh() {
    if (byID('application-panel').hidden || !this.#cluster) return;
    try {
      /** @type {{ prefix: string, applications: Application[] }} */
      const { prefix, applications } = await call('applications');
      this.#prefix = prefix;
      this.#offer(applications, applications.length ? '' : NONE);
    } catch (error) {
      show(byID('application-note'), sentence(error));
    }
  }

  /** @param {HTMLElement} selected */
  #select(selected) {
    for (const tab of this.#tabs) {
      tab.ariaSelected = String(tab === selected);
      tab.tabIndex = tab === selected ? 0 : -1;
      byID(tab.getAttribute('aria-controls') ?? '').hidden = tab !== selected;
    }
    selected.focus();
    this.refresh();
  }

  /**
   * @param {Application[]} applications
   * @param {string} note
   */
  #offer(applications, note) {
    const chosen = this.#menu.value;
    this.#applications = applications;
    show(byID('application-note'), note);
    show(this.#menu, ...applications.map(({ target, label }) => make('option', { value: target }, label)));
    this.#menu.hidden = this.#frame.hidden = !applications.length;
    const kept = [chosen, this.#chosen].find(wanted => applications.some(({ target }) => target === wanted));
    if (kept) this.#menu.value = kept;
    if (kept !== chosen) this.#begin();
  }

  #begin() {
    this.#path.value = this.#applications[this.#menu.selectedIndex]?.path ?? '/';
    this.#load();
  }

  #load() {
    const target = encodeURIComponent(this.#menu.value);
    const { pathname, search } = new URL(`http://application/${this.#path.value.trim().replace(/^\/+/, '')}`);
    load(this.#frame, target && this.#prefix + target + pathname + search);
  }
}
