package replay

import (
	"bytes"
	cryptorand "crypto/rand"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/golden/internal/recording"
	"kuberow/golden/wire"
	"kuberow/server"
)

var changeCount = flag.Int("changes", 60, "the number of changes that TestEveryChangeIsNamed makes")

// A generatedClient writes a Service, a Secret and an object with arbitrary JSON. It mixes its constants with values
// that do vary.
type generatedClient struct {
	values  jsonObject        // arbitrary JSON
	texts   map[string]string // constants in other places
	options map[string]string // request parameters
}

// lookalike returns a constant that looks like something that a cluster generates.
func lookalike(r *rand.Rand, shape int) any {
	n := r.IntN(200)
	shapes := []any{
		fmt.Sprintf("10.%d.0.0/16", n), fmt.Sprintf("10.96.0.%d", n), fmt.Sprint("http://localhost:", 9000+n),
		fmt.Sprintf("%08x-0000-4000-8000-%012x", r.Uint32(), n), fmt.Sprint("node-", n), fmt.Sprint(n, "s"),
		time.Unix(1.5e9+int64(n), 0).UTC().Format(time.RFC3339), time.Unix(1.5e9+int64(n)*1e5, 0).Format(time.DateOnly),
		fmt.Sprintf("orders-%cgsql", "bcdfghjklmnp"[n%12]), fmt.Sprint(200 + n), 30000 + n, 1500000000 + n, n%2 == 0,
		"a:\n" + strings.Repeat(" ", n%5) + "b: 10.0.0.1\n", fmt.Sprintf("<varies:%d>", n), fmt.Sprintf("<time %d>", n),
		fmt.Sprintf("eyJhbGci.eyJzdWIi.c2ln%d", n), "a" + strings.Repeat(" ", n%4),
	}
	return shapes[shape%len(shapes)]
}

const generatedValues = 18

func generateClient(r *rand.Rand) generatedClient {
	c := generatedClient{
		values:  jsonObject{},
		texts:   map[string]string{"url": "db1", "mode": "require", "config": "fast", "printed": "10.1.2.3"},
		options: map[string]string{"fieldManager": "1", "limit": "1", "labelSelector": "1", "gracePeriodSeconds": "1"},
	}
	for i := range generatedValues {
		c.values[fmt.Sprint("field", i)] = jsonObject{"is": lookalike(r, i)}
	}
	return c
}

// change returns a client that differs in one place, and a word that the report must contain.
func (c generatedClient) change(r *rand.Rand) (generatedClient, string) {
	c = generatedClient{maps.Clone(c.values), maps.Clone(c.texts), maps.Clone(c.options)}
	shape := r.IntN(generatedValues)
	key := fmt.Sprint("field", shape)
	old := c.values[key].(jsonObject)["is"]
	switch r.IntN(10) {
	case 0: // the type
		c.values[key] = jsonObject{"is": fmt.Sprint(old)}
		if _, isString := old.(string); isString {
			c.values[key] = jsonObject{"is": []any{old}}
		}
	case 1: // the key
		c.values[key] = []jsonObject{{"was": old}, {"is": old, "too": nil}, {}}[r.IntN(3)]
	case 2: // the nesting
		delete(c.values, key)
		c.values[key+".is"] = old
	case 3:
		key = []string{"url", "mode", "config", "printed"}[r.IntN(4)]
		c.texts[key] += fmt.Sprint(r.IntN(10))
	case 4:
		key = []string{"fieldManager", "limit", "labelSelector", "gracePeriodSeconds"}[r.IntN(4)]
		c.options[key] = fmt.Sprint(2 + r.IntN(400))
	default:
		for c.values[key].(jsonObject)["is"] == old {
			c.values[key] = jsonObject{"is": lookalike(r, shape)}
		}
	}
	return c, key
}

// run leaves the cluster as it found it, so that all runs can share one.
func (c generatedClient) run(t *testing.T, config *clientcmdapi.Config) *recording.Run {
	run := recording.NewRun(time.Now())
	run.Begin()
	proxy, err := wire.Open(config, &observer{run: run, compares: func(*wire.Exchange) bool { return true }})
	if err != nil {
		t.Fatal(err)
	}
	send := func(method, path string, body any, options ...string) any {
		query := url.Values{}
		for _, name := range options {
			query.Set(name, c.options[name])
		}
		return sendJSON(t, method, proxy.Address()+path+"?"+query.Encode(), body)
	}
	const (
		core      = "/api/v1/namespaces/default/"
		revisions = "/apis/apps/v1/namespaces/default/controllerrevisions"
	)
	password := cryptorand.Text()
	named := jsonObject{"name": "app"}
	spec := jsonObject{"type": "NodePort", "ports": []any{jsonObject{"port": 80}}}
	service := send("POST", core+"services", jsonObject{"metadata": named, "spec": spec})
	send("POST", core+"secrets", jsonObject{"metadata": named, "stringData": jsonObject{
		"password": password, "mode": c.texts["mode"], "url": "db://app:" + password + "@" + c.texts["url"],
	}})
	created := send("POST", revisions, jsonObject{"metadata": jsonObject{"generateName": "app-"}, "data": jsonObject{
		"values": c.values, "service": service, "at": time.Now(), "unix": time.Now().Unix(),
		"config": "id=" + cryptorand.Text() + "\nspeed=" + c.texts["config"] + "\n",
	}}, "fieldManager")
	send("GET", revisions, nil, "limit", "labelSelector")
	name := stringAt(created, "metadata", "name")
	for _, path := range []string{revisions + "/" + name, core + "secrets/app", core + "services/app"} {
		send("DELETE", path, nil, "gracePeriodSeconds")
	}
	if err := proxy.Close(); err != nil {
		t.Fatal(err)
	}
	run.End(fmt.Sprintln("printed", c.texts["printed"], password, stringAt(service, "spec", "clusterIP"), time.Now()), 0)
	return run
}

func sendJSON(t *testing.T, method, address string, body any) any {
	t.Helper()
	var encoded bytes.Buffer
	if body != nil {
		if err := json.NewEncoder(&encoded).Encode(body); err != nil {
			t.Fatal(err)
		}
	}
	request, err := http.NewRequestWithContext(t.Context(), method, address, &encoded)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	answer, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode >= http.StatusBadRequest {
		t.Fatalf("%s %s: %v %s", method, address, err, answer)
	}
	return wire.Decode("json", answer)
}

// Pass -changes=500 for the whole suite.
func TestEveryChangeIsNamed(t *testing.T) {
	settings := server.DefaultConfig()
	settings.Ephemeral = true
	settings.SecurePort = 0
	settings.ContainerRuntime = "simulated"
	settings.Controllers = []string{"-*"}
	settings.Logger = slog.New(slog.DiscardHandler)
	running, err := server.Start(t.Context(), settings)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = running.Stop() }()
	config, err := clientcmd.LoadFromFile(running.Kubeconfig())
	if err != nil {
		t.Fatal(err)
	}
	commands, err := recording.Parse("$ client")
	if err != nil {
		t.Fatal(err)
	}
	const changesPerClient = 20
	for seed := range *changeCount / changesPerClient {
		r := rand.New(rand.NewPCG(uint64(seed), 0))
		c := generateClient(r)
		file, err := commands.Merge([]*recording.Run{c.run(t, config), c.run(t, config), c.run(t, config)}, true)
		if err != nil {
			t.Fatal(err)
		}
		if report := file.Compare(c.run(t, config)); len(report) > 0 {
			t.Fatalf("seed %d fails unchanged:\n%s", seed, report.Text("file", false))
		}
		for range changesPerClient {
			changed, name := c.change(r)
			if report := file.Compare(changed.run(t, config)).Text("file", false); !strings.Contains(report, name) {
				t.Errorf("seed %d: the report does not name %s:\n%s\n%+v\n%s", seed, name, report, changed, file)
			}
		}
	}
}

type jsonObject = map[string]any

func stringAt(v any, parent, name string) string {
	return v.(jsonObject)[parent].(jsonObject)[name].(string)
}
