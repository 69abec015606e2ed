// The geometry of a ripple: a lane for each writer, a slot for each line, and a route for each edge.
/* exported lanesOf, placeHeadings, assignSlots, assignTracks, assignHeights, edgePath */
/* exported labelHTML, breakable, span, period */
'use strict';

/**
 * A line from the server (see ripple.go), with its time and position.
 * @typedef {object} RippleLine
 * @property {string} lane
 * @property {string} kind
 * @property {number} up The index of its cause, or -1.
 * @property {boolean} gone
 * @property {boolean} [inferred]
 * @property {boolean} [summary]
 * @property {number} t Milliseconds from the command to its first write.
 * @property {number} end Milliseconds from the command to its last write.
 * @property {boolean} gap Whether a pause precedes it.
 * @property {number} slot Its row in the drawing.
 * @property {number} place Its position in that row.
 * @property {number} track Which of the vertical tracks beside its lane its edge takes.
 * @property {number} x
 * @property {number} y
 * @property {number} height Of its slot.
 */

const LANE_ORDER = [
  'you', 'node-lifecycle-controller', 'taint-eviction-controller', 'cronjob-controller', 'deployment-controller',
  'statefulset-controller', 'daemonset-controller', 'job-controller', 'namespace-controller',
  'garbage-collector-controller', 'replicaset-controller', 'scheduler', 'kubelet', 'endpoints',
];

/**
 * Returns the lanes from left to right. Those without a fixed place are in the order of their first writes.
 * @param {RippleLine[]} lines
 */
function lanesOf(lines) {
  /** @param {string} lane */
  const rank = lane => {
    if (LANE_ORDER.includes(lane)) return LANE_ORDER.indexOf(lane);
    // An operator gives work to the built-in controllers, so its lane comes before theirs.
    return lines.some(line => line.lane === lane && line.inferred) ? .5 : LANE_ORDER.length;
  };
  return [...new Set(lines.map(line => line.lane))].sort((a, b) => rank(a) - rank(b));
}

/**
 * Orders the lines like text: downward, and from left to right. A line shares a slot only with its own cause.
 * @param {RippleLine[]} lines
 * @param {(line: RippleLine, next: RippleLine) => boolean} mayShare
 */
function assignSlots(lines, mayShare) {
  let busyUntil = 0;
  lines.forEach((line, i) => {
    const previous = lines[i - 1];
    line.gap = i > 0 && line.t - busyUntil > 1000;
    busyUntil = Math.max(busyUntil, line.end);
    const follows = i > 0 && line.up === i - 1 && !line.gap && !line.summary && !previous.summary;
    const shares = follows && line.t - previous.t <= 1000 && mayShare(previous, line);
    line.place = shares ? previous.place + 1 : 0;
    line.slot = i === 0 ? 0 : previous.slot + (shares ? 0 : line.gap ? 1.5 : 1);
  });
}

/**
 * Gives each slot the usual height, or that of its tallest label, and returns where the last one ends.
 * @param {RippleLine[]} lines
 * @param {number[]} labels The height of each line's labels.
 * @param {number} top The center of a first slot of the usual height.
 * @param {number} usual
 */
function assignHeights(lines, labels, top, usual) {
  /** @type {Map<number, number>} */
  const heights = new Map();
  lines.forEach(({ slot }, i) => heights.set(slot, Math.max(heights.get(slot) ?? usual, labels[i] + 4)));
  let bottom = top - usual / 2;
  for (const line of lines) {
    line.height = heights.get(line.slot) ?? usual;
    if (!line.place) bottom += line.height + (line.gap ? usual / 2 : 0);
    line.y = bottom - line.height / 2;
  }
  return bottom;
}

/**
 * Keeps the edges of different causes apart, which would otherwise merge on their way down to a lane.
 * @param {RippleLine[]} lines
 */
function assignTracks(lines) {
  /** @param {RippleLine} line */
  const from = line => lines[line.up].slot;
  /** @type {RippleLine[]} */
  const routed = [];
  const shortestFirst = lines.filter(line => line.up >= 0).sort((a, b) => a.slot - from(a) - (b.slot - from(b)));
  for (const line of shortestFirst) {
    const overlapping = routed.filter(other =>
      other.lane === line.lane && other.up !== line.up && from(other) < line.slot && from(line) < other.slot);
    line.track = 0;
    while (overlapping.some(other => other.track === line.track)) line.track++;
    if (!line.place) routed.push(line);
  }
}

/**
 * Returns the SVG path of an edge: across below the cause's label, and then down beside the effect's lane.
 * @param {RippleLine} cause
 * @param {RippleLine} effect
 * @param {number} slotHeight
 * @param {boolean} narrow
 */
function edgePath(cause, effect, slotHeight, narrow) {
  if (cause.slot === effect.slot) return `M${cause.x + 20} ${cause.y}H${effect.x}`; // from under the label
  const across = cause.y + cause.height / 2 + 2 - Math.min(cause.place, 2) * 3;
  const down = effect.x - (narrow ? 8 + Math.min(effect.track, 2) * 3 : 20 + Math.min(effect.track, 8) * 7);
  // A summary is a band across the lanes, because its own lane is only that of its first write.
  if (cause.summary && down > cause.x && !narrow) return `M${down} ${cause.y + 10}V${effect.y - 6}q0 6 6 6H${effect.x}`;
  const bend = Math.min(narrow ? 6 : slotHeight / 5, Math.abs(down - cause.x) / 2);
  const sideways = Math.sign(down - cause.x) * bend;
  return `M${cause.x} ${cause.y}V${across - bend}q0 ${bend} ${sideways} ${bend}`
    + `H${down - sideways}q${sideways} 0 ${sideways} ${bend}`
    + `V${effect.y - bend}q0 ${bend} ${bend} ${bend}H${effect.x}`;
}

/** @param {number} ms */
const span = ms => ms < 999.5 ? `${Math.round(ms)} ms` : ms < 60000 ? `${(ms / 1000).toFixed(1)} s`
  : `${Math.round(ms / 60000)} min`;

/**
 * Returns when a group of writes began and ended, or one time if both read the same.
 * @param {number} began
 * @param {number} ended
 */
const period = (began, ended) => span(began) === span(ended) ? [span(began)] : [span(began), `to ${span(ended)}`];

/**
 * Puts the lanes' headings in as many alternating rows as their longest word needs, and returns the height of all.
 * @param {HTMLElement[]} headings
 * @param {number} step From one lane to the next.
 * @param {number} width Of the drawing.
 */
function placeHeadings(headings, step, width) {
  const gap = 10;
  for (const heading of headings) heading.style.maxWidth = 'min-content';
  const needed = headings.slice(0, -1).map(heading => Math.ceil((heading.offsetWidth + 1 + gap) / step));
  const rows = Math.min(headings.length, Math.max(1, ...needed));
  const rooms = headings.map((heading, i) =>
    i + rows < headings.length ? rows * step - gap : width - heading.offsetLeft);
  headings.forEach((heading, i) => { heading.style.maxWidth = `${rooms[i]}px`; });
  const height = Math.max(0, ...headings.map(heading => heading.offsetHeight));
  headings.forEach((heading, i) => { heading.style.marginTop = `${i % rows * (height + 2)}px`; });
  return rows * (height + 2) - 2;
}

/**
 * Escapes a text, and lets it wrap inside a name such as example.com/backup. A name such as PersistentVolume wraps
 * between its words, but only if it is longer than a line.
 * @param {string} text
 */
const breakable = text => text.split(/(?<=[./:_=@])(?=[A-Za-z])/).map(part => esc(part).replace(/[A-Za-z]+/g, name => {
  const words = name.split(/(?<=[a-z])(?=[A-Z][a-z])/);
  return words.length > 1 ? `<span class="camel">${words.join('<wbr>')}</span>` : name;
})).join('<wbr>');

/**
 * Emphasizes the kind in a line's text, and strikes out a deleted object.
 * @param {RippleLine} line
 * @param {string} text
 */
function labelHTML(line, text) {
  const [object, note] = line.gone ? text.split(/(?= deleted)/) : [text];
  const startsWithKind = object.startsWith(`${line.kind} `);
  const html = startsWithKind ? `${breakable(line.kind)}<i>${breakable(object.slice(line.kind.length))}</i>`
    : breakable(object);
  return line.gone ? `<s>${html}</s>${note ? `<i>${esc(note)}</i>` : ''}` : html;
}
