// What must outlast a reload. Computers are shared, so it stays in this tab, and only while one student uses it.

/** @type {Map<string, unknown>} A copy, for a browser that blocks its storage or has no more room. */
const values = new Map();
const KEY = `kuberow ${location.pathname}`;
let owner = '';

function store() {
  try {
    sessionStorage.removeItem(KEY); // so that a failed write leaves no outdated text
    if (owner) sessionStorage.setItem(KEY, JSON.stringify({ owner, entries: [...values] }));
  } catch { // the values then last until the next reload
  }
}

/**
 * Loads a student's values, and deletes anyone else's.
 * @param {string} student
 */
export function claimTab(student) {
  owner = student;
  try {
    const stored = JSON.parse(sessionStorage.getItem(KEY) ?? '{}');
    if (stored.owner === owner) for (const [name, value] of stored.entries) values.set(name, value);
  } catch { // as if it were empty
  }
  store();
}

export function clearTab() {
  owner = '';
  values.clear();
  store();
}

/** @param {string} name */
export const recall = name => values.get(name);

/**
 * @param {string} name
 * @param {unknown} value Nothing deletes it.
 */
export function keep(name, value) {
  if (value === undefined) values.delete(name);
  else values.set(name, value);
  store();
}
