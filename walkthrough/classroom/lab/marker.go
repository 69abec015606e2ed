package lab

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/shellword"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

// The marker is the ConfigMap kube-public/lab, which the setup creates last. Only its first version counts.

// start is what the marker records.
type start struct {
	Revision     int64
	Lab, Student string
	Version      string // empty if an earlier release started the lab
	Names        string // the word lists of that version, as JSON in base64 so that they spoil no answers
	Forgotten    bool   // the student's history was compacted

	receipt *submission.Receipt // of a lesson or drill, which has no marker
}

// startOf returns nil if the cluster is not a lab.
func startOf(ctx context.Context, db *sqlx.DB) (*start, error) {
	s := new(start)
	err := db.GetContext(ctx, s, `SELECT revision, coalesce(lab, '') AS lab, coalesce(student, '') AS student,
		coalesce(value ->> '$.data.version', '') AS version, coalesce(value ->> '$.data.names', '') AS names,
		revision < compact_revision AS forgotten
		FROM lab, store, kv WHERE key = '/registry/configmaps/kube-public/lab' AND mod_revision = revision`)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("find the lab's first revision: %w", err)
	}
	return s, nil
}

func (a *attempt) writeMarker(ctx context.Context, d *play.Desk) error {
	lists, err := json.Marshal(a.wordLists())
	if err != nil {
		return err
	}
	line := "kubectl create configmap lab -n kube-public"
	for _, pair := range []string{
		"lab=" + a.Name, "student=" + a.student, "version=" + a.version(),
		"names=" + base64.StdEncoding.EncodeToString(lists),
	} {
		line += " --from-literal=" + shellword.Quote(pair)
	}
	return typeLine(ctx, d, line)
}

// wordLists returns the entries of names that are not queries.
func (l *Lab) wordLists() map[string][]string {
	lists := map[string][]string{}
	for word, source := range l.Names {
		if source.Query == "" {
			lists[word] = source.OneOf
		}
	}
	return lists
}

// version is a hash of what determines a student's starting point. The task and the queries are not part of it.
func (l *Lab) version() string { return l.versionWith(l.starterFiles()) }

// formerVersion is the version as earlier releases computed it. They skipped no system file but .DS_Store.
func (l *Lab) formerVersion() string {
	return l.versionWith(slices.DeleteFunc(slices.Sorted(maps.Keys(l.files)), func(name string) bool {
		return !strings.HasPrefix(name, starterDir) || path.Base(name) == ".DS_Store"
	}))
}

func (l *Lab) versionWith(starterFiles []string) string {
	h := sha256.New()
	fmt.Fprintf(h, "%d %q %q", l.Members, l.PodSimulation, l.wordLists())
	if l.SystemPods { // other labs keep their versions
		h.Write([]byte("systemPods"))
	}
	if l.Nodes > 0 {
		fmt.Fprintf(h, "nodes %d", l.Nodes)
	}
	if len(l.Images) > 0 {
		_ = json.NewEncoder(h).Encode(l.Images) // neither these types nor a hash can fail
	}
	for _, name := range append(starterFiles, "setup.txt", "setup.yaml") {
		fmt.Fprintf(h, "%q %x", name, sha256.Sum256(l.files[name]))
	}
	return fmt.Sprintf("%x", h.Sum(nil)[:6])
}

func (l *Lab) editedSince(s *start) bool {
	withLeftovers := l.versionWith(l.filesIn(starterDir)) // as in d4a9d98
	return s.Version != "" && !slices.Contains([]string{l.version(), withLeftovers, l.formerVersion()}, s.Version)
}

// plainWord cannot close a string or open a comment in SQL.
var plainWord = lazyregexp.New(`^[\pL\pN]+([._:/@-][\pL\pN]+)*$`)

var errOtherNames = errors.New("its object names differ from those that lab.yaml assigns to this student; " +
	"if the lab was edited after it was handed out, use the earlier version")

// resume returns the attempt with the names that the student was given, even if lab.yaml has changed since.
func (l *Lab) resume(s *start, files ...*sqlx.DB) (*attempt, error) {
	if !l.editedSince(s) {
		return l.attempt(s.Student, files...), nil
	}
	then := Lab{Name: l.Name}
	lists := base64.NewDecoder(base64.StdEncoding, strings.NewReader(s.Names))
	if err := json.NewDecoder(lists).Decode(&then.Names); err != nil {
		return nil, fmt.Errorf("read the recorded names: %w", err)
	}
	given := then.attempt(s.Student).names
	now := *l
	now.Names = play.Names{}
	maps.Copy(now.Names, l.Names)
	maps.DeleteFunc(now.Names, func(_ string, source play.NameSource) bool { return source.Query == "" })
	for word := range then.wordLists() {
		current := l.Names[word].OneOf
		if current == nil && (!plainWord().MatchString(word) || !l.inSetup(word)) {
			continue
		}
		name := given.Replace(word) // untrusted, and about to be substituted into grade.sql
		if !plainWord().MatchString(name) && !slices.Contains(current, name) {
			return nil, errOtherNames
		}
		now.Names[word] = play.NameSource{OneOf: []string{name}}
	}
	a := now.attempt(s.Student, files...)
	a.own = nil // the setup may have used other words then
	return a, nil
}

func (l *Lab) inSetup(word string) bool {
	return has(string(l.files["setup.yaml"]), word) || has(string(l.files["setup.txt"]), word)
}
