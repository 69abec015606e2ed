package wire

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/jmoiron/sqlx"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/endpoints/request"

	"kuberow/api/kinds"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/redact"
)

// database is the part of kuberow's database in an exchange: a query that gives the same, or the row that was written and what it changed.
type database struct {
	db    *sqlx.DB
	masks *redact.Masks
}

var places = request.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")}

// rows tells an exchange. before is the revision at which it began. It gives nothing where one line cannot say it.
func (d *database) rows(r *reading, before int64, s style) []string {
	uri, err := url.ParseRequestURI(r.URI)
	if err != nil || r.Status >= http.StatusBadRequest {
		return nil
	}
	info, err := places.NewRequestInfo(&http.Request{Method: r.Method, URL: uri})
	if err != nil || !info.IsResourceRequest {
		return nil
	}
	kind, err := datadir.Kind(context.Background(), nil, info.Resource+"."+info.APIGroup)
	if err != nil || info.Subresource != "" && r.Method == http.MethodGet {
		return nil
	}
	switch info.Verb {
	case "get":
		return []string{"SELECT value FROM kv JOIN live USING (id) WHERE live.key = " + quote(kind.Key(info.Namespace, info.Name))}
	case "watch":
		return []string{fmt.Sprintf("SELECT * FROM kv WHERE key LIKE %s AND mod_revision > %d ORDER BY id", quote(kind.Range(info.Namespace)+"%"), before)}
	case "list":
		return d.list(kind, info)
	}
	name := info.Name
	if name == "" {
		name = text(r.answered, "metadata", "name")
	}
	return d.written(kind.Key(info.Namespace, name), before, s)
}

// list is a question to a kind's view, unless a selector asks more than one line can.
func (d *database) list(kind *kinds.Resource, info *request.RequestInfo) []string {
	var conditions []string
	if kind.Namespaced && info.Namespace != "" {
		conditions = append(conditions, "namespace = "+quote(info.Namespace))
	}
	selected, err := labels.Parse(info.LabelSelector)
	chosen, wrong := fields.ParseSelector(info.FieldSelector)
	if err != nil || wrong != nil {
		return nil
	}
	terms, _ := selected.Requirements()
	for _, t := range terms {
		if t.Operator() != selection.Equals && t.Operator() != selection.DoubleEquals || kind.Namespaced && info.Namespace == "" {
			return nil
		}
		conditions = append(conditions, fmt.Sprintf("name IN (SELECT name FROM labels WHERE resource = %s AND label = %s AND value = %s)",
			quote(kind.Name), quote(t.Key()), quote(t.Values().List()[0])))
	}
	for _, t := range chosen.Requirements() {
		if t.Field != "metadata.name" || t.Operator == selection.NotEquals {
			return nil
		}
		conditions = append(conditions, "name = "+quote(t.Value))
	}
	query := "SELECT * FROM " + kind.Name
	if len(conditions) > 0 {
		query += " WHERE " + strings.Join(conditions, " AND ")
	}
	return []string{query}
}

// written is the first row of a key after a revision.
func (d *database) written(key string, before int64, s style) []string {
	var row struct {
		Revision, Version int64
		Now, Was          []byte
	}
	err := d.db.Get(&row, `SELECT mod_revision AS revision, version, CAST(value AS BLOB) AS now,
		(SELECT CAST(value AS BLOB) FROM kv AS p WHERE p.id = kv.prev_id) AS was FROM kv WHERE key = ? AND mod_revision > ? ORDER BY mod_revision LIMIT 1`, key, before)
	if err != nil { // nothing was written: a dry run, or no change
		return nil
	}
	line := fmt.Sprintf("INSERT INTO kv: revision %d, %s, version %d", row.Revision, key, row.Version)
	switch row.Version {
	case 0:
		return []string{strings.Replace(line, "version 0", "a tombstone", 1)}
	case 1:
		return []string{line}
	}
	object := func(value []byte) any { return d.masks.Learn(Decode("application/json", value), false) }
	return append([]string{line}, limit(changeLines(changes(object(row.Was), object(row.Now))), s)...)
}

// revision is where the cluster is now.
func (d *database) revision() (revision int64) {
	_ = d.db.Get(&revision, `SELECT current_revision FROM store`) // or 0: then a row is told that was there before
	return revision
}

func quote(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }
