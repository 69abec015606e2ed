package docker

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/docker/docker/api/types/registry"
	"github.com/docker/docker/client"

	"kuberow/controllers/kubelet"
)

func stubEngine(t *testing.T, handler http.HandlerFunc) *Runtime {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	engine, err := client.NewClientWithOpts(client.WithHost("tcp://" + server.Listener.Addr().String()))
	if err != nil {
		t.Fatal(err)
	}
	return New(engine, Config{Logger: slog.New(slog.DiscardHandler)})
}

func TestPullImageReportsTheRealError(t *testing.T) {
	r := stubEngine(t, func(w http.ResponseWriter, req *http.Request) {
		auth, err := registry.DecodeAuthConfig(req.Header.Get(registry.AuthHeader))
		switch {
		case req.Method == http.MethodGet:
			fmt.Fprint(w, `{"Id":"sha256:1"}`)
		case err != nil || auth.Username == "":
			fmt.Fprint(w, `{"error":"no basic auth credentials"}`)
		case auth.Username != "valid":
			fmt.Fprint(w, `{"error":"unauthorized"}`)
		case req.URL.Query().Get("tag") != "1":
			fmt.Fprint(w, `{"status":"Pulling"}{"errorDetail":{"message":"manifest unknown"}}`)
		}
	})
	for _, c := range []struct{ tag, users, want string }{
		{"1", "expired valid", "<nil>"},
		{"1", "", ": no basic auth credentials"},
		{"typo", "valid", ": manifest unknown"},
		{"typo", "valid expired", ": [manifest unknown, unauthorized]"},
	} {
		var auths []kubelet.RegistryAuth
		for user := range strings.FieldsSeq(c.users) {
			auths = append(auths, kubelet.RegistryAuth{Registry: "registry.test", Username: user})
		}
		_, err := r.PullImage(t.Context(), nil, "registry.test/app:"+c.tag, auths)
		if !strings.HasSuffix(fmt.Sprint(err), c.want) {
			t.Errorf("pull tag %s as %q: error = %v, want %s", c.tag, c.users, err, c.want)
		}
	}
}
