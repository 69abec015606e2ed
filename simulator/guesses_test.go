package simulator

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/controllers/kubelet"
	"kuberow/controllers/kubelet/simapi"
	"kuberow/internal/model/imagemodel"
)

// guessedPod is a runtime with one pod, in which the image */shop is described.
type guessedPod struct {
	*Runtime
	id      string
	guesses []imagemodel.Guess
}

func startGuessedPod(t *testing.T, spec corev1.Container) *guessedPod {
	t.Helper()
	p := &guessedPod{}
	paths := map[string]imagemodel.Response{
		"/":     {Body: "Welcome", Headers: map[string]string{"content-type": "text/html"}},
		"/old*": {Status: http.StatusGone},
	}
	var err error
	p.Runtime, err = Open(t.Context(), Config{
		Clock:  clocktesting.NewFakeClock(noon),
		Images: imagemodel.Descriptions{{Name: "*/shop", Ports: []int{8080}, Paths: paths}},
		Guessed: func(g imagemodel.Guess) {
			if g.Kind != imagemodel.DescribedProgram && g.Kind < imagemodel.Entered {
				p.guesses = append(p.guesses, g)
			}
		},
	})
	must(t, err)
	t.Cleanup(func() { _ = p.Close(t.Context()) })
	pod := newPod("web", nil)
	spec.Name = "c"
	pod.Spec.Containers = []corev1.Container{spec}
	_, err = p.RunSandbox(t.Context(), pod)
	must(t, err)
	p.id, err = p.StartContainer(t.Context(), kubelet.ContainerConfig{
		Pod: pod, Container: &spec, Command: spec.Command, Args: spec.Args,
	})
	must(t, err)
	return p
}

// get returns the response to a request, or the error of the connection.
func (p *guessedPod) get(t *testing.T, port int32, path string) string {
	t.Helper()
	conn, err := p.DialLoopback(t.Context(), "web", port)
	if err != nil {
		return err.Error()
	}
	defer conn.Close()
	fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: web\r\nConnection: close\r\n\r\n", path)
	response, err := io.ReadAll(conn)
	must(t, err)
	return string(response)
}

func TestOnlyGuessesAreReported(t *testing.T) {
	ports := []corev1.ContainerPort{{ContainerPort: 80}}
	shop := corev1.Container{Image: "ghcr.io/ada/shop:1", Ports: ports}
	other := corev1.Container{Image: "ada/other:1", Ports: ports}
	withFlag := corev1.Container{Image: shop.Image, Args: []string{"--port=80"}}
	response := []imagemodel.GuessKind{imagemodel.GuessedResponse}
	open := []imagemodel.GuessKind{imagemodel.GuessedProgram, imagemodel.GuessedOpenPort, imagemodel.GuessedResponse}
	closed := []imagemodel.GuessKind{imagemodel.GuessedProgram, imagemodel.GuessedClosedPort}
	unknownFlag := append([]imagemodel.GuessKind{imagemodel.GuessedCommand}, open...)
	notNamed := []imagemodel.GuessKind{
		imagemodel.GuessedCommand, imagemodel.GuessedProgram, imagemodel.StatedClosedPort,
	}
	for name, test := range map[string]struct {
		spec       corev1.Container
		port       int32
		path, want string
		kinds      []imagemodel.GuessKind
	}{
		"stated path":    {shop, 8080, "/?a=b", "200 OK\r\ncontent-type: text/html\r\nDate", nil},
		"stated prefix":  {shop, 8080, "/old/page", "410 Gone", nil},
		"stated refusal": {shop, 80, "/", "refused", []imagemodel.GuessKind{imagemodel.StatedClosedPort}},
		"omitted path":   {shop, 8080, "/new", "simulated response", response},
		"arguments":      {withFlag, 80, "/", "simulated response", unknownFlag},
		"port not named": {withFlag, 81, "/", "refused", notNamed},
		"placeholder":    {other, 80, "/", "simulated response", open},
		"guessed ports":  {other, 81, "/", "refused", closed},
		"known image":    {corev1.Container{Image: "nginx"}, 80, "/", "Welcome to nginx", nil},
	} {
		t.Run(name, func(t *testing.T) {
			p := startGuessedPod(t, test.spec)
			if got := p.get(t, test.port, test.path); !strings.Contains(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
			var kinds []imagemodel.GuessKind
			for _, g := range p.guesses {
				kinds = append(kinds, g.Kind)
				isAboutPort := g.Kind != imagemodel.GuessedProgram && g.Kind != imagemodel.GuessedCommand
				if g.Pod != "web" || g.Container != "c" || g.Image != test.spec.Image ||
					isAboutPort && int32(g.Port) != test.port {
					t.Errorf("the guess names another server: %+v", g)
				}
			}
			if !slices.Equal(kinds, test.kinds) {
				t.Errorf("got the guesses %v, want %v", kinds, test.kinds)
			}
			isStated := func(kind imagemodel.GuessKind) bool { return kind == imagemodel.StatedClosedPort }
			guesses := slices.DeleteFunc(kinds, isStated)
			if events := slices.DeleteFunc(p.Report(t.Context()).Events, isPortReport); len(events) != min(1, len(guesses)) {
				t.Errorf("got the events %+v", events)
			}
		})
	}
}

func TestProbesOfADescribedImage(t *testing.T) {
	get := func(port, path string) simapi.Action {
		return simapi.Action{Request: &http.Request{URL: &url.URL{Scheme: "http", Host: "web:" + port, Path: path}}}
	}
	for name, test := range map[string]struct {
		action         simapi.Action
		fails, guessed bool
	}{
		"stated success": {action: get("8080", "/")},
		"stated failure": {action: get("8080", "/old"), fails: true},
		"wrong port":     {action: simapi.Action{Port: 80}, fails: true},
		"omitted path":   {action: get("8080", "/healthz"), guessed: true},
		"unknown file":   {action: simapi.Action{Command: []string{"cat", "/app/ready"}}},
	} {
		t.Run(name, func(t *testing.T) {
			p := startGuessedPod(t, corev1.Container{Image: "ada/shop"})
			test.action.Name = "Readiness probe"
			test.action.Probe = true
			if result, done := p.Poll(p.id, test.action); !done || (result.Err != nil) != test.fails {
				t.Errorf("got %+v, done: %t", result, done)
			}
			if guessed := len(p.guesses) == 1 && p.guesses[0].Probe; guessed != test.guessed {
				t.Errorf("got the guesses %+v", p.guesses)
			}
		})
	}
}
