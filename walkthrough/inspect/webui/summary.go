package webui

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"kuberow/sqlstore"
	"kuberow/tables"
	"kuberow/walkthrough/inspect/ripple"
)

// summary is what sorting and coloring need to know about a kv row. Rows never change, so summaries are cached.
type summary struct {
	failure string // the error in its status; see findings.failure
	lane    string // of the writer
}

// unreadable is the failure of a row that holds no object. No node has this name, so it also names a shelf.
const unreadable = "Unreadable"

func idsOf(rows []sqlstore.KV) []int64 {
	ids := make([]int64, len(rows))
	for i := range rows {
		ids[i] = rows[i].ID
	}
	return ids
}

// summarize may return other rows too.
func (p *Page) summarize(ctx context.Context, ids []int64) (map[int64]summary, error) {
	found := p.allSummaries
	if found == nil {
		found = make(map[int64]summary, len(ids))
	}
	var missing []int64
	for _, id := range ids {
		_, cached := found[id]
		if cached {
			continue
		}
		if found[id], cached = p.summaries.Get(id); !cached {
			missing = append(missing, id)
		}
	}
	if len(missing) == 0 {
		return found, nil
	}
	list, _ := json.Marshal(missing)
	rows, err := p.db.QueryContext(ctx, `
		SELECT kv.id, q.user, q.agent, q.step, coalesce(o.value ->> '$.kind', ''),
			-- Containers that are killed because their pod is deleted have not failed.
			iif(kv.version > 0 AND o.value ->> '$.metadata.deletionTimestamp' IS NULL, o.value -> '$.status', NULL),
			o.value ->> '$.type' IS 'Warning',
			-- Upstream's encrypted and protobuf forms start with k8s.
			kv.version > 0 AND kv.key GLOB '/registry/*' AND o.value -> '$.metadata' IS NULL
				AND o.value -> '$.kind' IS NULL AND hex(substr(CAST(kv.value AS BLOB), 1, 3)) <> hex('k8s')
		FROM json_each(?) AS wanted JOIN kv ON kv.id = wanted.value JOIN object AS o ON o.id = kv.id
			JOIN request AS q ON q.id = kv.request_id`, string(list))
	if err != nil {
		return nil, fmt.Errorf("read object statuses: %w", err)
	}
	defer rows.Close()
	for rows.Next() {
		var r ripple.Row
		var s summary
		var status []byte
		var warning, damaged bool
		err := rows.Scan(&r.ID, &r.User, &r.Agent, &r.Step, &r.Kind, &status, &warning, &damaged)
		if err != nil {
			return nil, fmt.Errorf("read an object's status: %w", err)
		}
		s.lane = r.Lane()
		s.failure = failureOf(r.Kind, status)
		if warning && r.Event() {
			s.failure = "Warning"
		}
		if damaged {
			s.failure = unreadable
		}
		found[r.ID] = s
		p.summaries.Put(r.ID, s, cacheEntryBytes+len(s.lane)+len(s.failure))
	}
	return found, rows.Err()
}

// failingKind is one entry of the banner: how many objects of a kind fail, and the first of them.
type failingKind struct {
	Kind     string `json:"kind"`
	Singular string `json:"singular"`
	Count    int    `json:"count"`
	ID       int64  `json:"id"`
	Name     string `json:"name"`
	Reason   string `json:"reason"`
}

// bannerKind is a kind whose failing objects the banner counts.
type bannerKind struct{ name, singular, prefix string }

// bannerKinds are counted at every revision. Other kinds are counted if they have findings.
var bannerKinds = []string{"/nodes", "/pods", "apps/deployments", "batch/jobs", "/persistentvolumeclaims"}

func (f findings) bannerKinds() (kinds []bannerKind) {
	for _, name := range bannerKinds {
		group, resource, _ := strings.Cut(name, "/")
		t, _ := tables.For(group, resource)
		kinds = append(kinds, bannerKind{t.Name, strings.TrimSuffix(t.Name, "s"), t.Prefix})
	}
	for _, k := range f.kinds {
		if !slices.ContainsFunc(kinds, func(listed bannerKind) bool { return listed.name == k.name }) {
			kinds = append(kinds, k)
		}
	}
	return kinds
}

func (p *Page) findFailures(ctx context.Context, s *state, pods []sqlstore.KV) (err error) {
	s.Failing = []failingKind{}
	s.Diagnosed = s.found.revision
	for _, k := range s.found.bannerKinds() {
		rows := pods
		if k.prefix != podsPrefix {
			if rows, err = p.living(ctx, k.prefix, s.Revision); err != nil {
				return err
			}
		}
		summaries, err := p.summarize(ctx, idsOf(rows))
		if err != nil {
			return err
		}
		f := failingKind{Kind: k.name, Singular: k.singular}
		for _, kv := range rows {
			if reason := s.found.failure(kv.Key, summaries[kv.ID]); reason != "" {
				if f.Count++; f.Count == 1 {
					f.ID = kv.ID
					f.Name = path.Base(kv.Key)
					f.Reason = reason
				}
			}
		}
		if f.Count > 0 {
			s.Failing = append(s.Failing, f)
		}
	}
	return nil
}
