package endstate

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"
)

// Author says who wrote a row.
type Author int

const (
	Server   Author = iota // a built-in controller or a simulated node
	Script                 // or the setup
	Operator               // the program under test
)

// A Row is one write to one object.
type Row struct {
	Key           string // in the database
	Object        string // such as secrets/default/shop
	Value         []byte // JSON, or nil if the write removed the object
	ManagedFields []byte
	Author        Author
	At            time.Time
	Setup         bool // written before the run began
}

// A Version is a decoded Row. It is immutable, so runs can share those of the setup.
type Version struct {
	Row
	metadata struct {
		Name, GenerateName, UID, DeletionTimestamp string
		OwnerReferences                            []struct{ UID string }
	}
	template   json.RawMessage // of a workload's pods
	timestamps []string
}

var workloads = []string{"deployments", "statefulsets", "daemonsets"}

// Decode prepares rows for New.
func Decode(rows []Row) ([]*Version, error) {
	var versions []*Version
	for _, row := range rows {
		v := &Version{Row: row}
		if err := v.decode(); err != nil {
			return nil, fmt.Errorf("decode %s: %w", row.Object, err)
		}
		versions = append(versions, v)
	}
	return versions, nil
}

func (v *Version) decode() error {
	if v.Value == nil {
		return nil
	}
	var parts map[string]json.RawMessage
	if err := json.Unmarshal(v.Value, &parts); err != nil {
		return err
	}
	if v.resource() != "customresourcedefinitions" { // too large to search
		v.timestamps = timestamp().FindAllString(string(v.Value), -1)
	}
	if slices.Contains(workloads, v.resource()) {
		var spec struct{ Template json.RawMessage }
		_ = json.Unmarshal(parts["spec"], &spec) // a custom resource of that name may have any shape
		v.template = spec.Template
	}
	return json.Unmarshal(parts["metadata"], &v.metadata)
}

func (v *Version) resource() string { return resourceOf(v.Object) }

func resourceOf(name string) string {
	resource, _, _ := strings.Cut(name, "/")
	return resource
}

// A life is one object from its creation to its removal. Creating it again starts another.
type life struct {
	versions []*Version
	created  int // positions in the history
	deleted  int // of the request, which finalizers may hold up; 0 if there was none
	deleter  Author
	removed  bool
	rolls    int // changes of the pod template

	// own is false for what only the built-in controllers wrote, such as ReplicaSets and their pods. Those objects
	// record the path that a run took, and may differ. Claims are own, because they hold data and outlive their pods.
	own bool
	// An orphan was created for an owner that was already deleted. A correct operator does that while its cache lags,
	// and the garbage collector cleans up.
	orphan bool
}

func (l *life) first() *Version { return l.versions[0] }
func (l *life) last() *Version  { return l.versions[len(l.versions)-1] }
func (l *life) uid() string     { return l.first().metadata.UID }

// existsAt reports whether the object was created, and not deleted, before a position in the history.
func (l *life) existsAt(position int) bool {
	return l.created < position && (l.deleted == 0 || l.deleted >= position)
}

func (l *life) add(v *Version, position int) {
	l.own = l.own || v.Author != Server
	if l.deleted == 0 && (v.Value == nil || v.metadata.DeletionTimestamp != "") {
		l.deleted = position
		l.deleter = v.Author
	}
	if v.Value == nil {
		l.removed = true
		return
	}
	if len(l.versions) > 0 && !bytes.Equal(l.last().template, v.template) {
		l.rolls++
	}
	l.versions = append(l.versions, v)
}

// A Snapshot is what has happened to each object of a run so far.
type Snapshot struct {
	lives     []*life // in order of creation
	byUID     map[string]*life
	generated *generated
	script    []scriptWrite
	length    int // of the history
}

// New returns the snapshot after the given writes, which are in order.
func New(history []*Version) *Snapshot {
	s := &Snapshot{byUID: map[string]*life{}, generated: newGenerated(), length: len(history)}
	existing := map[string]*life{}
	for i, v := range history {
		l := existing[v.Key]
		if l == nil && v.Value == nil {
			continue
		}
		if l == nil {
			l = &life{created: i + 1, own: v.resource() == "persistentvolumeclaims", orphan: s.ownersDeleted(v)}
			existing[v.Key] = l
			s.lives = append(s.lives, l)
			s.byUID[v.metadata.UID] = l
		}
		l.add(v, i+1)
		if v.Author == Script && !v.Setup {
			s.script = append(s.script, scriptWrite{l, i + 1})
		}
		if l.removed {
			delete(existing, v.Key)
		} else {
			s.generated.learn(v)
		}
	}
	return s
}

func (s *Snapshot) ownersDeleted(v *Version) bool {
	for _, reference := range v.metadata.OwnerReferences {
		if owner := s.byUID[reference.UID]; owner == nil || owner.deleted == 0 {
			return false
		}
	}
	return len(v.metadata.OwnerReferences) > 0
}

// disruptions counts what an end state does not show.
type disruptions struct{ recreations, rolls int }

// countDisruptions takes the lives that share a name. With a generated name, several may overlap. Removing a duplicate
// is a correct repair, so a creation only counts if no other object of that name was left. Random namespaces share a
// name too, but an object in one does not replace an object in another.
func countDisruptions(lives []*life) (d disruptions) {
	longest := map[string]*life{} // the earlier life that lasted longest, by resource and namespace
	for _, l := range lives {
		if l.orphan {
			continue
		}
		d.rolls += l.rolls
		collection := path.Dir(l.first().Object)
		latest := longest[collection]
		vacant := latest != nil && latest.deleted != 0 && latest.deleted < l.created
		if vacant && latest.own && latest.deleter != Script {
			d.recreations++
		}
		if latest == nil || l.deleted == 0 || latest.deleted != 0 && l.deleted > latest.deleted {
			longest[collection] = l
		}
	}
	return d
}
