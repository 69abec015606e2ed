package webui_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"kuberow/walkthrough/inspect/webui"
)

func TestListenersRejectLargeRequests(t *testing.T) {
	store := storeWith(t, "kubectl apply")
	class, _ := serveClass(t, store, "")
	l, err := webui.Listen(t.Context(), "127.0.0.1", 0, "--page-port")
	if err != nil {
		t.Fatal(err)
	}
	webui.Own(t.Context(), l, webui.Config{Store: store}, io.Discard)
	large := strings.Repeat("x", 100_001)
	for _, s := range []*served{class, {t: t, url: "http://" + l.Addr().String()}} {
		if status, _ := s.send("GET", "/row?id=1&x="+large, ""); status != http.StatusRequestHeaderFieldsTooLarge {
			t.Errorf("long URL: status %d", status)
		}
		if status, _ := s.send("POST", "/sql", large); status != http.StatusRequestEntityTooLarge {
			t.Errorf("large body: status %d", status)
		}
	}
}

func TestUnparsableValuesAreListedByName(t *testing.T) {
	deep := strings.Repeat("[", 1500) + strings.Repeat("]", 1500)
	var pairs []string
	for _, value := range []string{"hello", "\xff\x00", deep, `{"data":"x","status":{"containerStatuses":"x"}}`} {
		pairs = append(pairs, "/registry/configmaps/default/odd", value, "/registry/pods/default/odd", value)
	}
	store := storeWith(t, "etcdctl put", pairs...)
	s, _ := serveClass(t, store, "")
	s.get("/save")
	for at := int64(4); at <= store.Revision(); at++ {
		for _, kind := range []string{"configmaps", "pods"} {
			if got := s.get(fmt.Sprintf("/state?at=%d&kind=%s", at, kind)); !strings.Contains(got, `"cells":["odd"`) {
				t.Errorf("%s at revision %d: %s", kind, at, got)
			}
		}
	}
}

func TestUnreadablePodIsNotUnscheduled(t *testing.T) {
	store := storeWith(t, "etcdctl put", "/registry/pods/default/odd", "garbage")
	s, _ := serveClass(t, store, "")
	got := s.get(fmt.Sprintf("/state?at=%d&kind=pods", store.Revision()))
	for _, want := range []string{`"cells":["odd","","Unreadable"`, `{"name":"Unreadable","total":1,"failing":1`} {
		if !strings.Contains(got, want) {
			t.Errorf("the state lacks %s: %s", want, got)
		}
	}
}
