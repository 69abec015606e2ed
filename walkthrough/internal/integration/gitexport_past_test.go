package integration

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/golden/cluster"
	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/gitexport"
)

var long = flag.Bool("long", false, "compare 200 revisions of a longer history")

// A client watches all kinds while a cluster is busy, and notes what there was at each revision. The same is what kuberow at
// serves of it afterwards, and what the commit of that revision holds. The whole session is one of 20 minutes, by a clock that is moved.
func TestThePastIsWhatAClientSaw(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	moments, rounds := 10, 2
	if *long {
		moments, rounds = 200, 5
	}
	dir := t.TempDir()
	now := start(t, dir, cluster.Start)
	client := now.client(t)
	kinds := now.kinds(t)
	seen := watchAll(t, client, kinds)
	first := now.Store().Revision()
	for i := range rounds {
		busy(t, now, client, fmt.Sprintf("shop-%d", i))
		if rounds > 1 {
			if err := datadir.Clock(t.Context(), dir, 4*time.Minute, io.Discard); err != nil {
				t.Fatal(err)
			}
		}
	}
	last := now.Store().Revision()
	for now := listAll(t, client, kinds, last); !cmp.Equal(seen.at(last), now); {
		select {
		case <-seen.more:
		case <-time.After(5 * time.Minute):
			t.Fatalf("the watches do not come to an end (-seen, +now):\n%s", cmp.Diff(seen.at(last), now))
		}
	}

	repository := filepath.Join(t.TempDir(), "history")
	db, err := datadir.OpenToRead(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := gitexport.Export(t.Context(), db, repository, gitexport.Options{IncludeEvents: true}); err != nil {
		t.Fatal(err)
	}
	commits := commitsOf(t, repository)
	random := rand.New(rand.NewPCG(1, 2))
	for range moments {
		m, err := datadir.MomentOf(t.Context(), db, strconv.FormatInt(first+random.Int64N(last-first+1), 10))
		if err != nil {
			t.Fatal(err)
		}
		want := seen.at(m.Revision)
		if diff := cmp.Diff(want, servedAt(t, dir, m, kinds)); diff != "" {
			t.Errorf("kuberow at %d (-a client saw, +served):\n%s", m.Revision, diff)
		}
		if diff := cmp.Diff(asFiles(want), commits.at(t, m.Revision)); diff != "" {
			t.Errorf("the commit of revision %d (-a client saw, +committed):\n%s", m.Revision, diff)
		}
		if t.Failed() {
			return
		}
	}
}

// A full disk stops an export between the index of a pack and the pack itself. The next one begins anew.
func TestAnExportAfterAFullDisk(t *testing.T) {
	dir, repository := t.TempDir(), filepath.Join(t.TempDir(), "history")
	start(t, dir, cluster.Start).Stop()
	db, err := datadir.OpenToRead(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	options := gitexport.Options{IncludeEvents: true}
	first, err := gitexport.Export(t.Context(), db, repository, options)
	if err != nil {
		t.Fatal(err)
	}
	want := first.Commits
	git := filepath.Join(repository, ".git")
	packs, _ := filepath.Glob(filepath.Join(git, "objects", "pack", "*.pack"))
	for _, pack := range packs {
		index := strings.TrimSuffix(pack, ".pack") + ".idx"
		if err := errors.Join(os.Rename(pack, filepath.Join(filepath.Dir(pack), "tmp_pack_1")), os.Chmod(index, 0o600), os.Truncate(index, 100)); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Remove(filepath.Join(git, "refs", "heads", "main")); err != nil {
		t.Fatal(err)
	}
	if got, err := gitexport.Export(t.Context(), db, repository, options); err != nil || got.Commits != want {
		t.Errorf("%d commits, %v; want %d", got.Commits, err, want)
	}
	if got := len(commitsOf(t, repository)); got != want {
		t.Errorf("the repository has %d commits, want %d", got, want)
	}
	if left, _ := filepath.Glob(filepath.Join(git, "objects", "pack", "tmp_*")); len(left) > 0 {
		t.Errorf("%s is left", left)
	}
}

type running struct {
	*cluster.Cluster
	dir string
}

func start(t *testing.T, dir string, how func(context.Context, cluster.Config) (*cluster.Cluster, error)) running {
	t.Helper()
	config := cluster.DefaultConfig()
	config.DataDir, config.SecurePort, config.ContainerRuntime, config.Logger = dir, 0, "simulated", slog.New(slog.DiscardHandler)
	c, err := how(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Stop(); err != nil {
			t.Error(err)
		}
		if err := datadir.Check(context.Background(), dir, io.Discard); err != nil {
			t.Error(err)
		}
	})
	return running{c, dir}
}

func (r running) config(t *testing.T) *rest.Config {
	t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(r.dir, "kubeconfig"))
	if err != nil {
		t.Fatal(err)
	}
	config.QPS = -1
	return config
}

func (r running) client(t *testing.T) dynamic.Interface {
	t.Helper()
	client, err := dynamic.NewForConfig(r.config(t))
	if err != nil {
		t.Fatal(err)
	}
	return client
}

// kinds are those that kubectl api-resources --verbs=list,watch prints.
func (r running) kinds(t *testing.T) []schema.GroupVersionResource {
	t.Helper()
	client, err := discovery.NewDiscoveryClientForConfig(r.config(t))
	if err != nil {
		t.Fatal(err)
	}
	all, err := client.ServerPreferredResources()
	if err != nil {
		t.Fatal(err)
	}
	found, err := discovery.GroupVersionResources(discovery.FilteredBy(discovery.SupportsAllVerbs{Verbs: []string{"list", "watch"}}, all))
	if err != nil {
		t.Fatal(err)
	}
	delete(found, schema.GroupVersionResource{Group: "events.k8s.io", Version: "v1", Resource: "events"}) // the core group's, in other words
	return slices.Collect(maps.Keys(found))
}

// objects are texts by deployments.apps/default/web.
type objects map[string]string

func nameOf(kind schema.GroupVersionResource, o *unstructured.Unstructured) string {
	return kind.GroupResource().String() + "/" + o.GetNamespace() + "/" + o.GetName()
}

func textOf(o *unstructured.Unstructured) string {
	text, _ := json.MarshalIndent(o.Object, "", " ") // of what was JSON a moment ago
	return string(text)
}

// sightings are what watches told, by object, in order.
type sightings struct {
	mu   sync.Mutex
	all  map[string][]sighting
	more chan struct{} // has a token when there was one since it was emptied
}

type sighting struct {
	revision int64
	text     string // "" when it was gone
}

func watchAll(t *testing.T, client dynamic.Interface, kinds []schema.GroupVersionResource) *sightings {
	t.Helper()
	s := &sightings{all: map[string][]sighting{}, more: make(chan struct{}, 1)}
	for _, kind := range kinds {
		list, err := client.Resource(kind).List(t.Context(), metav1.ListOptions{})
		if err != nil {
			t.Fatal(err)
		}
		for i := range list.Items {
			s.note(kind, &list.Items[i], false)
		}
		w, err := client.Resource(kind).Watch(t.Context(), metav1.ListOptions{ResourceVersion: list.GetResourceVersion()})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(w.Stop)
		go func() {
			for e := range w.ResultChan() {
				if o, ok := e.Object.(*unstructured.Unstructured); ok {
					s.note(kind, o, e.Type == "DELETED")
				}
			}
		}()
	}
	return s
}

func (s *sightings) note(kind schema.GroupVersionResource, o *unstructured.Unstructured, gone bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	revision, _ := strconv.ParseInt(o.GetResourceVersion(), 10, 64)
	one := sighting{revision: revision}
	if !gone {
		one.text = textOf(o)
	}
	s.all[nameOf(kind, o)] = append(s.all[nameOf(kind, o)], one)
	select {
	case s.more <- struct{}{}:
	default:
	}
}

func (s *sightings) at(revision int64) objects {
	s.mu.Lock()
	defer s.mu.Unlock()
	found := objects{}
	for name, list := range s.all {
		for _, one := range slices.Backward(list) {
			if one.revision <= revision {
				if one.text != "" {
					found[name] = one.text
				}
				break
			}
		}
	}
	return found
}

// listAll lists all kinds as they were at a revision; 0 is now.
func listAll(t *testing.T, client dynamic.Interface, kinds []schema.GroupVersionResource, revision int64) objects {
	t.Helper()
	found := objects{}
	for _, kind := range kinds {
		o := metav1.ListOptions{}
		if revision != 0 {
			o.ResourceVersion, o.ResourceVersionMatch = strconv.FormatInt(revision, 10), metav1.ResourceVersionMatchExact
		}
		list, err := client.Resource(kind).List(t.Context(), o)
		if err != nil {
			t.Fatalf("list %s: %v", kind, err)
		}
		for i := range list.Items {
			found[nameOf(kind, &list.Items[i])] = textOf(&list.Items[i])
		}
	}
	return found
}

func servedAt(t *testing.T, dir string, m datadir.Moment, kinds []schema.GroupVersionResource) objects {
	t.Helper()
	into := filepath.Join(t.TempDir(), "past")
	if err := datadir.Fork(t.Context(), dir, into, m.Revision); err != nil {
		t.Fatal(err)
	}
	past := start(t, into, func(ctx context.Context, c cluster.Config) (*cluster.Cluster, error) {
		return server.StartPast(ctx, c, m)
	})
	defer past.Stop()
	return listAll(t, past.client(t), kinds, 0)
}

// busy does what people do in a namespace of its own, and waits until all of it is done.
func busy(t *testing.T, now running, client dynamic.Interface, namespace string) {
	t.Helper()
	namespaces := client.Resource(schema.GroupVersionResource{Version: "v1", Resource: "namespaces"})
	if _, err := namespaces.Create(t.Context(), &unstructured.Unstructured{Object: map[string]any{"metadata": map[string]any{"name": namespace}}}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	create := func(resource schema.GroupVersionResource, text string) {
		o := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(text), &o.Object); err != nil {
			t.Fatal(err)
		}
		if _, err := client.Resource(resource).Namespace(namespace).Create(t.Context(), o, metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	deployments := schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: "deployments"}
	patch := func(name, text string) {
		if _, err := client.Resource(deployments).Namespace(namespace).Patch(t.Context(), name, types.StrategicMergePatchType, []byte(text), metav1.PatchOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	settled := func() {
		if err := now.Settled(t.Context(), now.Store().Revision()); err != nil {
			t.Fatal(err)
		}
	}
	create(deployments, `{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}},
		template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: "busybox:1.37"}]}}}}`)
	create(schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: "controllerrevisions"},
		`{apiVersion: apps/v1, kind: ControllerRevision, metadata: {name: long}, data: {}, revision: 9007199254740993}`)
	create(schema.GroupVersionResource{Version: "v1", Resource: "secrets"}, `{apiVersion: v1, kind: Secret, metadata: {name: s}, stringData: {password: hush}}`)
	create(schema.GroupVersionResource{Version: "v1", Resource: "services"}, `{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}`)
	settled()
	patch("web", `{"spec":{"replicas":5}}`)
	settled()
	patch("web", `{"spec":{"template":{"spec":{"containers":[{"name":"c","image":"busybox:1.36"}]}}}}`)
	settled()
	patch("web", `{"spec":{"template":{"spec":{"containers":[{"name":"c","image":"busybox:1.37"}]}}}}`)
	create(schema.GroupVersionResource{Group: "batch", Version: "v1", Resource: "jobs"}, `{apiVersion: batch/v1, kind: Job, metadata: {name: once}, spec: {completions: 2,
		template: {spec: {restartPolicy: Never, containers: [{name: c, image: "busybox:1.37", command: ["true"]}]}}}}`)
	settled()
	background := metav1.DeletePropagationBackground
	if err := client.Resource(deployments).Namespace(namespace).Delete(t.Context(), "web", metav1.DeleteOptions{PropagationPolicy: &background}); err != nil {
		t.Fatal(err)
	}
	settled()
	if err := namespaces.Delete(t.Context(), namespace, metav1.DeleteOptions{}); err != nil {
		t.Fatal(err)
	}
	settled()
}
