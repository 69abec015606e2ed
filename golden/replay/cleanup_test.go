package replay

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kuberow/golden/wire"
)

func TestOnlyAChangeAfterTheWaitIsACleanup(t *testing.T) {
	for requests, want := range map[string]bool{
		"0 POST /pods, 1 GET /pods, 9 DELETE /pods/a":            true,
		"0 GET /deployments, 9 PATCH /deployments/a":             true,
		"0 DELETE /configmaps/a, 1 GET /pods":                    false,
		"0 POST /deployments, 1 GET /pods, 9 PUT /secrets/helm":  false,
		"0 POST /jobs, 3 PATCH /deployments/a, 9 PUT /secrets/a": false,
	} {
		var w cleanupWatch
		start := time.Now()
		for request := range strings.SplitSeq(requests, ", ") {
			var e wire.Exchange
			var second time.Duration
			if _, err := fmt.Sscan(request, &second, &e.Method, &e.URI); err != nil {
				t.Fatal(err)
			}
			e.Began = start.Add(second * time.Second)
			w.observe(&e)
		}
		w.end(start.Add(10 * time.Second))
		if w.cleanedUp != want {
			t.Errorf("%s: got %t", requests, w.cleanedUp)
		}
	}
}
