package webui_test

// Random commands on each kind of workload, for the tests of causes.

import (
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/golden/cluster"
	"kuberow/server/datadir"
)

const (
	coreAPI  = "/api/v1/namespaces/default/"
	appsAPI  = "/apis/apps/v1/namespaces/default/"
	batchAPI = "/apis/batch/v1/namespaces/default/"

	serverPods = `"template":{"metadata":{"labels":{"app":"w"}},"spec":{"containers":[{"name":"c","image":"nginx"}]}}`
	selected   = `"selector":{"matchLabels":{"app":"w"}},` + serverPods
	failingJob = `"backoffLimit":4,"template":{"spec":{"restartPolicy":"Never",
		"containers":[{"name":"c","image":"busybox","command":["sh","-c","sleep 2; exit 1"]}]}}`
	parallelJob = `"completions":6,"parallelism":2,"template":{"spec":{"restartPolicy":"Never",
		"containers":[{"name":"c","image":"busybox","command":["sleep","2"]}]}}`
)

// workload is an object named w. Its edits are merge patches of the spec, in which N stands for a small number.
type workload struct {
	collection, spec string
	edits            []string
}

const (
	scale    = `"replicas":N`
	newImage = `"template":{"spec":{"containers":[{"name":"c","image":"nginx:1.2N"}]}}`
	badImage = `"template":{"spec":{"containers":[{"name":"c","image":"nginx:no-such-tag"}]}}`
	oneByOne = `"strategy":{"type":"RollingUpdate","rollingUpdate":{"maxSurge":1,"maxUnavailable":0}}`
	recreate = `"strategy":{"type":"Recreate","rollingUpdate":null}`
)

var workloads = []workload{
	{appsAPI + "deployments", `"replicas":6,` + selected,
		[]string{newImage, scale, badImage, newImage + "," + oneByOne, newImage + "," + recreate, `"minReadySeconds":N`}},
	{appsAPI + "statefulsets", `"replicas":5,` + selected, []string{newImage, scale}},
	{appsAPI + "daemonsets", selected, []string{newImage, badImage}},
	{appsAPI + "replicasets", `"replicas":2,` + selected, []string{scale}},
	{coreAPI + "replicationcontrollers", `"replicas":2,` + serverPods, []string{scale}},
	{batchAPI + "jobs", failingJob, []string{`"parallelism":N`, `"suspend":true`, `"suspend":false`}},
	{batchAPI + "cronjobs", `"schedule":"*/4 * * * *","jobTemplate":{"spec":{` + parallelJob + `}}`,
		[]string{`"successfulJobsHistoryLimit":0`, `"suspend":true`}},
}

func deterministic(config *cluster.Config) { config.Deterministic = "7" }

// as makes a request as a user. A pod may disappear between being chosen and being deleted.
func (s *served) as(user, method, path, body string) {
	s.t.Helper()
	contentType := "application/json"
	if method == "PATCH" {
		contentType = "application/merge-patch+json"
	}
	err := s.client.CoreV1().RESTClient().Verb(method).AbsPath(path).Throttle(nil).Body([]byte(body)).
		SetHeader("Content-Type", contentType).SetHeader("Kubectl-Command", "kubectl "+strings.ToLower(method)).
		SetHeader("Impersonate-User", user).SetHeader("Impersonate-Group", "system:masters").Do(s.t.Context()).Error()
	podIsGone := apierrors.IsNotFound(err) && strings.Contains(path, "/pods/")
	if err != nil && !podIsGone {
		s.t.Fatalf("%s %s %s: %v", method, path, body, err)
	}
}

func (s *served) advance(by time.Duration) {
	s.t.Helper()
	if err := datadir.Clock(s.t.Context(), s.running.DataDir(), by, io.Discard); err != nil {
		s.t.Fatal(err)
	}
}

func (s *served) createWorkload(collection, spec string) {
	s.t.Helper()
	s.as("ann", "POST", collection, `{"metadata":{"name":"w"},"spec":{`+spec+`}}`)
}

// failNode silences a node until its pods are evicted.
func (s *served) failNode(name string) {
	s.t.Helper()
	const patch = `{"metadata":{"annotations":{"kuberow.dev/simulate-failure":%s}}}`
	s.as("saboteur", "PATCH", "/api/v1/nodes/"+name, fmt.Sprintf(patch, `"silent"`))
	s.as("bystander", "PATCH", "/api/v1/nodes/"+name, `{"metadata":{"labels":{"seen":"yes"}}}`)
	s.advance(7 * time.Minute)
	s.as("mechanic", "PATCH", "/api/v1/nodes/"+name, fmt.Sprintf(patch, "null"))
}

// exercise creates a workload, applies its first edit, runs random commands on it, and deletes it.
func (s *served) exercise(w workload, random *rand.Rand) {
	s.t.Helper()
	edit := func(spec string) {
		spec = strings.ReplaceAll(spec, "N", fmt.Sprint(1+random.IntN(8)))
		s.as("ben", "PATCH", w.collection+"/w", `{"spec":{`+spec+`}}`)
	}
	s.createWorkload(w.collection, w.spec)
	s.advance(time.Second)
	edit(w.edits[0])
	for range 5 {
		if random.IntN(3) > 0 {
			s.advance(time.Duration(1+random.IntN(90)) * time.Second)
		}
		pods, err := s.client.CoreV1().Pods("default").List(s.t.Context(), metav1.ListOptions{})
		if err != nil {
			s.t.Fatal(err)
		}
		if len(pods.Items) == 0 || random.IntN(2) == 0 {
			edit(w.edits[random.IntN(len(w.edits))])
			continue
		}
		name := pods.Items[random.IntN(len(pods.Items))].Name
		switch random.IntN(7) {
		case 0, 1:
			s.as("cem", "DELETE", coreAPI+"pods/"+name, `{}`)
		case 2:
			s.as("cem", "DELETE", coreAPI+"pods/"+name, `{"gracePeriodSeconds":0}`)
		case 3, 4:
			s.as("cem", "POST", coreAPI+"pods/"+name+"/eviction",
				`{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"`+name+`"}}`)
		case 5:
			s.as("bystander", "PATCH", coreAPI+"pods/"+name, `{"metadata":{"annotations":{"seen":"yes"}}}`)
		default:
			s.failNode(fmt.Sprint("node-", 1+random.IntN(3)))
		}
	}
	policy := []string{"Foreground", "Background"}[random.IntN(2)]
	s.as("dana", "DELETE", w.collection+"/w", `{"propagationPolicy":"`+policy+`"}`)
	s.advance(time.Minute)
}
