package replay

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"testing"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/golden/wire"
)

// withoutProxy is a client that ignores proxy-url, as the Python client does. It prints the status of a request with
// the kubeconfig's token, with another token and with none.
func withoutProxy(ctx context.Context, _ kubernetes.Interface) error {
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err != nil {
		return err
	}
	config.Proxy = func(*http.Request) (*url.URL, error) { return nil, nil }
	for _, config.BearerToken = range []string{config.BearerToken, "stranger", ""} {
		client, err := rest.HTTPClientFor(config)
		if err != nil {
			return err
		}
		if err := printStatus(ctx, client, config.Host+"/api/v1/namespaces"); err != nil {
			return err
		}
	}
	return nil
}

// byAddress is a client that takes the server's URL as an argument.
func byAddress(ctx context.Context, _ kubernetes.Interface) error {
	return printStatus(ctx, http.DefaultClient, os.Args[1]+"/api")
}

func printStatus(ctx context.Context, client *http.Client, address string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	_, err = fmt.Println(response.StatusCode)
	return errors.Join(err, response.Body.Close())
}

func TestClientThatIgnoresProxyURL(t *testing.T) {
	_, secure := start(t)
	// The stub accepts anything, so its one 401 is the proxy's.
	for want, config := range map[string]*clientcmdapi.Config{"200 401 401": secure, "200 200 401": stubServer(t)} {
		var shown, printed strings.Builder
		cmd := exec.Command(os.Args[0], "without-proxy")
		cmd.Env = os.Environ()
		cmd.Stdout = &printed
		exit, err := (&Command{Screen: wire.NewScreen(&shown, cmd.Args), Config: config, Record: ""}).Run(t.Context(), cmd)
		if got := strings.Join(strings.Fields(printed.String()), " "); exit != 0 || err != nil || got != want {
			t.Errorf("got %q, exit status %d and %v, want %s", got, exit, err, want)
		}
		if !strings.Contains(shown.String(), "GET /api/v1/namespaces") {
			t.Errorf("the request is not shown:\n%s", &shown)
		}
	}
}

func TestReplayOfBraces(t *testing.T) {
	path := writeRecording(t, currentHeader+`ignore request * *
! "$CLIENT" {}/ by-address
$ "$CLIENT" {}/ by-address
| 200
$ echo {} '{"a":{}}' a={}
| {} {"a":{}} a={}
`)
	var out strings.Builder
	p := Replay{Config: stubServer(t), Env: append(os.Environ(), "CLIENT="+os.Args[0]), Out: &out}
	if same, err := p.File(t.Context(), path); err != nil || !same {
		t.Errorf("same: %v, error: %v\n%s", same, err, &out)
	}
}
