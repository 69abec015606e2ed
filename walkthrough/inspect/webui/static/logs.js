// The members' logs side by side, as they are now: the same index is in the same column. What each member had at a revision of the past is kept nowhere.
'use strict';
let logs = { lanes: [], entries: {} };

// A term is a tint. Those of neighbours are far from each other.
const TINTS = 5;
const lastOf = l => l.first + l.terms.length - 1;
const termAt = (l, index) => l.terms[index - l.first];

function hear(told) {
  logs = told;
  document.documentElement.classList.toggle('members', logs.lanes.length > 1);
  $('[data-jump=raft]').hidden = logs.lanes.length < 2;
  redraw($('#logs'), lanes);
  showStatus();
  if (view.entry && details.value?.waits) { details.expire(); panel(); }
}

// An entry that only says that somebody lives is a tick, where all members have the same.
const about = id => (logs.entries[id] || []).join(' ');
const lease = id => /^lease|\/leases\//.test(about(id));
const beats = index => logs.lanes.every(l => { const term = termAt(l, index); return !term || term === right(index) && lease(`${index}-${term}`); })
  && !logs.lanes.some(l => l.overwritten.some(id => parseInt(id) === index && !lease(id)));

// The columns stand still while entries fill them; when there is no room for more, they move on by a quarter.
let first = 0, roomThen = 0;
function columns() {
  const room = sizes.raft - (sizes.window < 700 ? 0 : 116), heard = logs.lanes.filter(l => !l.silent && l.terms.length), width = [];
  const last = Math.max(...logs.lanes.map(lastOf)), oldest = Math.min(...(heard.length ? heard : logs.lanes).map(l => l.first || Infinity));
  let whole = 0;
  const fits = most => { for (first = last + 1, whole = 0; first > oldest && whole + (width[first - 1] ??= beats(first - 1) ? 6 : 18) <= most;) whole += width[--first]; };
  const from = room === roomThen ? first : 0;
  roomThen = room;
  fits(room);
  if (from >= first && from <= last) first = from; else if (first > oldest) fits(room * .75);
  const at = [0];
  for (let i = first; i <= last; i++) at.push(at.at(-1) + width[i]);
  return index => at[index - first];
}

// Where members differ, the entry that one of them knows to be committed is right; else that of the newest term has the best chance.
function right(index) {
  const having = logs.lanes.filter(l => termAt(l, index)), sure = having.find(l => l.commit >= index);
  return sure ? termAt(sure, index) : Math.max(...having.map(l => termAt(l, index)));
}

function lanes() {
  const box = $('#logs');
  if (logs.lanes.length < 2 || !sizes.raft) return;
  const x = columns(), ids = logs.lanes.map(l => l.id).join();
  if (box.dataset.ids !== ids) {
    box.dataset.ids = ids;
    box.innerHTML = '<div class="lane"><span></span><div></div></div>'.repeat(logs.lanes.length + 1);
  }
  logs.lanes.forEach((l, i) => {
    const lane = box.children[i], [name, row] = lane.children, kept = new Map([...row.children].map(e => [e.dataset.entry, e]));
    lane.classList.toggle('silent', l.silent && logs.lanes.some(other => !other.silent));
    write(name, `<b>${esc(l.name || l.id)}</b> ${l.unknown ? 'unknown' : l.silent ? l.terms.length ? `offline at ${lastOf(l)}` : 'offline' : l.role === 'leader' ? `leader, term ${l.term}` : l.role === 'learner' ? 'learner' : ''}`);
    const put = (id, looks, y, text) => {
      const [index, term] = id.split('-'), e = kept.get(id) || row.appendChild(document.createElement('button')), is = [looks, x(index), text, view.entry === id].join();
      kept.delete(id);
      if (e.is === is) return;   // what has not changed is not touched
      e.is = is;
      e.dataset.entry = id;
      e.className = `entry t${term % TINTS} ${looks}`;
      e.style.translate = `${x(index)}px ${y}px`;
      e.title = `entry ${index}, term ${term}: ${about(id)}`;
      e.textContent = text;
      e.setAttribute('aria-label', e.title);
      e.setAttribute('aria-pressed', view.entry === id);
    };
    let named = 0;   // the term whose number stands in a box already
    for (let index = Math.max(first, l.first); index <= lastOf(l); index++) {
      const term = termAt(l, index), odd = right(index) !== term, beat = x(index + 1) - x(index) < 18, text = odd || !beat && term !== named ? term : '';
      if (text) named = term;
      put(`${index}-${term}`, `${index <= l.applied ? 'applied' : index <= l.commit ? 'committed' : ''} ${odd ? 'odd' : beat ? 'beat' : ''}`, 0, text);
    }
    new Map(l.overwritten.toReversed().map(id => [parseInt(id), id])).forEach((id, index) => index >= first && put(id, lease(id) ? 'gone beat' : 'gone', 24, lease(id) ? '' : id.split('-')[1]));   // the newest of an index
    kept.forEach(e => e.remove());
  });
  write(box.lastChild.lastChild, marks(x));
  write($('#led'), led());
}

// An index is written below every tenth column that has room for it.
function marks(x) {
  let end = 0, html = '';
  for (let n = Math.ceil(first / 10) * 10; x(n + 1) !== undefined; n += 10) if (x(n) >= end) { html += `<span style="left:${x(n)}px">${n}</span>`; end = x(n) + 40; }
  return html;
}

function led() {
  const capital = text => text[0].toUpperCase() + text.slice(1), name = l => `member ${esc(l.name || l.id)}`, leaders = logs.lanes.filter(l => l.role === 'leader' && !l.silent);
  const unknown = logs.lanes.filter(l => l.unknown);
  if (unknown.length) return `There is no readable file for ${unknown.map(name).join(' or ')}.`;
  if (logs.lanes.every(l => l.silent)) return 'No member is running. These are the logs in their files.';
  if (!leaders.length) return 'There is no leader. Writes wait until one is elected.';
  if (leaders.length > 1) return `${capital(leaders.map(name).join(' and '))} each claim to be the leader. Only the latest term can have a quorum.`;
  if (logs.lanes.filter(l => l.silent).length * 2 >= logs.lanes.length) return `${capital(name(leaders[0]))} is the leader but cannot reach a quorum, so writes cannot commit.`;
  return `${capital(name(leaders[0]))} is the leader. An entry is committed once a majority has stored it.`;
}

// What an entry did, for the panel.
const NOTHING = { elect: 'A new leader appends this empty entry. Committing it also commits all earlier entries.' };
function entry(d) {
  const [resource, ...rest] = d.key.replace('/registry/', '').split('/'), q = d.request;
  const why = d.state === 'waiting' ? 'Not yet applied on this member. An entry is applied after a majority has stored it.'
    : d.state === 'overwritten' ? 'Never committed: this entry did not reach a majority, and a later leader overwrote it.'
    : !d.rows.length ? NOTHING[d.op] || 'This entry changed no objects.' : '';
  return `<button class="close" data-close aria-label="close">×</button>
    <p class="soft">entry ${d.index}, term ${d.term}</p>
    <h3>${esc(d.op)} <span>${esc(rest.length ? `${resource}/${rest.join('/')}` : d.key)}</span></h3>`
    + (q ? `<ol><li style="--c:${hue(q.lane)}">${esc(q.command || q.verb)} by <b>${esc(q.by)}</b></li></ol>` : '') + (why && `<p>${why}</p>`)
    + (d.rows.length ? `<h2>${d.rows.length > 1 ? 'Rows' : 'Row'} written</h2><ol>${d.rows.map(r => `<li style="--c:${hue(r.lane)}"><button data-row="${r.id}">${r.did} <b>${esc(r.object)}</b></button></li>`).join('')}</ol>` : '')
    + `<h2>View in a terminal</h2>${copy('sqlite3', `SELECT * FROM ${d.state === 'overwritten' ? 'raft_overwritten' : 'raft_log'} WHERE idx = ${d.index}`)}` + (q ? copy('sqlite3', `SELECT * FROM request WHERE id = ${d.index}`) : '');
}
