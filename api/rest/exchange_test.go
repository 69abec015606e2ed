package rest_test

// The tables that use this file take their expected responses from the packages endpoints/handlers, registry/rest and
// registry/generic/registry of k8s.io/apiserver.

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"kuberow/api"
	"kuberow/api/apitest"
	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
)

type exchange struct {
	request string // METHOD PATH [ACCEPT]; a relative path is in the default namespace
	body    string // JSON, or YAML without the outer braces
	code    int
	want    string // part of the warnings and the body without their quotes; after "!", a part that must be absent
}

// patchMethods stand for PATCH with a content type.
var patchMethods = map[string]string{
	"MERGE":     "application/merge-patch+json",
	"STRATEGIC": "application/strategic-merge-patch+json",
	"JSONPATCH": "application/json-patch+json",
	"APPLY":     "application/apply-patch+yaml",
}

const podSpec = "spec: {nodeName: a, containers: [{name: c, image: i}]}"

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// frozenServer has every built-in kind, and a clock that stands at midnight until a test sets seconds.
type frozenServer struct {
	*apitest.Server
	seconds atomic.Int64
}

func startFrozen(t *testing.T, change func(*api.Config)) *frozenServer {
	return startFrozenWith(t, apitest.StartWithoutViews, change)
}

type starter func(testing.TB, []*kinds.Resource, func(*api.Config)) *apitest.Server

func startFrozenWith(t *testing.T, start starter, change func(*api.Config)) *frozenServer {
	s := &frozenServer{}
	s.Server = start(t, builtin.Resources(), func(c *api.Config) {
		c.Clock = func() time.Time { return time.Date(2100, 1, 1, 0, 0, int(s.seconds.Load()), 0, time.UTC) }
		if change != nil {
			change(c)
		}
	})
	return s
}

func (e exchange) build(t *testing.T, server string) *http.Request {
	parts := append(strings.Fields(e.request), "application/json")
	if !strings.HasPrefix(parts[1], "/") {
		server += inDefault
	}
	if e.body != "" && !strings.ContainsAny(e.body[:1], "{[") {
		e.body = string(must(yaml.YAMLToJSON([]byte("{" + e.body + "}"))))
	}
	req := must(http.NewRequestWithContext(t.Context(), parts[0], server+parts[1], strings.NewReader(e.body)))
	req.Header.Set("Accept", parts[2])
	req.Header.Set("Content-Type", "application/json")
	if contentType, ok := patchMethods[req.Method]; ok {
		req.Method = http.MethodPatch
		req.Header.Set("Content-Type", contentType)
	}
	return req
}

// play sends the requests in order.
func (s *frozenServer) play(t *testing.T, exchanges []exchange) {
	t.Helper()
	for _, e := range exchanges {
		e.check(t, must(http.DefaultClient.Do(e.build(t, s.URL))))
	}
}

func (e exchange) check(t *testing.T, resp *http.Response) {
	t.Helper()
	got := string(must(io.ReadAll(resp.Body)))
	resp.Body.Close()
	if warnings := resp.Header["Warning"]; warnings != nil {
		got = fmt.Sprint("Warning: ", warnings, got)
	}
	got = strings.NewReplacer(`\"`, "", `"`, "").Replace(got)
	part, absent := strings.CutPrefix(e.want, "!")
	if resp.StatusCode != e.code || strings.Contains(got, part) == absent {
		t.Errorf("%s %.200s\ngot  %d %.600s\nwant %d %s", e.request, e.body, resp.StatusCode, got, e.code, e.want)
	}
}
