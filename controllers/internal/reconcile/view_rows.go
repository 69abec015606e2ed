package reconcile

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	"github.com/jmoiron/sqlx"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/internal/base/dbfile"
	"kuberow/sqlstore"
)

// From positions to objects: what a view asks most often, and how it reads the rows that were not decoded before.

// What steps ask by the thousand.
const (
	getRevisions  = `SELECT current_revision, compact_revision, ` + dbfile.OldestRevision + ` FROM store`
	getID         = `SELECT id FROM live WHERE key = ?`
	listPositions = `SELECT key, id FROM live WHERE key >= ? AND key < ? ORDER BY key`
	listLabelled  = `SELECT l.key, l.id FROM label s JOIN live l ON l.key = s.key
		WHERE s.name = ? AND s.value = ? AND s.key >= ? AND s.key < ? ORDER BY s.key`
	countLabelled = `SELECT count(*) FROM (SELECT 1 FROM label WHERE name = ? AND value = ? AND key >= ? AND key < ? LIMIT ?)`
	listOwned     = `SELECT l.key, l.id FROM owner o JOIN live l ON l.key = o.key
		WHERE o.uid = ? AND o.key >= ? AND o.key < ? ORDER BY o.key`
	listDependents = `SELECT l.key, l.id, l.api_group, l.resource FROM owner o JOIN live l ON l.key = o.key
		WHERE o.uid = ? ORDER BY o.key`
	readRows = `SELECT id, mod_revision, key, value FROM kv WHERE id IN (SELECT value FROM json_each(?))`
)

// statements are those above, which each connection parses once.
type statements struct {
	mu     sync.Mutex
	parsed map[string]*sqlx.Stmt
}

// parse prepares them. It must not be called by who holds a connection: who does must not wait for another.
func (s *statements) parse(db *sqlx.DB) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.parsed != nil {
		return nil
	}
	parsed := map[string]*sqlx.Stmt{}
	for _, query := range []string{
		getID, listPositions, listLabelled, countLabelled, listOwned, listDependents, readRows, changedUnindexed,
		changedInRange, listOnNode, getRevisions, listMadeRows,
	} {
		var err error
		if parsed[query], err = db.Preparex(query); err != nil {
			return err
		}
	}
	s.parsed = parsed
	return nil
}

// hot gives one of them, for this view.
func (v *storeView) hot(query string) *sqlx.Stmt { return v.tx.Stmtx(v.runner.hot.parsed[query]) }

// position is where an object stands: its row in kv.
type position struct {
	Key string `db:"key"`
	ID  int64  `db:"id"`
}

// resourcePosition is the position of an object of any resource.
type resourcePosition struct {
	position
	Group    string `db:"api_group"`
	Resource string `db:"resource"`
}

func (p *resourcePosition) resource() schema.GroupResource {
	return schema.GroupResource{Group: p.Group, Resource: p.Resource}
}

// mixed is decoded for positions of several resources. Those of one resource stand together, and are read so.
func (v *storeView) mixed(found []resourcePosition) (out []runtime.Object, unreadable []*Unreadable) {
	out = make([]runtime.Object, 0, len(found))
	var same []position
	for i := range found {
		same = append(same, found[i].position)
		if i+1 == len(found) || found[i+1].resource() != found[i].resource() {
			objs, rows := v.decoded(found[i].resource(), same)
			out = append(out, objs...)
			unreadable = append(unreadable, rows...)
			same = same[:0]
		}
	}
	return out, unreadable
}

// reading is the result of a read. A Secret with a placeholder is in both lists.
type reading struct {
	objs       []runtime.Object
	unreadable []*Unreadable
}

func (r reading) first() runtime.Object {
	if len(r.objs) == 0 {
		return nil
	}
	return r.objs[0]
}

func (r reading) withoutPlaceholders() []runtime.Object {
	if len(r.unreadable) == 0 {
		return r.objs
	}
	return slices.DeleteFunc(slices.Clone(r.objs), isPlaceholder)
}

// read decodes the rows of positions, in order.
func (v *storeView) read(gr schema.GroupResource, found []position) reading {
	objs, unreadable := v.decoded(gr, found)
	return reading{slices.Clip(slices.DeleteFunc(objs, func(obj runtime.Object) bool { return obj == nil })), unreadable}
}

// chunk is how many unknown rows are read by one statement.
const chunk = 200

// decoded turns positions into objects, in order. Rows that were not decoded before are read together. For an
// unreadable row, out has nil or a placeholder.
func (v *storeView) decoded(gr schema.GroupResource, found []position) (out []runtime.Object, unreadable []*Unreadable) {
	out = make([]runtime.Object, len(found))
	if v.err != nil {
		return out, nil
	}
	res := v.runner.cfg.Registry.Get(gr)
	at := map[int64]int{}
	var missing []int64
	for i, p := range found {
		if row, ok := v.undone[p.Key]; ok {
			out[i] = row.object
			continue
		}
		if obj, ok := v.runner.cfg.Objects.FindOutline(res, p.ID); ok {
			out[i] = obj
			continue
		}
		at[p.ID] = i
		missing = append(missing, p.ID)
	}
	for ids := range slices.Chunk(missing, chunk) {
		list, err := json.Marshal(ids)
		var rows []sqlstore.KV
		if err == nil {
			err = v.hot(readRows).Select(&rows, string(list))
		}
		if err != nil {
			v.fail(fmt.Errorf("read rows of %s: %w", gr, err))
			return out, nil
		}
		for i := range rows {
			row := &rows[i]
			obj, err := v.runner.decode(gr, row)
			if err != nil && (res != nil || v.defined(gr)) {
				unreadable = append(unreadable, v.noteUnreadable(gr, position{row.Key, row.ID}, err))
			}
			out[at[row.ID]] = obj
			delete(at, row.ID)
		}
	}
	if len(at) > 0 {
		v.fail(fmt.Errorf("read rows of %s: %d are missing in kv; run kuberow check", gr, len(at)))
	}
	return out, unreadable
}

// defined reports whether a CRD exists for a resource. Rows that outlived their CRD are not objects any more.
func (v *storeView) defined(gr schema.GroupResource) bool {
	crd := v.get(CustomResourceDefinitions, "", gr.String())
	return len(crd.objs)+len(crd.unreadable) > 0
}

// madeRow is a position with the request that made the row.
type madeRow struct {
	resourcePosition
	Created  bool  `db:"created"` // the request also created the object
	Revision int64 `db:"revision"`
	Origin   int64 `db:"origin"`
}

// asChanges gives the objects of rows as changes that just happened.
func (v *storeView) asChanges(found []madeRow) []Object {
	for i := range found {
		if f := &found[i]; f.Resource == "" {
			gr := resourceOfKey(v.Registry(), f.Key)
			f.Group, f.Resource = gr.Group, gr.Resource
		}
	}
	found = slices.DeleteFunc(found, func(f madeRow) bool { return f.Resource == "" })
	positions := make([]resourcePosition, len(found))
	for i := range found {
		positions[i] = found[i].resourcePosition
	}
	if v.neverUpdated == nil {
		v.neverUpdated = map[int64]bool{}
	}
	out := make([]Object, 0, len(found))
	objs, _ := v.mixed(positions)
	for i, obj := range objs {
		if f := &found[i]; obj != nil {
			if f.Created {
				v.neverUpdated[f.ID] = true
			}
			out = append(out, Object{
				Resource: f.resource(), Now: obj,
				Cause: sqlstore.Cause{Revision: f.Revision, ID: f.ID, Origin: f.Origin},
			})
		}
	}
	return out
}
