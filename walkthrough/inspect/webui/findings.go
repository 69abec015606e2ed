package webui

// Which objects are red. A diagnosis can take seconds, so no other response waits for one. The browser requests it
// separately, and then reads the state again.

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore/cache"
	"kuberow/tables"
	"kuberow/walkthrough/inspect/diagnose"
)

// findings are the objects that kuberow diagnose reports at a revision. The zero value means not diagnosed.
type findings struct {
	revision int64
	symptoms map[string]string // by key
	kinds    []bannerKind      // of those objects
}

// failure is the one rule for red. It returns why an object is failing, or "".
func (f findings) failure(key string, s summary) string { return cmp.Or(s.failure, f.symptoms[key]) }

func findingsIn(ctx context.Context, db *sqlx.DB) (findings, error) {
	report, err := diagnose.Run(ctx, db, diagnose.Options{})
	if err != nil {
		return findings{}, err
	}
	found := findings{revision: report.Revision, symptoms: map[string]string{}}
	for _, f := range report.Findings {
		found.add(f.Symptom)
		for _, affected := range f.Affects {
			found.add(affected)
		}
	}
	return found, nil
}

func (f *findings) add(s diagnose.Symptom) {
	f.symptoms[s.Key] = cmp.Or(f.symptoms[s.Key], s.Symptom, "failing")
	if slices.ContainsFunc(f.kinds, func(k bannerKind) bool { return strings.HasPrefix(s.Key, k.prefix) }) {
		return
	}
	singular := strings.ToLower(s.Kind)
	for _, t := range tables.All() {
		if strings.HasPrefix(s.Key, t.Prefix) {
			f.kinds = append(f.kinds, bannerKind{t.Name, singular, t.Prefix})
			return
		}
	}
	group, rest, _ := strings.Cut(strings.TrimPrefix(s.Key, "/registry/"), "/")
	plural, _, hasName := strings.Cut(rest, "/")
	if hasName && strings.Contains(group, ".") { // a custom resource
		f.kinds = append(f.kinds, bannerKind{plural + "." + group, singular, "/registry/" + group + "/" + plural + "/"})
	}
}

// diagnoser keeps the findings that all browsers share.
type diagnoser struct {
	latest atomic.Pointer[findings]
	past   *cache.Cache[int64, findings] // by revision
	runs   atomic.Int64                  // cached states expire when it changes

	// The turn of /findings guards the rest.
	pace pace
	err  error // of the latest run on the present
}

// at returns what is known without running a diagnosis. For Live, that may be of a slightly earlier revision.
func (d *diagnoser) at(revision int64, live bool) findings {
	if !live {
		found, _ := d.past.Get(revision)
		return found
	}
	if found := d.latest.Load(); found != nil {
		return *found
	}
	return findings{}
}

// diagnosed is the response of /findings.
type diagnosed struct {
	Revision int64  `json:"revision"`
	Error    string `json:"error,omitempty"`
}

// findings diagnoses the revision in the query, or else the present if that is due.
func (p *Page) findings(ctx context.Context, req *http.Request) (any, error) {
	if req.URL.Query().Get("at") == "" {
		return p.diagnosePresent(ctx)
	}
	at, err := p.revisionToDiagnose(req)
	if err != nil {
		return nil, err
	}
	if _, isKnown := p.diagnoser.past.Get(at); isKnown {
		return diagnosed{Revision: at}, nil
	}
	var found findings
	err = p.queryAt(ctx, at, func(db *sqlx.DB) (err error) {
		found, err = findingsIn(ctx, db)
		return err
	})
	if err != nil {
		return nil, err
	}
	size := cacheEntryBytes * (1 + len(found.symptoms))
	p.diagnoser.past.Put(at, found, min(size, cacheBytes/4)) // the browser would repeat a result that is not kept
	p.diagnoser.runs.Add(1)
	return diagnosed{Revision: at}, nil
}

// diagnosePresent needs the turn of /findings.
func (p *Page) diagnosePresent(ctx context.Context) (diagnosed, error) {
	d := &p.diagnoser
	revision := p.store.Revision()
	var changed bool
	const query = `SELECT EXISTS (SELECT * FROM request WHERE revision > ? AND key NOT GLOB '/registry/leases/*')`
	if err := p.store.Reader().GetContext(ctx, &changed, query, d.pace.revision); err != nil {
		return diagnosed{}, fmt.Errorf("read the writes since the last diagnosis: %w", err)
	}
	began := time.Now()
	isOutdated := revision > d.pace.revision || d.err != nil
	if isOutdated && d.pace.isDue(began, changed) {
		ctx, cancel := context.WithTimeout(p.ctx, answerTime) // other browsers use it, even if this one leaves
		defer cancel()
		var found findings
		found, d.err = findingsIn(ctx, p.store.Reader())
		d.pace.ran(max(revision, found.revision), began, time.Now(), changed)
		d.latest.Store(&found)
		d.runs.Add(1)
	}
	result := diagnosed{Revision: d.at(revision, true).revision}
	if d.err != nil {
		result.Error = d.err.Error()
	}
	return result, nil
}
