// The ripple: what one command of a person caused. All parts of the page show one revision, `at`; the address holds the whole state.
// The server folds rows into lines and renders tables, this file draws them. A saved page has the answers inside, as SAVED.
'use strict';
const $ = s => document.querySelector(s);
const saved = typeof SAVED === 'undefined' ? null : SAVED;
const calm = matchMedia('(prefers-reduced-motion: reduce)').matches;

// Sizes are looked up when they change, not while drawing: who asks for one makes the browser lay out all that was just written.
const sizes = {};
function measure() {
  const was = JSON.stringify(sizes);
  Object.assign(sizes, { window: innerWidth, height: innerHeight, lanes: $('#lanes').clientWidth, time: $('#time').clientWidth, raft: $('#raft').clientWidth });
  return was !== JSON.stringify(sizes);
}
const resized = () => measure() && requestAnimationFrame(show);

// ---- 1. what the server tells

const feed = { first: 1, last: 0, marks: '', commands: [] };   // how far the cluster is; a mark for each revision
const ripples = new Map();                                     // by the first revision of their command
const outdated = new Set();                                    // the ripples that grew while one was loading
let state = null;                                              // the cluster at a revision
let connected = true, refusal = '';                            // see PageStatus
const view = { at: null, row: null, other: null, entry: null, kind: 'pods', namespace: null, filter: null, page: null, rows: null, sort: null, tab: null, sql: null };
const query = values => new URLSearchParams(Object.entries(values).filter(([, value]) => value));

async function ask(path) {
  return saved ? recall(path) : (await whileLoading(request(path))).json();
}
function recall(path) {
  const [what, query] = path.split('?'), q = new URLSearchParams(query), n = k => +q.get(k);
  const state = kind => saved.states[kind].findLast(s => s.revision <= n('at')) || saved.states[kind][0];
  if (what === 'state' && !Object.hasOwn(saved.states, q.get('kind'))) throw new Error('unknown resource type');
  const history = () => Object.values(saved.rows).filter(r => r.object === saved.rows[n('id')].object).reverse();
  const isCurrent = r => r.revision <= n('at') && n('at') < (saved.until[r.id] ?? Infinity);
  const failing = () => Object.keys(saved.states).map(state).sort((a, b) => b.revision - a.revision)[0].failing;
  const found = what === 'ripple' ? saved.ripples[n('origin')] : what === 'row' ? !q.has('beside') && saved.rows[n('id')]
    : what === 'object' ? saved.yaml[n('id')] && { yaml: saved.yaml[n('id')], history: history(), compacted: history().at(-1).uncompared }
    : what === 'version' ? saved.rows[n('id')] && { asked: n('id'), written: saved.rows[n('id')].revision, id: history().find(isCurrent)?.id ?? 0 }
    : { ...state(q.get('kind')), kinds: Object.keys(saved.states), failing: failing(), nodes: state('pods').nodes, each: state('pods').each, ...momentAt(saved.timeline, n('at')) };
  if (!found) throw new Error('Not included in this saved page.');
  return found;
}

// What the panes show. Each loads for the view that show() last saw.
const pictures = new Latest(loadRipple, show), states = new Latest(askAtRevision, takeState), versions = new Latest(loadVersion, takeVersion);
const details = new Latest(loadPanel, show), diagnoses = new Latest(loadDiagnosis, show);
const findings = new Findings(revision => { if (revision !== state?.diagnosed) states.expire(); show(); });

let compacted = 0;   // the newest revision that is gone, by the feed or, if no write has followed, by a response
function askAtRevision(path) {
  return ask(path).catch(error => {
    if (error.status === 410) compacted = Math.max(compacted, +new URLSearchParams(path.split('?')[1]).get('at'));
    throw error;
  });
}
function whyMissing(at) {
  if (saved) return at < feed.first || at > feed.last ? `This saved page does not include revision ${at}.` : '';
  return at > feed.last ? `Revision ${at} does not exist yet.` : view.at && at <= compacted ? `Revision ${at} has been compacted.` : '';
}

const watchdog = new Watchdog(showStatus);
function follow() {
  if (saved) return grow(saved.feed);
  const source = new EventSource('feed');
  for (const type of ['open', 'message', 'beat']) source.addEventListener(type, () => watchdog.reset());
  source.onmessage = e => { connected = true; grow(JSON.parse(e.data)); };
  source.addEventListener('logs', e => hear(JSON.parse(e.data)));
  source.onopen = () => {
    connected = true;
    refusal = '';
    for (const pane of [pictures, states, versions, details, diagnoses]) if (pane.error) pane.expire();
    if (findings.error) findings.reset();
    show();
  };
  source.onerror = async () => {
    connected = false;
    show();
    if (source.readyState !== EventSource.CLOSED) return; // the browser retries, except after an error status
    const answer = await fetch('state').catch(() => null);
    const reason = answer?.status === 401 ? (await answer.text()).trim().replace(/^kuberow: /, '') : '';
    refusal = reason && `${reason[0].toUpperCase()}${reason.slice(1)}.`;
    show();
    setTimeout(follow, 3000);
  };
}
function grow(c) {
  if (c.whole && feed.file && c.file?.opening !== feed.file.opening) { // the selection belongs to another database
    history.replaceState(null, '', location.pathname);
    return location.reload();
  }
  feed.written = c.written;
  feed.server = c.server;
  compacted = (c.compact ?? 0) - 1;
  if (c.whole) { Object.assign(feed, c, { commands: c.commands || [] }); ripples.clear(); $('#sql').hidden = $('[data-jump=sql]').hidden = !c.asks; }
  else { feed.marks += c.marks; feed.last = c.last; feed.commands.push(...c.commands || []); }
  for (const o of c.origins || []) { outdated.add(o); if (ripples.has(o)) ripples.get(o).old = true; }
  for (const r of ripples.values()) if (r.aftermath) r.old = true;   // a retry can join another ripple, or write nothing
  drawn.strip = null;
  if (!opened) { opened = true; read(); replays = !calm && feed.server !== 'stopped' && !location.hash && feed.commands.length > 0; }
  show();
}
let opened = false, replays = false;   // the page opens by replaying the last command

async function loadRipple(origin) {
  outdated.clear();
  const r = { ...await ask(`ripple?origin=${origin}`) };
  r.old = outdated.has(r.origin);
  for (const k of ['revisions', 'ids', 'times']) { let sum = 0; r[k] = r[k].map(more => sum += more); }
  // what a moment shows is then found without going through all rows
  r.mine = []; r.first = []; r.lineAt = [];
  let latest = 0;
  r.latest = r.times.map(time => latest = Math.max(latest, time));
  r.writers.forEach((w, n) => { r.first[w] ??= n; if (r.who[w] === 'you') r.mine.push(n); });
  for (const l of r.lines) for (const n of [...l.rows, ...l.more]) r.lineAt[n] ??= l;
  ripples.set(r.origin, r);
  if (ripples.size > 30) ripples.delete(ripples.keys().next().value);
}
const upTo = (list, at) => { let a = 0, b = list.length; while (a < b) { const m = a + b >> 1; if (list[m] <= at) a = m + 1; else b = m; } return a; };
const commandOf = at => feed.commands.findLast(c => c.revision <= at);

// ---- 2. the ripple: lines get a slot in time and a lane

const several = () => new Set(feed.commands.map(c => c.user)).size > 1;
const called = (lane, r) => lane === 'you' ? several() ? r.user : r.by : lane.replace(/-controller$/, '').replace('garbage-collector', 'garbage collector');
const role = lane => lane === 'endpoints' || /(?<!collector)-controller$/.test(lane) ? '<small>controller</small>' : '';
const ink = line => line.failing ? 'var(--bad)' : hue(line.lane);
const radius = n => n ? Math.min(13, 4.5 + Math.log2(n) * 1.3) : 4.5;
const ruler = document.createElement('canvas').getContext('2d');

let drawn = { upto: 0 };
function draw(r) {
  const box = $('#lanes'), width = sizes.lanes, narrow = width < 640, lines = r.lines, same = drawn.ripple?.origin === r.origin;
  const lanes = lanesOf(lines), left = narrow ? 10 : 78, long = lines.length > 14;
  const lastLane = Math.max((width - 64) / lanes.length, width / 5); // its labels cannot extend into another lane
  const step = narrow ? Math.min(17, Math.min(102, width / 4) / lanes.length)
    : lanes.length > 1 ? (width - 64 - lastLane) / (lanes.length - 1) : lastLane;
  const tight = narrow ? width < 400 : long || step < 140, font = getComputedStyle(document.body).fontFamily;
  const marks = getComputedStyle($('#key-more')).display !== 'none'; // they are drawn only with their legend
  const writer = lane => breakable(called(lane, r)) + role(lane);
  const title = (lane, i) => `<span class="name" style="left:${left + i * step - 6}px;--c:${hue(lane)}">${writer(lane)}</span>`;
  const size = l => l.summary ? 1 : l.rows.length;
  const extent = (l, text) => { // from the dot's center to the label's end
    ruler.font = `${l.news ? 400 : 560} ${l.news ? tight ? 12 : 13 : tight ? 13 : 15}px ${font}`;
    const more = marks && l.more.length && Math.min(l.more.length, 7) * 5 + 8;
    return radius(size(l)) + 12 + ruler.measureText(text).width + more + (size(l) > 1 ? 38 : 0);
  };
  // In a long ripple, generated names would crowd out what happened. The tooltip has them.
  const textsOf = l => long && /…|^(new|old) ReplicaSet/.test(l.texts[1]) ? l.texts.slice(1) : l.texts;
  lines.forEach((l, i) => {
    l.i = i;
    [l.t, l.end] = timesOf(r, l, l.rows.length);
    l.x = left + lanes.indexOf(l.lane) * step;
  });
  assignSlots(lines, (l, next) => long && !narrow && extent(l, textsOf(l)[0]) <= next.x - l.x - 24);
  assignTracks(lines);
  drawn = { ...drawn, ripple: r, width, narrow, marks, parts: null, upto: same ? drawn.upto : 0 };
  const late = l => r.revisions[l.rows[0]] <= drawn.upto ? '' : 'future';

  // The labels come first, because one that wraps makes its slot taller.
  box.classList.toggle('tight', tight);
  box.innerHTML = (narrow ? '' : `<div class="heads">${lanes.map(title).join('')}</div>`) + lines.map(l =>
    (narrow ? `<span class="by ${late(l)}" data-line="${l.i}" style="--c:${hue(l.lane)}">${writer(l.lane)}</span>` : '')
    + `<button tabindex="-1" class="chip ${l.news ? 'status' : 'make'} ${l.failing ? 'bad' : ''} ${l.summary ? 'summary' : ''} ${late(l)}" data-line="${l.i}" style="left:${(narrow ? left + lanes.length * step : l.x + radius(size(l)) + 4)}px;--c:${hue(l.lane)}"></button>`).join('');
  const chips = [...box.querySelectorAll('.chip')], writers = [...box.querySelectorAll('.by')];
  const heads = narrow ? 0 : Math.max(30, placeHeadings([...box.querySelectorAll('.name')], step, width)) + 4;
  const below = writers.map(e => e.offsetWidth > width / 3); // beside its label, such a writer would leave it no room
  writers.forEach((e, i) => e.classList.toggle('below', below[i]));
  // The longest text that has room up to the next dot of its slot, or the edge.
  const rooms = lines.map((l, i) => {
    const next = lines[i + 1];
    // The kind says more than a bare name.
    const texts = l.new || l.gone ? [...textsOf(l).filter(text => text.includes(' ')), l.kind] : textsOf(l);
    const end = narrow && !below[i] ? width - writers[i].offsetWidth - 2 : next?.slot === l.slot ? next.x - 24 : width;
    const start = narrow ? left + lanes.length * step : l.x;
    l.text = texts.find(text => extent(l, text) <= end - start) ?? texts.at(-1);
    const named = `${l.kind} ${l.name}`, namesOne = l.rows.length === 1 && !l.text.includes(l.name);
    ruler.font = `10.5px ${font}`;
    l.subject = l.text.includes(l.kind) ? '' : namesOne && ruler.measureText(named).width + 8 < end - start ? named : l.kind;
    return end - chips[i].offsetLeft;
  });
  lines.forEach((l, i) => {
    chips[i].style.maxWidth = `${rooms[i]}px`;
    write(chips[i], label(l, l.rows.length, l.more.length));
  });
  const high = narrow ? 34 : Math.max(30, Math.min(44, 440 / (lines.at(-1)?.slot || 1) | 0)), top = heads + 22;
  const heights = chips.map((chip, i) => [chip.offsetHeight, writers[i]?.offsetHeight ?? 0]);
  const labels = heights.map(([chip, by], i) => below[i] ? chip + by : Math.max(chip, by));
  const height = drawn.height = assignHeights(lines, labels, top, high) + high / 2;
  heights.forEach(([chip, by], i) => {
    chips[i].style.top = `${lines[i].y - (below[i] ? by / 2 : 0)}px`;
    if (narrow) writers[i].style.top = `${lines[i].y + (below[i] ? chip / 2 : 0)}px`;
  });
  box.style.setProperty('--heads', `${heads}px`);

  let svg = lanes.map((l, i) => `<line class="string" x1="${left + i * step}" x2="${left + i * step}" y1="${heads}" y2="${height - 14}"/>`).join('');
  for (const l of lines) {
    const c = lines[l.up], n = size(l), kind = `${l.news ? 'status' : ''} ${late(l)}`;
    if (!c) continue;
    const tip = l.x - radius(n) - 2;
    svg += `<path class="link ${kind}${l.inferred ? ' inferred"' : '" pathLength="1"'} data-line="${l.i}" d="${edgePath(c, l, high, narrow)}" stroke="${hue(l.lane)}" stroke-width="${(1.4 + Math.log2(n) * .3).toFixed(1)}"/>`
      + (narrow || n > 8 ? '' : `<path class="tip ${kind}" data-line="${l.i}" d="M${tip} ${l.y}l-6 -4v8z" fill="${hue(l.lane)}"/>`);
  }
  for (const l of lines) svg += `<circle class="dot ${l.news ? 'status' : ''} ${late(l)}" data-line="${l.i}" cx="${l.x}" cy="${l.y}" r="${radius(size(l))}" fill="${l.news && !l.failing ? 'var(--paper)' : ink(l)}" stroke="${ink(l)}" stroke-width="2"/>`
    + (l.gone ? `<path class="dot ${late(l)}" data-line="${l.i}" d="M${l.x - 2.5} ${l.y - 2.5}l5 5m0 -5l-5 5" stroke="var(--paper)" stroke-width="1.5"/>` : '');
  const times = lines.filter(l => !narrow && !l.place).map(l =>
    (l.gap ? `<span class="ms ${late(l)}" data-line="${l.i}" style="top:${l.y - l.height / 2 - high / 4}px">⋮</span>` : '')
    + `<span class="ms time ${late(l)}" data-line="${l.i}" style="top:${l.y}px"></span>`);
  box.insertAdjacentHTML('afterbegin', `<svg aria-hidden="true">${svg}</svg>${times.join('')}`);
  box.offsetWidth; // what is new begins unseen, and so can move
}

// When a line's first n writes began and ended. Concurrent writes are not stored in the order of their times.
function timesOf(r, l, n) {
  const times = l.rows.slice(0, n).map(row => r.times[row]);
  return [times.reduce((a, b) => Math.min(a, b), Infinity), times.reduce((a, b) => Math.max(a, b), 0)];
}

// A line's label after n of its writes, and more of the related ones. A narrow drawing has no column for times,
// and its short texts may not name their object, so a second line has both.
function label(l, n, more) {
  const times = period(...timesOf(drawn.ripple, l, n));
  const below = [l.subject && breakable(l.subject), times.length > 1 && times.join(' ')].filter(Boolean).join(', ');
  return labelHTML(l, l.text) + (n > 1 && !l.news && !l.summary ? ` ×${num(n)}` : '')
    + (more && drawn.marks ? ` <i class="more" title="Related events and intermediate writes: ${more}">${more > 6 ? '+' + num(more) : '·'.repeat(more)}</i>` : '')
    + (drawn.narrow && below ? ` <small>${below}</small>` : '');
}

function paint(at) {
  const r = drawn.ripple;
  // a long ripple grows as it is told; a short one has its room from the start, so that nothing below it moves
  const tall = Math.max(0, ...r.lines.filter(l => r.revisions[l.rows[0]] <= at).map(l => l.y + Math.max(44, l.height / 2 + 8)));
  $('#lanes').style.height = Math.max(tall, opens() ? drawn.height : Math.min(drawn.height, sizes.height - 480)) + 'px';
  const rows = upTo(r.revisions, at), parts = drawn.parts ||= Map.groupBy(document.querySelectorAll('#lanes [data-line]'), e => +e.dataset.line);
  const slotEnds = new Map();
  for (const l of r.lines) {
    const n = upTo(l.rows, rows - 1), more = upTo(l.more, rows - 1);
    for (const e of parts.get(l.i)) e.classList.toggle('future', !n);
    if (!n) continue;
    const el = parts.get(l.i).find(e => e.tagName === 'BUTTON'), [began, end] = timesOf(r, l, n);
    parts.get(l.i).find(e => e.tagName === 'circle').setAttribute('r', radius(l.summary ? 1 : n));
    el.title = `${l.texts[0]}${l.summary ? '' : ` by ${called(l.lane, r)}`}, ${period(began, end).join(' ')}, revision ${r.revisions[l.rows[n - 1]]}${l.inferred ? ', cause inferred' : ''}`;
    write(el, label(l, n, more));
    slotEnds.set(l.slot, Math.max(slotEnds.get(l.slot) ?? 0, end));
  }
  for (const e of document.querySelectorAll('#lanes .time:not(.future)')) {
    const l = r.lines[e.dataset.line];
    write(e, period(l.t, slotEnds.get(l.slot)).join(' <br>'));
  }
  drawn.upto = at;
}

// ---- 3. the cluster at a revision

// A pod is a dot, as in the ripple, in the hue of who wrote it last: filled when ready. It travels from "Unscheduled" to its node.
function shelves() {
  const nodes = state.nodes || [], most = Math.max(1, ...nodes.map(n => n.pods.length)), size = Math.max(5, Math.min(16, Math.sqrt(9000 / most) - 4 | 0));
  const few = nodes.reduce((sum, n) => sum + n.total, 0) <= 150;
  const was = new Map(calm || !few ? [] : [...document.querySelectorAll('#nodes [data-pod]')].map(e => [e.dataset.pod, e.getBoundingClientRect()]));
  $('#nodes').style.setProperty('--size', size + 'px');
  write($('#nodes'), nodes.map(n => `<div><h2><b>${esc(n.nodes ? `${num(n.nodes)} nodes` : n.name || 'Unscheduled')}</b> ${n.total ? num(n.total) : 'no'} pod${n.total === 1 ? '' : 's'}${n.failing ? `<span class="bad">, ${num(n.failing)} failing</span>` : ''}</h2><p>` + n.pods.map(p => {
    const is = p.failure ? 'bad' : p.state === 'ready' ? 'ready' : '', says = esc(`${p.name}: ${p.failure || p.state}`);
    return `<button tabindex="-1" class="pod ${is}" data-pod="${esc(p.name)}" data-row="${p.id}" style="color:${hue(p.lane)}" title="${says}" aria-label="${says}"></button>`;
  }).join('') + '</p>' + (state.each > 1 ? `<small class="soft">Each dot represents ${state.each} pods</small>` : '') + '</div>').join(''));
  if (was.size) for (const e of document.querySelectorAll('#nodes [data-pod]')) {
    const a = was.get(e.dataset.pod), b = a && e.getBoundingClientRect();
    if (a && (a.x !== b.x || a.y !== b.y)) e.animate([{ transform: `translate(${a.x - b.x}px, ${a.y - b.y}px)` }, {}], { duration: 450, easing: 'cubic-bezier(.3, 1.2, .5, 1)' });
  }
}

// One tick an entry; a short one made no revision.
function raft() {
  const { index, term, lanes } = state.log, n = Math.min(lanes?.length || 0, Math.max(0, sizes.raft / 7 - 4 | 0));
  $('#raft div').innerHTML = !n ? '' : `<p><svg height="16" width="${n * 7}">${lanes.slice(-n).map((l, i) => `<path d="M${i * 7 + 2} 14V${l ? 2 : 10}" stroke="${l ? hue(l) : 'var(--line)'}"/>`).join('')}</svg></p>`;
  $('#raft small').textContent = term ? `Entry ${index}, term ${term}, committed.` : `Entry ${index}, committed. The log no longer has its term.`;
}

// ---- 4. time: one tick a revision; every command gets room, however much it caused

const DIGITS = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz', HEIGHTS = [3, 5, 12, 24, 36];   // as feed.go has them
const MARKS = ['you', 'deployment', 'job', 'garbage', 'replicaset', 'scheduler', 'kubelet', 'endpoints', 'others'];
let scale = [], shown = 40;   // how many commands the strip has room for
function strip(at) {
  const width = sizes.time, now = feed.commands.findLastIndex(c => c.revision <= at), all = feed.commands.length;
  const first = Math.max(0, Math.min(all - shown, now - (shown >> 1))), last = Math.min(all, first + shown), key = `${first} ${last} ${width} ${feed.last}`;
  if (drawn.strip === key) return;
  drawn.strip = key;
  const ends = [...new Set([first ? [] : feed.first, feed.commands.slice(first, last).map(c => c.revision), last < all ? feed.commands[last].revision : feed.last + 1].flat())];
  const weight = (a, b) => Math.max(4, (b - a) ** .55), whole = ends.slice(1).reduce((sum, e, i) => sum + weight(ends[i], e), 0);
  let x = 0, svg = '';
  scale = ends.slice(1).map((to, i) => { const w = weight(ends[i], to) / whole * width, s = { from: ends[i], to, x, w }; x += w; return s; });
  const ticks = {};
  for (const s of scale) {
    const n = Math.max(1, Math.min(s.to - s.from, s.w / 3 | 0));
    for (let i = 0; i < n; i++) {
      const bin = [...feed.marks.slice(s.from - feed.first + Math.floor(i * (s.to - s.from) / n), s.from - feed.first + Math.floor((i + 1) * (s.to - s.from) / n)).replaceAll(' ', '')].map(m => DIGITS.indexOf(m));
      if (!bin.length) continue;
      const yours = bin.some(m => m % 5 === 4), h = yours ? 36 : bin.reduce((sum, m) => sum + HEIGHTS[m % 5], 0) / bin.length;
      (ticks[yours ? 'you' : MARKS[bin[bin.length >> 1] / 5 | 0]] ||= []).push(`M${(s.x + (i + .5) * s.w / n).toFixed(1)} 44v${-h.toFixed(1)}`);
    }
  }
  // What was typed, in a lane for each person when several work; a large class shares the last.
  const typed = feed.commands.slice(first, last), people = [...new Set(typed.map(c => c.user))], lane = c => Math.min(people.indexOf(c.user), 4);
  document.body.style.setProperty('--more-people', Math.max(0, Math.min(people.length, 5) - 1));
  typed.forEach((c, i) => {
    const next = typed.slice(i + 1).find(o => lane(o) === lane(c)), from = scale.find(s => s.from === c.revision), room = (next ? scale.find(s => s.from === next.revision).x : width) - from.x;
    const title = c.title.replace('kubectl ', ''), text = [people.length > 1 ? `${c.user}: ${title}` : title, title].find(t => t.length * 6.6 < room);
    if (text) svg += `<text data-from="${c.revision}" x="${from.x}" y="${62 + 15 * lane(c)}">${esc(text)}</text>`;
  });
  $('#time').innerHTML = `<svg aria-hidden="true">${Object.entries(ticks).map(([l, d]) => `<path d="${d.join('')}" stroke="var(--${l})" stroke-width="1.5"/>`).join('')}${svg}<rect id="after" y="4" height="42"/><path id="head" d="M0 4v44"/></svg>`;
}
const xOf = rev => (s => s ? s.x + (rev - s.from + 1) / (s.to - s.from) * s.w : 0)(scale.findLast(s => s.from <= rev) || scale[0]);
const revAt = x => (s => Math.min(s.to - 1, Math.max(s.from, s.from + Math.floor((x - s.x) / s.w * (s.to - s.from)))))(scale.findLast(s => s.x <= x) || scale[0]);

// ---- 5. one row, or two

const copy = (what, text) => `<button class="copy code" data-copy="${esc(text)}"><span>${what}</span>${esc(text)}</button>`;
const telling = /(replicas|image|nodeName|phase|ready|reason|message|podIP|selector.*|addresses.*)$/i;
const dull = /^(kind|apiVersion|metadata\.(uid|creationTimestamp|name|namespace|generation|generateName|selfLink|ownerReferences.*|annotations.*))$/;
const diffLine = text => (tag => `<${tag}>${esc(text)}</${tag}>`)({ '-': 'del', '+': 'ins' }[text.trimStart()[0]] || 'span');
const changes = fields => [...fields].sort((a, b) => dull.test(a[0]) - dull.test(b[0]) || telling.test(b[0]) - telling.test(a[0])).map(([path, a, b, ...lines]) => `<li><span>${esc(path)}</span> `
  + (lines.length ? `<div>${lines.map(diffLine).join('\n')}</div>`
    : (a ? `<del>${esc(a)}</del> ` : '') + (b ? `<ins>${esc(b)}</ins>` : '')) + '</li>');
const fieldList = list => `<ul class="code diff">${list.join('')}</ul>`;
const folded = (list, n = 9) => list.length <= n + 1 ? fieldList(list) // folding one field would save no line
  : `${fieldList(list.slice(0, n))}<details><summary>${list.length - n} more fields</summary>${fieldList(list.slice(n))}</details>`;
const lineOf = id => { const r = drawn.ripple, n = r && id ? upTo(r.ids, id) - 1 : -1; return r?.ids[n] === id ? r?.lineAt[n] : undefined; };

const TABS = { yaml: yamlTab, history: historyTab, logs: logsTab };
const opens = () => !!(view.row || view.entry);
const CLOSE = '<button class="close" data-close aria-label="close">×</button>';

// A row can be compacted, so requests and links also name the key of its object, once that is known.
let known = { row: 0, key: '' };
const objectKey = () => known.row === view.row && known.key;
function loadVersion(path) {
  return askAtRevision(`${path}&${query({ key: objectKey() })}`);
}

// The panel shows an object, so view.row moves on to the row that the object has at the selected revision.
function takeVersion() {
  const { asked, id, key } = versions.value ?? {};
  if (asked === view.row) {
    view.row = id || asked;
    known = { row: view.row, key };
  }
  if (!playing) steps.amend(hash());
  show();
}
function panel(at) {
  const el = $('#row'), fill = html => redraw(el, () => write(el, html)), failure = error => `${CLOSE}<p>${esc(sentence(error.message))}</p>`;
  if (!opens()) leavePanel();
  el.hidden = !opens();
  if (!opens()) { details.expire(); return write(el, ''); }
  let key = JSON.stringify({ entry: view.entry });
  if (!view.entry) {
    const path = `version?id=${view.row}&at=${at}`, version = versions.value;
    versions.follow(path);
    if (versions.error && versions.key === path) return fill(failure(versions.error));
    if (!version || (version.id || version.asked) !== view.row) return;
    key = JSON.stringify({ row: view.row, other: view.other, tab: view.tab, absent: !version.id, past: view.tab === 'logs' && at < feed.last });
  }
  details.follow(key);
  // On a busy cluster, the object may have changed again by the time that its row arrives.
  const isSameObject = versions.value && details.value?.id === versions.value.asked;
  if (details.key !== key && !isSameObject) return;
  fill(details.error ? failure(details.error) : details.value.html);
  diagnose();
}
async function loadPanel(key) {
  const { entry: position, row, other, tab: selected, absent, past } = JSON.parse(key);
  if (position) {
    const [index, term] = position.split('-'), d = await ask(`entry?${query({ index, term })}`);
    return { html: entry(d), waits: d.state === 'waiting' };
  }
  const d = await ask(`row?${query({ id: row, beside: other })}`), tab = other || selected === 'logs' && !d.logs ? 'cause' : selected || 'cause';
  const notice = tab === 'history' ? '' : absent ? saved ? 'This saved page does not include the object at this revision.' : 'The object does not exist at this revision.'
    : tab === 'yaml' && d.did === 'deleted' ? 'The object does not exist at this revision. Cause has its last fields.'
    : tab === 'logs' && past ? 'Logs have no history. Go to the latest revision to see them.' : '';
  const content = notice ? `<p>${notice}</p>` : tab !== 'cause' && await ask(`${tab === 'logs' ? 'podlogs' : 'object'}?id=${d.id}`)
    .then(found => TABS[tab](found, absent ? 0 : d.id), error => `<p>${esc(sentence(error.message))}</p>`);
  const line = !absent && lineOf(d.id), mates = line ? [...line.rows, ...line.more].map(n => drawn.ripple.ids[n]) : [d.id], i = mates.indexOf(d.id);
  const [resource, ...name] = d.object.split('/'), what = shellWord(`${resource}/${name.at(-1)}`) + (name.length > 1 && name[0] !== 'default' ? ` -n ${shellWord(name[0])}` : '');
  const html = `${CLOSE}
    <p class="soft">${absent ? '&nbsp;' : `${d.did === 'deleted' ? 'deleted' : 'written'} at revision ${d.revision}`}${mates.length > 1 ? ` <span class="pager"><button data-key="previous" data-row="${mates.at(i - 1)}" aria-label="previous">‹</button> ${i + 1} of ${mates.length} <button data-key="next" data-row="${mates[(i + 1) % mates.length]}" aria-label="next">›</button></span>` : ''}</p>
    <h3>${esc(d.kind)} <span>${esc(name.at(-1))}</span></h3>${tabBar(tab, d.logs)}`
    + (content ? content : other ? `<h2>${d.uncompared ? 'Fields (other row compacted)' : 'Compared with another row'}</h2>${folded(changes(d.fields), 24)}` : `${d.did === 'deleted' ? '' : '<div id="diagnosis"></div>'}
    ${causeLists(d)}
    ${d.message ? `<blockquote>${esc(d.message)}</blockquote>` : ''}
    <h2>${d.uncompared ? 'Fields (earlier version compacted)' : ['created', 'imported'].includes(d.did) ? 'Fields' : d.did === 'deleted' ? 'Deleted fields' : 'Changed fields'}</h2>
    ${folded(changes(d.fields))}
    <h2>View in a terminal</h2>
    ${copy('sqlite3', `SELECT json(value) FROM kv WHERE id = ${d.id}`)}
    ${commandAt(d.did === 'deleted' ? d.revision - 1 : d.revision, `kubectl get ${what} -o yaml`)}`);
  return { html, id: d.id, object: d.object };
}

// The object is diagnosed whenever the cluster was, so the server's pace holds for both.
function diagnose() {
  const el = $('#diagnosis');
  if (saved || !el?.checkVisibility()) return;
  const subject = `${details.value.object}\n${view.at}\n`;
  if (!view.at || state?.diagnosed === view.at) diagnoses.follow(subject + state?.diagnosed);
  redraw($('#row'), () => write(el, !diagnoses.key.startsWith(subject) ? `<p class="soft">${esc(whyUndiagnosed() || 'Diagnosing…')}</p>`
    : diagnoses.error ? `<p>${esc(sentence(diagnoses.error.message))}</p>` : diagnosisSection(diagnoses.value)));
}
async function loadDiagnosis() {
  return (await request(`diagnosis?${query({ id: details.value.id, at: view.at })}`)).json();
}
function whyUndiagnosed() {
  if (saved) return 'This saved page has no diagnosis of this revision.';
  if (view.at && !feed.asks) return "Only the cluster's owner can diagnose an earlier revision.";
  return findings.error && `The diagnosis failed: ${findings.error.replace(/[^.?]$/, '$&.')}`;
}

// Selecting a write that has been replaced, or is still to come, moves the timeline to it.
async function selectWrite(id, change) {
  pause();
  const version = await ask(`version?id=${id}&at=${view.at ?? feed.last}`).catch(() => null);
  go({ ...change, row: id, other: null, ...version && version.id !== id && { at: version.written } });
}

// kuberow at needs a data directory, which a snapshot or submission lacks.
function commandAt(revision, command) {
  const dir = feed.file?.dataDir ?? '.kuberow';
  const flag = dir === '.kuberow' ? '' : ` --data-dir ${dir}`;
  return dir && revision > compacted ? copy('$', `kuberow at ${revision}${flag} -- ${command}`) : '';
}

// ---- 6. the page: one function shows the state, everything else changes the state

const WORDS = ['No', 'One', 'Two', 'Three', 'Four', 'Five', 'Six', 'Seven', 'Eight', 'Nine'];
let playing = 0;

function show() {
  showStatus();
  if (!feed.last) return;
  $('main').classList.remove('starting');
  const at = view.at ?? feed.last, command = commandOf(at), past = at < feed.last && !playing, missing = whyMissing(at);
  document.documentElement.classList.toggle('missing', !!missing);
  write($('#missing'), missing);
  document.documentElement.classList.toggle('past', past);
  if (!sizes.window || document.documentElement.classList.contains('open') !== opens()) { document.documentElement.classList.toggle('open', opens()); measure(); }
  document.documentElement.classList.toggle('then', at < feed.last);
  document.documentElement.classList.toggle('empty', !command);
  document.documentElement.classList.toggle('imported', !command && !!feed.imported);
  document.documentElement.classList.toggle('playing', !!playing);
  document.documentElement.classList.toggle('no-state', !!saved && at < saved.statesFrom);
  $('#where').textContent = !connected ? `Revision ${state?.revision ?? at}` : past ? `History: revision ${at} of ${feed.last}` : `Revision ${at}`;
  if (connected && feed.file && at === feed.last) $('#where').append(`, written ${new Date(feed.written).toLocaleString()}`);
  $('#live').setAttribute('aria-pressed', at === feed.last && connected);
  strip(at);
  $('#head')?.setAttribute('transform', `translate(${xOf(at)})`);
  $('#after')?.setAttribute('x', xOf(at) + 1); $('#after')?.setAttribute('width', Math.max(0, sizes.time - xOf(at)));
  document.querySelectorAll('#time text').forEach(e => e.classList.toggle('on', +e.dataset.from === command?.revision));
  Object.entries({ 'aria-valuemin': feed.first, 'aria-valuemax': feed.last, 'aria-valuenow': Math.max(feed.first, Math.min(feed.last, at)) }).forEach(([k, v]) => $('#time').setAttribute(k, v));
  const lacksFindings = !!state && state.diagnosed < state.revision && (!view.at || state.revision === at);
  findings.follow(view.at, lacksFindings && !missing && !playing && !saved && connected && (!view.at || feed.asks));
  if (missing) { document.title = `kuberow: ${missing}`; return; }
  showRipple(command, at);
  if (state && drawn.wide !== sizes.window) cluster();
  states.follow(`state?${query({ at, live: !view.at, kind: view.kind, namespace: view.namespace, filter: view.filter, page: view.page, rows: view.rows, sort: view.sort })}`);
  write($('#diagnosed'), !state ? '' : state.diagnosed ? `Diagnosed at revision ${state.diagnosed}.`
    : `${esc(whyUndiagnosed() || 'Not diagnosed yet.')} Only errors in a status are red.`);
  if (!saved) redraw($('#logs'), lanes);
  if (feed.asks && !playing) sqlBox.follow(view.sql || '', at, at === feed.last);
  panel(at);
}
function showRipple(command, at) {
  const r = command && ripples.get(command.revision), origin = String(command?.revision), failed = pictures.key === origin && pictures.error;
  if (command && (!r || r.old) && !failed) pictures.expire();
  if (command && (!r || r.old)) pictures.follow(origin);
  redraw($('#ripple'), () => !command ? nothing() : r ? tell(r, at) : failed && unloaded(command, failed));
  if (replays && r) { replays = false; play(); }
}
function takeState() {
  const { value, error, key } = states;
  if (error && view.kind !== 'pods' && /unknown resource/.test(error.message) && new URLSearchParams(key.split('?')[1]).get('kind') === view.kind) return redirect({ kind: 'pods' });
  const opening = !state && feed.imported && !location.hash;
  if (value) state = { ...value, got: performance.now() };
  else if (state?.revision !== (view.at ?? feed.last)) state = null; // it would pass for that of the selected revision
  if (opening && value?.failing.length && value.failing.every(f => f.kind !== 'pods')) return redirect({ kind: value.failing[0].kind });
  cluster();
  show();
}
function showStatus() {
  const othersRun = !saved && logs.lanes.some(lane => !lane.silent && !lane.unknown);
  drawStatus({ connected, silent: watchdog.silent, refusal, server: feed.server, imported: feed.imported, othersRun, resumes: !!feed.file });
}
function cluster() {
  drawn.wide = sizes.window;
  document.documentElement.classList.toggle('unloaded', !state);
  drawFailures(state?.failing ?? [], state?.kinds ?? []);
  drawNotices(state?.notices);
  if (states.error) fillTable('', esc(sentence(states.error.message)), '');
  if (!state) return;
  redraw($('#nodes'), shelves);
  if (feed.imported && !commandOf(state.revision)) drawImport(state);
  if (!states.error) drawTable(state, view, state.at + (view.at || saved || feed.imported ? 0 : (performance.now() - state.got) / 1000 | 0), !!saved);
  raft();
}
function clearLanes() {
  $('#lanes').innerHTML = ''; $('#lanes').style.height = 0;
  drawn = { upto: 0, strip: drawn.strip, wide: drawn.wide };
}
function unloaded(command, error) {
  clearLanes();
  write($('#title'), `<code>${esc(command.title)}</code>`);
  $('#sentence').textContent = `The command's writes did not load: ${error.message}`;
  write($('#query'), '');
}
function nothing() {
  clearLanes();
  if (feed.imported) return;
  const title = compacted > 0 ? `No commands since revision ${compacted + 1}` : 'No commands yet';
  write($('#title'), `${title}.`);
  $('#sentence').textContent = (compacted > 0 ? 'Earlier history has been compacted. ' : '') + 'Run a kubectl command to see every write it causes.';
  write($('#query'), copy('$', 'kuberow kubectl create deployment hello --image=nginx'));
  document.title = `kuberow: ${title.toLowerCase()}`;
}
function tell(r, at) {
  if (drawn.ripple !== r || drawn.width !== sizes.lanes) draw(r);
  const n = upTo(r.revisions, at), yours = upTo(r.mine, n - 1), lanes = r.first.filter((first, w) => first < n && r.who[w] !== 'you').length;
  const you = several() ? r.user : r.by === 'you' ? 'You' : r.by, title = `One <span><code>${esc(r.title)}</code>,</span> <span>${num(n)} ${n === 1 ? 'row' : 'rows'}.</span>`;
  write($('#title'), title);
  $('#sentence').textContent = `${you} wrote ${num(yours)}. ` + (lanes > 0 ? `${WORDS[lanes] || lanes} ${lanes === 1 ? 'component' : 'components'} wrote ${num(n - yours)} more in ${span(r.latest[n - 1])}.` : r.aftermath ? '' : 'No controller has reacted yet.')
    + (r.aftermath ? ` ${r.aftermath[0].toUpperCase()}${r.aftermath.slice(1)}.` : '')
    + (r.lines.some(l => l.inferred && l.rows[0] < n) ? ' Dotted lines are inferred.' : '');
  write($('#query'), copy('sqlite3', `SELECT * FROM request WHERE origin = ${r.origin} ORDER BY revision`));
  document.title = $('#title').textContent;
  paint(at);
  light(lineOf(view.row));
}

const steps = new Steps();
function hash() {
  const q = query({ ...view, key: objectKey(), kind: view.kind !== 'pods' && view.kind, namespace: view.namespace !== allNamespaces() && view.namespace });
  if (view.namespace === '' && allNamespaces()) q.set('namespace', '');
  return String(q);
}
const allNamespaces = () => feed.imported && !saved ? '*' : null;   // the default, for an import

// A step of the user's, which Back undoes. See Steps for the gesture.
function go(change, gesture) {
  Object.assign(view, 'row' in change && { entry: null }, change);
  if ('at' in change && view.at >= feed.last) view.at = null;
  if (view.at) view.entry = null; // the members' logs have no history
  show();
  if (!playing) steps.take(hash(), gesture);
}
function redirect(change) {
  Object.assign(view, change);
  show();
  if (!playing) steps.amend(hash());
}
function read() {
  const q = new URLSearchParams(location.hash.slice(1)), n = k => /^\d{1,15}$/.test(q.get(k)) && +q.get(k) || null;
  Object.assign(view, { at: n('at'), row: n('row'), other: n('other'), entry: !saved && !n('at') && /^\d+-\d+$/.test(q.get('entry')) ? q.get('entry') : null,
    kind: q.get('kind') || 'pods', filter: q.get('filter'), page: n('page'), rows: n('rows'), sort: q.get('sort'),
    namespace: q.get('namespace') ?? allNamespaces(),
    tab: Object.hasOwn(TABS, q.get('tab')) ? q.get('tab') : null, sql: q.get('sql') });
  if (q.get('key')) known = { row: view.row, key: q.get('key') };
  steps.arrive(hash());
}

// Light falls on one line, its causes up to you, and all that came of it.
function light(line) {
  const lines = drawn.ripple?.lines || [], lit = new Set(line && [line.i]);
  for (let up = line?.up; up >= 0; up = lines[up].up) lit.add(up);
  const below = new Set(line && [line.i]);
  if (line) for (const l of lines) if (below.has(l.up)) { below.add(l.i); lit.add(l.i); }
  $('#lanes').classList.toggle('why', lit.size > 0);
  const pressed = lineOf(view.row)?.i;
  for (const e of document.querySelectorAll('#lanes [data-line]')) {
    e.classList.toggle('dim', !lit.has(+e.dataset.line));
    if (e.tagName === 'BUTTON') e.setAttribute('aria-pressed', pressed === +e.dataset.line);
  }
}

// Again, slowly: a moment for each new line, less for what joins one.
function play() {
  if (playing) { pause(); return go({}); }
  const r = drawn.ripple, begin = performance.now(), firsts = new Set(r?.lines.map(l => l.rows[0]));
  if (!r || whyMissing(view.at ?? feed.last)) return;
  let sum = 0;
  const when = r.ids.map((_, i) => sum += firsts.has(i) ? 1 : Math.min(.2, 8 / r.ids.length)), isLast = r.origin === feed.commands.at(-1).revision;
  const frame = t => {
    const i = upTo(when, (t - begin) / 300) - 1;
    if (i >= r.ids.length - 1) { playing = 0; return go({ at: isLast ? null : r.revisions[i] }); }
    playing = requestAnimationFrame(frame);
    const at = r.revisions[i] ?? Math.max(feed.first, r.origin - 1); // what came before may not be kept
    if (view.at !== at) go({ at });
  };
  playing = requestAnimationFrame(frame);
}
function pause() {
  cancelAnimationFrame(playing);
  playing = 0;
  replays = false;
}

document.addEventListener('click', async e => {
  const el = e.target.closest('[data-copy], [data-row], [data-line], [data-entry], [data-close], [data-tab], #live, #play'), d = el?.dataset;
  if (!el) return;
  const opener = (d.row || d.line || d.entry) && !el.closest('#row') && el.closest('[data-region]');
  if (opener) setTabStop(opener, d.line ? $(`.chip[data-line="${d.line}"]`) : el); // not every click gives it the focus
  if (d.copy) { navigator.clipboard?.writeText(d.copy); el.classList.add('copied'); setTimeout(() => el.classList.remove('copied'), 900); }
  else if (d.close !== undefined) go({ row: null, other: null });
  else if (d.tab && d.row) await selectWrite(+d.row, { tab: null });
  else if (d.tab) { details.expire(); go({ tab: d.tab === 'cause' ? null : d.tab, other: null }); }
  else if (d.entry) go({ at: null, row: null, other: null, entry: d.entry === view.entry ? null : d.entry });
  else if (d.row || d.line) {
    const r = drawn.ripple, rows = upTo(r?.revisions || [], view.at ?? feed.last), own = d.line && r.lines[d.line].rows;
    const id = +d.row || r.ids[own.findLast(n => n < rows) ?? own[0]], inTable = el.closest('#rows');
    if (e.shiftKey && view.row) go({ other: id });
    else if (id === view.row && d.line) go({ row: null, other: null });
    else if (el.closest('#rows, #nodes, #failing')) go({ row: id, other: null }); // these list objects, not writes
    else await selectWrite(id);
    if (!inTable) $('.chip[aria-pressed=true]')?.scrollIntoView({ block: 'nearest' }); // a long table keeps its place
  }
  else if (el.id === 'live') { pause(); go({ at: null }); }
  else play();
  if (opener && opens()) enterPanel(opener);
});
const lightTarget = e => light(drawn.ripple?.lines[e.target.closest('[data-line]')?.dataset.line] || lineOf(view.row));
$('#lanes').addEventListener('mouseover', lightTarget);
$('#lanes').addEventListener('focusin', e => e.target.matches(':focus-visible') && lightTarget(e));
$('#lanes').addEventListener('mouseleave', () => light(lineOf(view.row)));
watchTable(go);
holdWhilePressed(() => { cluster(); show(); });
const sqlBox = new SQLBox(go);
let press = 0;   // counts the presses of a key or the pointer; all that happens during one is one step
const drag = e => e.buttons && go({ at: revAt(e.clientX - $('#time').getBoundingClientRect().left) }, press);
$('#time').addEventListener('pointerdown', e => { pause(); press++; $('#time').setPointerCapture(e.pointerId); drag(e); });
$('#time').addEventListener('pointermove', drag);
$('#time').addEventListener('wheel', e => { e.preventDefault(); shown = Math.max(1, Math.min(Math.max(40, feed.commands.length), Math.round(shown * (e.deltaY > 0 ? 1.3 : .7)))); show(); }, { passive: false });

document.addEventListener('keydown', e => {
  if (e.ctrlKey || e.metaKey || e.altKey || /SELECT|TEXTAREA|INPUT/.test(e.target.tagName)) return;
  const at = view.at ?? feed.last, chips = [...document.querySelectorAll('.chip:not(.future), .open .chip')], i = chips.indexOf(document.activeElement), now = feed.commands.findLastIndex(c => c.revision <= at);
  const keys = {
    ArrowLeft: () => go({ at: Math.max(feed.first, (e.shiftKey ? feed.commands[now]?.revision ?? 0 : at) - 1) }, press),
    ArrowRight: () => go({ at: e.shiftKey ? (feed.commands[now + 2]?.revision ?? feed.last + 1) - 1 : at + 1 }, press),
    ArrowDown: () => chips[Math.min(chips.length - 1, i + 1)]?.focus(), ArrowUp: () => chips[Math.max(0, i - 1)]?.focus(),
    ' ': () => play(), End: () => go({ at: null }), Home: () => go({ at: feed.commands[now]?.revision ?? feed.first }),
    Escape: () => opens() ? go({ row: null, other: null }) : go({ at: null }), t: () => $('#theme').click(),
  };
  const scrollsPanel = e.target.id === 'row' && ['ArrowUp', 'ArrowDown', 'Home', 'End', ' '].includes(e.key);
  if (!keys[e.key] || scrollsPanel || (e.key === ' ' && e.target.tagName === 'BUTTON')) return;
  e.preventDefault();
  if (/Left|Right|Home|End/.test(e.key)) pause(); // or the replay's next frame would undo the key
  if (!e.repeat) press++;
  keys[e.key]();
});
addEventListener('resize', resized);
for (const id of ['#lanes', '#time', '#raft']) new ResizeObserver(resized).observe($(id));
addEventListener('hashchange', () => { pause(); read(); show(); });
document.documentElement.classList.toggle('saved', !!saved);
if (saved) {
  const time = new Date(saved.states.pods.at(-1).at * 1000).toLocaleString();
  $('#omitted').textContent = `This is a saved page, as of ${time}. It has only the main kinds, and no logs, SQL or explanations from diagnose.`
    + (saved.omitted ? ` It also omits ${new Intl.ListFormat('en').format(saved.omitted)}.` : '');
  $('#omitted').hidden = false;
}
follow();
