package webui

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path"
	"strconv"
	"strings"

	"kuberow/sqlstore"
	"kuberow/tables"
	"kuberow/walkthrough/inspect/ripple"
)

// The cluster at a revision: what kubectl prints, the pods on their nodes, and the end of the Raft log.

type state struct {
	Revision int64    `json:"revision"`
	At       int64    `json:"at"` // unix seconds
	Kind     string   `json:"kind"`
	Heads    []string `json:"heads"`
	Rows     []cells  `json:"rows"`
	Total    int      `json:"total"`
	Nodes    []node   `json:"nodes"`
	Each     int      `json:"each"` // how many pods a dot stands for
	Log      entries  `json:"log"`

	Page       int           `json:"page"` // from 1
	Pages      int           `json:"pages"`
	PageSize   int           `json:"pageSize"`
	Sort       string        `json:"sort,omitempty"` // see selection; empty if the table has no such column
	Kinds      []string      `json:"kinds,omitempty"`
	Namespaces []string      `json:"namespaces"` // that have objects of the kind; nil if it is cluster-scoped
	Failing    []failingKind `json:"failing"`
	Diagnosed  int64         `json:"diagnosed"` // the revision of the findings; 0 for none

	found findings

	// Only an import has these.
	Notices   []string `json:"notices,omitempty"`
	Unchecked []string `json:"unchecked,omitempty"` // the bannerKinds that it may not have completely
}

type node struct {
	Name    string `json:"name"`            // "" for pods that have none yet
	Nodes   int    `json:"nodes,omitempty"` // of a fleet: how many are one
	Total   int    `json:"total"`
	Failing int    `json:"failing,omitempty"`
	Pods    []dot  `json:"pods"` // each one, or of a crowd every tenth
}

// dot is a pod.
type dot struct {
	ID      int64  `json:"id"`
	Name    string `json:"name"`
	Lane    string `json:"lane"` // of its last writer
	State   string `json:"state"`
	Failure string `json:"failure,omitempty"`
	node    string
}

// entries are the newest of the log.
type entries struct {
	Index int64    `json:"index"`
	Term  int64    `json:"term"`  // of that entry; 0 if the log no longer has it
	Lanes []string `json:"lanes"` // "" for one that made no revision
}

const (
	shelvesShown = 40  // nodes; of a larger fleet one shelf says more than a thousand
	dotsShown    = 400 // of a shelf
	entriesShown = 160 // of the log
)

func (p *Page) state(ctx context.Context, req *http.Request) (any, error) {
	at, err := number(req, "at")
	if err != nil {
		return nil, err
	}
	query := req.URL.Query()
	want := selection{namespace: query.Get("namespace"), filter: query.Get("filter"), sort: query.Get("sort")}
	want.page, _ = strconv.Atoi(query.Get("page"))
	want.pageSize, _ = strconv.Atoi(query.Get("rows"))
	return p.stateAt(ctx, at, query.Get("kind"), want, p.diagnoser.at(at, query.Get("live") != ""))
}

func (p *Page) stateAt(ctx context.Context, at int64, kind string, want selection, found findings) (*state, error) {
	now, err := p.timeOf(ctx, at)
	if err != nil {
		return nil, err
	}
	s := &state{Revision: at, At: now, Kind: kind, found: found}
	pods, err := p.living(ctx, podsPrefix, at)
	if err != nil {
		return nil, err
	}
	if err := p.nodes(ctx, s, pods); err != nil {
		return nil, err
	}
	if err := p.findFailures(ctx, s, pods); err != nil {
		return nil, err
	}
	t, err := p.tableFor(ctx, s)
	if err != nil {
		return nil, err
	}
	rows := pods
	if t.Prefix != podsPrefix {
		if rows, err = p.living(ctx, t.Prefix, at); err != nil {
			return nil, err
		}
	}
	if err := p.table(ctx, s, t, rows, want); err != nil {
		return nil, err
	}
	if err := p.addNotices(ctx, s, t, want.namespace); err != nil {
		return nil, err
	}
	return s, p.log(ctx, s)
}

// timeOf returns the Unix time of a revision.
func (p *Page) timeOf(ctx context.Context, revision int64) (seconds int64, err error) {
	const query = `SELECT at / 1000000000 FROM request WHERE revision <= ? ORDER BY revision DESC LIMIT 1`
	err = p.store.Reader().GetContext(ctx, &seconds, query, revision)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, &problem{http.StatusGone, fmt.Sprintf("revision %d has been compacted", revision)}
	}
	if err != nil {
		return 0, fmt.Errorf("read the time of revision %d: %w", revision, err)
	}
	return seconds, nil
}

// living gives the rows of a resource that lived at a revision.
func (p *Page) living(ctx context.Context, prefix string, at int64) ([]sqlstore.KV, error) {
	return p.store.keysAt(ctx, prefix, at)
}

const podsPrefix = "/registry/pods/"

// dots remembers how rows of pods look: a row does not change, and of ten thousand pods few have a new one.
type dots struct{ byID map[int64]dot }

const dotsKept = 100_000

// nodes puts the pods on their nodes.
func (p *Page) nodes(ctx context.Context, s *state, pods []sqlstore.KV) error {
	nodes, err := p.living(ctx, "/registry/minions/", s.Revision)
	if err != nil {
		return err
	}
	if err := p.look(ctx, pods); err != nil {
		return err
	}
	summaries, err := p.summarize(ctx, idsOf(pods))
	if err != nil {
		return err
	}
	at := map[string]int{}
	for _, kv := range nodes {
		name := strings.TrimPrefix(kv.Key, "/registry/minions/")
		at[name] = len(s.Nodes)
		s.Nodes = append(s.Nodes, node{Name: name, Pods: []dot{}})
	}
	for _, kv := range pods {
		d := p.dots.byID[kv.ID]
		d.Failure = s.found.failure(kv.Key, summaries[kv.ID])
		if d.Failure == unreadable {
			d.Name = path.Base(kv.Key)
			d.node = unreadable
		}
		i, ok := at[d.node]
		if !ok {
			i = len(s.Nodes)
			at[d.node] = i
			s.Nodes = append(s.Nodes, node{Name: d.node, Pods: []dot{}})
		}
		s.Nodes[i].Pods = append(s.Nodes[i].Pods, d)
	}
	s.fold()
	return nil
}

// fold leaves of a crowd what can be seen of it.
func (s *state) fold() {
	if len(s.Nodes) > shelvesShown {
		folded := []node{{Pods: []dot{}}}
		for _, n := range s.Nodes {
			if n.Name == "" {
				folded = append(folded, n)
				continue
			}
			folded[0].Nodes++
			folded[0].Pods = append(folded[0].Pods, n.Pods...)
		}
		s.Nodes = folded
	}
	most := 1
	for i := range s.Nodes {
		s.Nodes[i].Total = len(s.Nodes[i].Pods)
		most = max(most, s.Nodes[i].Total)
	}
	s.Each = (most + dotsShown - 1) / dotsShown
	for i, n := range s.Nodes {
		n.Pods = failingFirst(n.Pods, func(d dot) bool { return d.Failure != "" }) // so the sample includes one
		for _, d := range n.Pods {
			if d.Failure != "" {
				s.Nodes[i].Failing++
			}
		}
		shown := n.Pods[:0]
		for j := 0; j < n.Total; j += s.Each {
			shown = append(shown, n.Pods[j])
		}
		s.Nodes[i].Pods = shown
	}
}

// look reads the dots of rows that are new here.
func (p *Page) look(ctx context.Context, pods []sqlstore.KV) error {
	if len(p.dots.byID) > dotsKept {
		clear(p.dots.byID)
	}
	if err := p.readDots(ctx, pods); !malformed(err) {
		return err
	}
	for i, kv := range pods { // find the pods that failed the batch
		if err := p.readDots(ctx, pods[i:i+1]); malformed(err) {
			p.dots.byID[kv.ID] = dot{ID: kv.ID, Name: path.Base(kv.Key), State: "Unknown"}
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (p *Page) readDots(ctx context.Context, pods []sqlstore.KV) error {
	var unknown []int64
	for _, kv := range pods {
		if _, ok := p.dots.byID[kv.ID]; !ok {
			unknown = append(unknown, kv.ID)
		}
	}
	if len(unknown) == 0 {
		return nil
	}
	ids, err := json.Marshal(unknown)
	if err != nil {
		return fmt.Errorf("encode ids: %w", err)
	}
	rows, err := p.db.QueryxContext(ctx, `
		SELECT pod.id, coalesce(pod.name, ''), pod.node, pod.status, pod.ready, q.user, q.agent, q.step
		FROM json_each(?) AS wanted JOIN `+tables.PodsRow()+` AS pod ON pod.id = wanted.value JOIN kv ON kv.id = pod.id JOIN request AS q ON q.id = kv.request_id`, string(ids))
	if err != nil {
		return fmt.Errorf("read pods: %w", err)
	}
	defer rows.Close()
	for rows.Next() {
		var d dot
		var ready string
		var writer ripple.Row
		if err := rows.Scan(&d.ID, &d.Name, &d.node, &d.State, &ready, &writer.User, &writer.Agent, &writer.Step); err != nil {
			return fmt.Errorf("read a pod: %w", err)
		}
		if d.node == "<none>" {
			d.node = ""
		}
		if is, all, _ := strings.Cut(ready, "/"); is == all && is != "0" && d.State == "Running" {
			d.State = "ready"
		}
		d.Lane = writer.Lane()
		p.dots.byID[d.ID] = d
	}
	return rows.Err()
}

// log reads which requests the newest entries became.
func (p *Page) log(ctx context.Context, s *state) error {
	db := p.store.Reader()
	if err := db.QueryRowxContext(ctx, `SELECT coalesce(max(id), 0) FROM request WHERE revision <= ?`, s.Revision).Scan(&s.Log.Index); err != nil {
		return fmt.Errorf("read the last log index: %w", err)
	}
	var rows []ripple.Row
	first := max(1, s.Log.Index-entriesShown+1)
	if err := db.SelectContext(ctx, &rows, `SELECT id, user, agent, step FROM request WHERE id BETWEEN ? AND ?`, first, s.Log.Index); err != nil {
		return fmt.Errorf("read the newest entries: %w", err)
	}
	s.Log.Lanes = make([]string, s.Log.Index-first+1)
	for i := range rows {
		s.Log.Lanes[rows[i].ID-first] = rows[i].Lane()
	}
	return p.readTerm(ctx, &s.Log)
}

// entryTerm is the term of the log entry at entry.id, or 0 if it is unknown. It needs raft_state.
// Terms never decrease, so all entries before one of term 1 have term 1.
const entryTerm = `coalesce((SELECT term FROM raft_log WHERE idx = entry.id),
	iif(entry.id = snapshot_index OR snapshot_term = 1, snapshot_term, 0))`

// readTerm sets the term of the newest entry.
func (p *Page) readTerm(ctx context.Context, log *entries) error {
	const query = `SELECT ` + entryTerm + ` FROM raft_state, (SELECT ? AS id) AS entry`
	if err := p.db.QueryRowxContext(ctx, query, log.Index).Scan(&log.Term); err != nil {
		return fmt.Errorf("read the term of entry %d: %w", log.Index, err)
	}
	return nil
}
