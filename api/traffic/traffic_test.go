package traffic

import (
	"context"
	"net/http"
	"testing"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
)

// The tests that need a cluster are in server/traffic_test.go.

// writeWhileOff returns a function that makes every call that a write request makes, with both features off.
func writeWhileOff(tb testing.TB) func() {
	type key int
	ctx := tb.Context()
	for i := range 20 { // more values than the handler chain adds
		ctx = context.WithValue(ctx, key(i), i)
	}
	req := new(http.Request).WithContext(ctx)
	monitor := &Monitor{}
	info := &request.RequestInfo{}
	who := &user.DefaultInfo{}
	var next http.Handler = http.HandlerFunc(func(_ http.ResponseWriter, req *http.Request) {
		From(req.Context()).Wrote(1, "name")
	})
	return func() {
		r, req := monitor.Begin(req, info, false)
		r.By(who)
		r.Serve(nil, req, next)
		r.Responded(http.StatusOK)
	}
}

func TestOffAllocatesNothing(t *testing.T) {
	if n := testing.AllocsPerRun(100, writeWhileOff(t)); n != 0 {
		t.Errorf("%v allocations per request", n)
	}
}

// BenchmarkOff is what this package adds to a request when it is off.
func BenchmarkOff(b *testing.B) {
	write := writeWhileOff(b)
	for b.Loop() {
		write()
	}
}
