package recording

import (
	"strings"
	"testing"
)

func TestRequestsThatTimingDecidesAreLeftOut(t *testing.T) {
	const (
		watch  = "GET nodes?watch=1; "
		byName = "GET pods?fieldSelector=metadata.name=a"
		named  = " > {metadata: {name: a}} < {metadata: {name: a}}"
	)
	for _, c := range []struct{ name, script, want string }{
		{"read after a deletion", "DELETE pods/a; GET pods/a 404", "DELETE 200"},
		{"read after an update", "PUT pods/a; GET pods/a", "GET 200, PUT 200"},
		{"read after an eviction", "POST pods/a/eviction; GET pods/a", "POST 200"},
		{"list after deleting all", "DELETE pods; GET pods", "GET 200, DELETE 200"},
		{"wait for a written object", "PUT pods/a; " + byName, "PUT 200"},
		{"wait for a created object", "POST pods" + named + "; " + byName, "POST 200"},
		{"wait for a read object", "GET pods/a; GET pods?watch=1", "GET 200"},
		{"wait for a listed object", "GET pods; " + byName, "GET 200"},
		{"selection after a watch", "GET pods?watch=1; " + byName, "GET? 200, GET 200"},
		{"selection alone", byName, "GET 200"},
		{"watch by label", "PUT pods/a; GET pods?watch=1&labelSelector=a", "GET 200, PUT 200"},
		{"watch by field", "PUT pods/a; GET pods?watch=1&fieldSelector=a=b", "GET 200, PUT 200"},
		{"watch of all namespaces", "PUT pods/a; GET /api/v1/pods?watch=1", "GET? 200, PUT 200"},
		{"watch of a controller's object", "background PUT pods/a; GET pods?watch=1", "GET 200, PUT 200"},
		{"second watch", watch + "GET pods?watch=1", "GET 200, GET 200"},
		{"read after a watch", watch + "GET pods/a", "GET 200, GET? 200"},
		{"read around a watch", "GET pods/a; " + watch + "GET pods/a", "GET 200, GET 200"},
		{"abandoned read", "GET pods/a 0", ""},
		{"other reads", "HEAD a; HEAD a; OPTIONS a; OPTIONS a", "HEAD 200, OPTIONS 200"},
		{"poll", "GET pods/a 404; GET pods/a", "GET 200"},

		{"retry", "PUT pods/a 500; PUT pods/a 0; PUT pods/a", "PUT 200"},
		{"corrected write", "PUT pods/a 422 > [1]; PUT pods/a > [2]", "PUT 422, PUT 200"},
		{"resolved conflict", "PUT pods/a 409 > [1]; PUT pods/a > [2]", "PUT 200"},
		{"lasting conflict", "PUT pods/a 409", "PUT 409"},
		{"taken name", "POST pods 409" + named + "; POST pods 201", "POST 409, POST 201"},
		{"script's statuses", "PUT pods/a/status; PUT pods/a/status", "PUT 200, PUT 200"},
		{"watcher's statuses", watch + "PUT pods/a/status; PUT pods/a/status; PUT pods/a/status 409",
			"GET 200, PUT 200"},
		{"watcher's updates", watch + "PUT pods/a; PUT pods/a", "GET 200, PUT 200, PUT 200"},
		{"script creates twice", "POST pods 201" + named + "; POST pods 409" + named, "POST 201, POST 409"},
		{"watcher creates twice", watch + "POST pods 201" + named + "; POST pods 409 > {metadata: {name: a}}",
			"GET 200, POST 201"},
		{"watcher's conflicts", watch + "POST pods 201" + named + "; PUT pods/a 409; POST pods 409",
			"GET 200, POST 201, PUT 409, POST 409"},

		{"controller's last write", "background PUT pods/a 201; background PUT pods/a", "PUT 200"},
		{"controller's stale writes", "background PUT a 409; background PUT b 404; background PUT c 0", ""},
		{"controller's creations", "background POST a 500; background POST a; background POST a", "POST 200, POST 200"},

		{"reads of some runs", watch + "GET pods/a | " + watch + "GET pods/b | " + watch + "GET pods/b",
			"GET 200, GET? 200, GET? 200"},
		{"prompted read of a random name", watch + "GET pods/a | " + watch + "GET pods/b", "GET 200, GET? 200"},
		{"read of a varying name", "GET pods/a | GET pods/b | GET pods/b", "GET 200"},
		{"write of some runs", "PUT a; POST c | DELETE b; PUT a", "DELETE? 200, PUT 200, POST? 200"},
		{"prompted read of a new object", watch + "GET pods/a 404 | " + watch + "GET pods/a", "GET 200, GET? 200"},
	} {
		t.Run(c.name, func(t *testing.T) {
			kept := each(updated(t, "$ client", c.script).Steps[0].requests, func(r *request) string {
				method, _, _ := strings.Cut(r.route(), " ")
				if r.head.optional {
					method += "?"
				}
				return method + " " + r.status[:3]
			})
			if got := strings.Join(kept, ", "); got != c.want {
				t.Errorf("recorded %q, want %q", got, c.want)
			}
		})
	}
}

func TestOnlyCollapsedWritesAreAHotLoop(t *testing.T) {
	f := parse(t, "ignore request PUT */leases/*\n$ client")
	for statements, want := range map[string]bool{
		"background PUT pods/a":               true,
		"GET pods?watch=1; PUT pods/a/status": true,
		"GET pods?watch=1; PUT pods/a":        false,
		"PUT pods/a/status":                   false,
		"background GET pods/a":               false,
		"background PUT pods/a 409":           false,
		"background PUT leases/a":             false,
	} {
		run := session(t, strings.Repeat(statements+"; ", 200)+"print done")
		if err := run.HotLoop(f, f.Steps[0]); (err != nil) != want {
			t.Errorf("%s: got %v, want a hot loop to be %t", statements, err, want)
		}
	}
}

func TestWaitingForAController(t *testing.T) {
	for _, c := range []struct {
		recorded, now      string
		expected, complete bool
	}{
		{"PUT a", "PUT b", false, true},
		{"background PUT a", "PUT a", true, false},
		{"background PUT a", "background PUT a", true, true},
	} {
		expected, complete := updated(t, "$ client", c.recorded).BackgroundState(session(t, c.now))
		if expected != c.expected || complete != c.complete {
			t.Errorf("%+v: got %t, %t", c, expected, complete)
		}
	}
}
