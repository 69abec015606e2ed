package webui

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"kuberow/sqlstore/storetest"
)

func TestResponseCacheIsBounded(t *testing.T) {
	p := New(t.Context(), Config{Store: storetest.Open(t)})
	large := func(context.Context, *http.Request) (any, error) { return strings.Repeat("x", cacheBytes/4), nil }
	for _, c := range []struct {
		url  string
		most int
	}{{"/row?id=1&ignored=%d", 1}, {"/row?id=%d", 3}} {
		for i := range 5 {
			if _, err := p.answer(httptest.NewRequest("GET", fmt.Sprintf(c.url, i), nil), large); err != nil {
				t.Fatal(err)
			}
			if n := len(p.answers); n < 1 || n > c.most {
				t.Errorf("%s: %d responses are cached, want 1 to %d", c.url, n, c.most)
			}
		}
	}
}
