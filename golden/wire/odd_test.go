package wire_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/golden/wire"
)

// Whatever a server answers reaches the client as it was, and nothing of it acts on the terminal.
func TestOddAnswersPass(t *testing.T) {
	answers := []string{
		`{"paths":["/api"]}`, `{"kind":"Table","columnDefinitions":[{}],"rows":[{"cells":[[1],{"a":2}]},null,{"cells":null}]}`, `{"kind":"Table","rows":[{}]}`,
		`{"kind":"List","items":"none"}`, `{"kind":"Secret","data":[null,"eA=="],"metadata":{"name":"\u001b[2J","annotations":{"kubectl.kubernetes.io/last-applied-configuration":"{"}}}`,
		`{"kind":7,"metadata":[]}`, `{"kind":"Status","status":"Failure"}`, `{"kind":"APIGroupDiscoveryList","items":[{"versions":[{"resources":[{}]}]}]}`, `[]`, `null`, `{`, "\x1b[2J", "k8s\x00\x12\xff",
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		var i int
		fmt.Sscanf(req.URL.Path, "/api/v1/pods/%d", &i)
		w.Header().Set("Content-Type", req.Header.Get("Accept"))
		io.WriteString(w, answers[i])
	}))
	defer server.Close()
	config := clientcmdapi.NewConfig()
	config.Clusters["odd"], config.AuthInfos["odd"] = &clientcmdapi.Cluster{Server: server.URL}, &clientcmdapi.AuthInfo{}
	config.Contexts["odd"], config.CurrentContext = &clientcmdapi.Context{Cluster: "odd", AuthInfo: "odd"}, "odd"
	var shown strings.Builder
	s := wire.NewScreen(&shown, []string{"test"})
	s.Bytes = "spec.containers"
	p, err := wire.Open(config, s)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range answers {
		for _, media := range []string{"application/json", "application/vnd.kubernetes.protobuf", "text/plain"} {
			for _, query := range []string{"", "?watch=true"} {
				resp := ask(t, http.DefaultClient, fmt.Sprintf("%s/api/v1/pods/%d%s", p.Address(), i, query), "Accept", media)
				if got, err := io.ReadAll(resp.Body); err != nil || string(got) != want {
					t.Errorf("%s as %s%s: got %q, %v", want, media, query, got, err)
				}
			}
		}
	}
	p.Close()
	s.Summary()
	if strings.Contains(shown.String(), "\x1b") || strings.Count(shown.String(), "> GET ") != 6*len(answers) {
		t.Errorf("shown:\n%q", &shown)
	}
}
