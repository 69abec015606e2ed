package webui_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/server/datadir"
)

var revisionInWhy = regexp.MustCompile(`at revision (\d+)`)

// compareWithWhy checks that the causes of an object's current row end with the writes that why prints.
func (s *served) compareWithWhy(key string) (id int64) {
	s.t.Helper()
	id = column[int64](s, `SELECT id FROM live WHERE key = ?`, key)[0]
	var row struct {
		Revision         int64
		Causes, Creation []struct{ Revision int64 }
	}
	s.must(json.Unmarshal([]byte(s.get(fmt.Sprint("/row?id=", id))), &row))
	got := fmt.Sprint(" ", row.Revision)
	for _, write := range slices.Concat(row.Causes, row.Creation) {
		got += fmt.Sprint(" ", write.Revision)
	}
	var want string
	for _, match := range revisionInWhy.FindAllStringSubmatch(s.why(key), -1) {
		want += " " + match[1]
	}
	if want == "" || !strings.HasSuffix(got, want) {
		s.t.Errorf("Cause of %s has the revisions%s, and why has%s", key, got, want)
	}
	return id
}

func TestCauseAgreesWithWhy(t *testing.T) {
	s := serve(t, deterministic)
	s.createWorkload(appsAPI+"deployments", `"replicas":2,`+selected)
	s.advance(5 * time.Second)
	pods := column[string](s, `SELECT key FROM live WHERE resource = 'pods'`)
	s.compareWithWhy(pods[0])

	const crash = `{"metadata":{"annotations":{"kuberow.dev/simulate-crash-at":%q}}}` // as kuberow fail writes it
	now, err := datadir.Now(t.Context(), s.running.DataDir())
	s.must(err)
	soon := now.Add(time.Second).UTC().Format(time.RFC3339)
	s.as("saboteur", "PATCH", coreAPI+"pods/"+path.Base(pods[0]), fmt.Sprintf(crash, soon))
	s.compareWithWhy(pods[0])
	s.advance(5 * time.Second)
	s.compareWithWhy(pods[0])

	s.must(datadir.Compact(t.Context(), s.running.DataDir(), s.running.Store().Revision(), io.Discard))
	s.must(wait.PollUntilContextTimeout(t.Context(), 20*time.Millisecond, patience, true,
		func(context.Context) (bool, error) {
			return column[bool](s, `SELECT revision >= compact_revision FROM sweep, store`)[0], nil
		}))
	for _, key := range column[string](s, `SELECT key FROM live WHERE namespace = 'default'`) {
		s.compareWithWhy(key)
	}

	b := s.openAt(fmt.Sprint("row=", s.compareWithWhy(pods[1])))
	b.shows("#row", "Why it exists:")
	expectInOrder(t, b.ask(`$('#row').textContent`), `by kubelet`, `has been compacted`,
		`created by replicaset-controller`, `because ann with kubectl post created deployments/default/w`)
	b.audit("the causes of a compacted pod")
	b.click("[data-tab=history]")
	b.shows("#row", "Older changes have been compacted.")
}
