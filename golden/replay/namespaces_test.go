package replay

import (
	"context"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"kuberow/golden/wire"
)

func TestNamespaceIsHeldWhileItsCommandDeletes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		held := false
		h := &namespaceHold{keep: func(_ context.Context, keep bool) error {
			held = keep
			return nil
		}}
		const namespace = "/api/v1/namespaces/shop"
		for i, step := range []struct {
			method, path string
			wait, pause  time.Duration // of the pacer before the request, and of the command after it
			want         bool
		}{
			{http.MethodDelete, namespace + "/pods/early", 0, 0, false},
			{http.MethodDelete, namespace, time.Minute, 4 * time.Second, true},
			{http.MethodDelete, namespace + "/pods/web", time.Minute, 4 * time.Second, true},
			{http.MethodGet, namespace, 0, 0, true},
			{http.MethodDelete, namespace + "/pods/web", 0, 2 * time.Second, false}, // a retry
			{http.MethodDelete, namespace + "/pods/late", 0, 0, false},
		} {
			h.pace(t.Context(), &wire.Exchange{Method: step.method, URI: step.path}, func() { time.Sleep(step.wait) })
			time.Sleep(step.pause)
			h.mu.Lock()
			if held != step.want {
				t.Errorf("after request %d, held is %t", i, held)
			}
			h.mu.Unlock()
		}
	})
}
