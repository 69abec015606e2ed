package agentlink

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/client"

	"kuberow/docker/dockerhost"
)

// pickyEngine starts containers unless fails returns a message. It gets the number of the start, from 0.
type pickyEngine struct {
	fails func(start int, host *container.HostConfig) string

	mu         sync.Mutex
	starts     int
	containers map[string]*container.InspectResponse // by name, which is also the ID
}

func (e *pickyEngine) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	e.mu.Lock()
	defer e.mu.Unlock()
	_, rest, _ := strings.Cut(r.URL.Path, "/containers/")
	name, action, _ := strings.Cut(rest, "/")
	var response any = struct{}{}
	switch {
	case r.Method == http.MethodDelete:
		delete(e.containers, name)
	case name == "json":
		response = e.list(r.FormValue("filters"))
	case name == "create":
		var created container.CreateRequest
		_ = json.NewDecoder(r.Body).Decode(&created)
		name = r.URL.Query().Get("name")
		base := &container.ContainerJSONBase{ID: name, State: &container.State{}, HostConfig: created.HostConfig}
		e.containers[name] = &container.InspectResponse{ContainerJSONBase: base, Config: created.Config}
		response = container.CreateResponse{ID: name}
	case action == "start":
		message := e.fails(e.starts, e.containers[name].HostConfig)
		e.starts++
		if message != "" {
			http.Error(w, message, http.StatusInternalServerError)
			return
		}
		e.containers[name].State.Running = true
	default:
		response = e.containers[name]
	}
	_ = json.NewEncoder(w).Encode(response)
}

func (e *pickyEngine) list(filters string) []container.Summary {
	var by struct{ Name map[string]bool }
	_ = json.Unmarshal([]byte(filters), &by)
	found := []container.Summary{}
	for pattern := range by.Name {
		for name := range e.containers {
			if regexp.MustCompile(pattern).MatchString(name) {
				found = append(found, container.Summary{ID: name})
			}
		}
	}
	return found
}

func linkTo(t *testing.T, e *pickyEngine) *Link {
	e.containers = map[string]*container.InspectResponse{}
	server := httptest.NewServer(e)
	t.Cleanup(server.Close)
	engine, err := client.NewClientWithOpts(client.WithHost("tcp://" + server.Listener.Addr().String()))
	if err != nil {
		t.Fatal(err)
	}
	return &Link{Engine: engine, Owner: dockerhost.Owner{ID: "0123456789abcdef"}}
}

func (l *Link) tryHostNetwork(t *testing.T) error {
	config := &container.Config{Image: "pause"}
	_, err := l.ensureAllowed(t.Context(), nodeSuffix, config, Confined("host"), Confined("none"), nil)
	return err
}

var wordings = []string{"operation not permitted", "they use the linux user-namespace for isolation", "no"}

func TestRefusalIsRecognizedInAnyWording(t *testing.T) {
	for _, wording := range wordings {
		e := &pickyEngine{fails: func(_ int, host *container.HostConfig) string {
			if host.NetworkMode.IsHost() {
				return wording
			}
			return ""
		}}
		if err := linkTo(t, e).tryHostNetwork(t); !errors.Is(err, errRefused) {
			t.Errorf("%s: got %v", wording, err)
		}
		for name, c := range e.containers {
			if c.State.Running {
				t.Errorf("%s: %s is still running", wording, name)
			}
		}
	}
}

func TestOutageIsNoRefusal(t *testing.T) {
	for _, wording := range wordings {
		for length := range 5 {
			t.Run(fmt.Sprint(wording, " ", length), func(t *testing.T) {
				e := &pickyEngine{fails: func(start int, _ *container.HostConfig) string {
					if start < length {
						return wording
					}
					return ""
				}}
				link := linkTo(t, e)
				err := link.tryHostNetwork(t)
				for retries := 0; err != nil && !errors.Is(err, errRefused) && retries < length; retries++ {
					err = link.tryHostNetwork(t)
				}
				node := e.containers[link.Owner.Name()+nodeSuffix]
				if err != nil || len(e.containers) != 1 || !node.HostConfig.NetworkMode.IsHost() {
					t.Errorf("got %v, and %d containers", err, len(e.containers))
				}
			})
		}
	}
}
