package kubelet_test

// The expected results are those of k8s.io/kubernetes/pkg/kubelet/config and of its mirror client.

import (
	"context"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/api/kinds"
	"kuberow/api/kinds/core"
	"kuberow/api/simulate"
	"kuberow/controllers/kubelet/simapi"
	"kuberow/internal/model/nodeos"
	"kuberow/simulator"
)

var coreKinds = must(kinds.NewRegistry(core.Resources()...))

// machine is a simulator on which a test controls the kubelet service of node-1.
type machine struct {
	*simulator.Runtime
	w       *world
	service nodeos.Kubelet
	changed []string
	journal string
}

func (m *machine) NodeLog(_, text string) { m.journal += text }

func (m *machine) NodeKubelet(node string) (nodeos.Kubelet, bool) { return m.service, node == "node-1" }

func (m *machine) Report(ctx context.Context) simapi.Report {
	report := m.Runtime.Report(ctx)
	report.Nodes = m.changed
	m.changed = nil
	return report
}

const mirrorName = "web-node-1"

func webManifest(image, spec string) string {
	return "{apiVersion: v1, kind: Pod, metadata: {name: web}, " +
		"spec: {containers: [{name: c, image: '" + image + "'}], " + spec + "}}"
}

func newMachine(t *testing.T, manifests ...string) *machine {
	m := &machine{w: newWorld(t), service: nodeos.Kubelet{Running: true, Connected: true}}
	m.w.put(nodes, fromYAML[corev1.Node]("metadata: {name: node-1}"))
	m.write(manifests...)
	m.boot()
	return m
}

func (m *machine) boot() {
	m.Runtime = must(openSimulated(m.w.clock, m.w))
	m.w.start(m)
}

func (m *machine) write(manifests ...string) {
	m.service.Manifests = nil
	for _, text := range manifests {
		m.service.Manifests = append(m.service.Manifests, nodeos.File{Data: []byte(text)})
	}
}

// running returns the image and the start time of each container.
func (m *machine) running() (text string) {
	for _, sandbox := range must(m.List(m.w.t.Context())) {
		for _, c := range sandbox.Containers {
			text += c.Image + "@" + c.Started.Sub(start).String()
		}
	}
	return text
}

// expect lets the kubelet notice a change, checks the outcome, and moves the clock by a second.
func (m *machine) expect(after, running, mirrored string) {
	m.w.t.Helper()
	m.changed = []string{"node-1", "node-2"}
	m.w.step(mirrorName)
	m.w.rest(mirrorName)
	mirror := ""
	if pod := m.w.pod(mirrorName); pod != nil {
		mirror = pod.Spec.Containers[0].Image
		if !m.w.ready(mirrorName) || pod.DeletionTimestamp != nil {
			mirror += " unready"
		}
	}
	if got := m.running(); got != running || mirror != mirrored {
		m.w.t.Errorf("after %s: %q runs and %q is mirrored, want %q and %q", after, got, mirror, running, mirrored)
	}
	m.w.clock.Step(time.Second)
}

func TestStaticPodFollowsItsManifest(t *testing.T) {
	m := newMachine(t, webManifest("nginx:1", ""))
	m.expect("the start", "nginx:1@0s", "nginx:1")
	m.w.remove(mirrorName, 30)
	m.expect("deleting the mirror pod", "nginx:1@0s", "nginx:1")
	m.boot()
	m.expect("a restart", "nginx:1@0s", "nginx:1")
	if at := m.w.pod(mirrorName).Status.StartTime; !at.Time.Equal(start) || strings.Contains(m.journal, "ordinary") {
		t.Errorf("the pod started at %v; the journal has %q", at, m.journal)
	}

	m.write(webManifest("nginx:2", ""))
	m.service.Running = false
	m.boot()
	m.expect("an edit while the kubelet is stopped", "nginx:1@0s", "nginx:1")
	m.service.Running = true
	m.service.Connected = false
	m.w.failReads(services, errDown)
	m.expect("starting it without the API", "nginx:2@4s", "nginx:1")
	m.service.Connected = true
	m.expect("connecting", "nginx:2@4s", "nginx:2")
	m.write(webManifest("nginx:3", ""))
	m.expect("an edit", "nginx:3@6s", "nginx:3")
	m.write()
	m.expect("removing the manifest", "", "")
}

func TestMirrorPodWaitsForItsNode(t *testing.T) {
	m := newMachine(t, webManifest("nginx:1", ""))
	m.w.drop(nodes, "", "node-1")
	m.expect("a start without a node", "nginx:1@0s", "")
	silent := fromYAML[corev1.Node]("metadata: {name: node-1}")
	healthy := silent.DeepCopy()
	silent.Annotations = map[string]string{simulate.NodeFailure: simulate.Silent}
	m.w.put(nodes, silent)
	m.expect("the node fails", "nginx:1@0s", "")
	m.w.wantWoken("registration", nodes, nil, healthy, mirrorName)
	m.w.wantWoken("recovery", nodes, silent, healthy, mirrorName)
	m.w.wantWoken("heartbeat", nodes, healthy, healthy, "")
}

func TestRemovedManifestDoesNotResume(t *testing.T) {
	m := newMachine(t, webManifest("nginx:1", ""))
	m.expect("the start", "nginx:1@0s", "nginx:1")
	m.write()
	m.boot()
	if got := m.running(); got != "" {
		t.Errorf("%s was restored", got)
	}
}

func TestDisconnectedKubeletStartsNoOrdinaryPod(t *testing.T) {
	m := newMachine(t)
	m.service.Connected = false
	m.w.put(pods, newPod(mirrorName))
	m.expect("binding", "", "nginx:1 unready")
	m.service.Connected = true
	m.write(webManifest("nginx:2", ""))
	m.expect("connecting, with a manifest of the same name", "nginx:1@1s", "nginx:1")
}

func TestInvalidManifestsAreLogged(t *testing.T) {
	valid := webManifest("nginx:1", "")
	mounting := func(source string) string { return webManifest("nginx:2", "volumes: [{name: v, "+source+"}]") }
	const claimSpec = "{spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1}}}}"
	for _, c := range []struct{ manifest, want string }{
		{strings.Replace(valid, "v1", "v2", 1), "couldn't parse as pod"},
		{strings.Replace(valid, "Pod", "Job", 1), "couldn't parse as pod"},
		{strings.Replace(valid, "name: web", "", 1), "couldn't parse as pod"},
		{webManifest("", ""), "invalid pod"},
		{webManifest("nginx:2", ""), "an earlier file"},
		{webManifest("nginx:2", "serviceAccountName: a"), "may not reference"},
		{mounting("secret: {secretName: s}"), "may not reference"},
		{mounting("ephemeral: {volumeClaimTemplate: " + claimSpec + "}"), "may not reference"},
		{mounting("projected: {sources: [{clusterTrustBundle: {name: b, path: p}}]}"), "may not reference"},
	} {
		m := newMachine(t, valid, c.manifest)
		m.expect(c.manifest, "nginx:1@0s", "nginx:1")
		if !strings.Contains(m.journal, c.want) {
			t.Errorf("%s: the journal has %q, want %q", c.manifest, m.journal, c.want)
		}
	}
}

func TestStoppedKubeletLeavesItsStaticPodAlone(t *testing.T) {
	m := newMachine(t, webManifest("nginx:1", ""))
	m.expect("the start", "nginx:1@0s", "nginx:1")
	m.service.Running = false
	m.write("invalid")
	m.w.remove(mirrorName, 30)
	m.expect("breaking the manifest and deleting the mirror pod", "nginx:1@0s", "nginx:1 unready")
	m.service.Running = true
	m.changed = []string{"node-1", "node-1"}
	m.w.step()
	m.w.step()
	if strings.Count(m.journal, "Could not process") != 1 {
		t.Errorf("want one error, from the kubelet's start, in %q", m.journal)
	}
}

func TestNewStaticPodDoesNotInheritAStatus(t *testing.T) {
	for name, replace := range map[string]func(*machine){
		"edited while the server was down": func(m *machine) {
			m.write(webManifest("nginx:1", "hostname: other"))
			m.boot()
		},
		"moved away and back without the API": func(m *machine) {
			m.service.Connected = false
			m.write()
			m.expect("removing the manifest", "", "nginx:1")
			m.service.Connected = true
			m.write(webManifest("nginx:1", ""))
		},
	} {
		m := newMachine(t, webManifest("nginx:1", ""))
		m.expect("the start", "nginx:1@0s", "nginx:1")
		replace(m)
		m.expect(name, "nginx:1@"+m.w.clock.Since(start).String(), "nginx:1")
		if restarts := m.w.pod(mirrorName).Status.ContainerStatuses[0].RestartCount; restarts != 0 {
			t.Errorf("%s: %d restarts", name, restarts)
		}
	}
}

func TestStaticPodDoesNotCompeteWithItsNewMirrorPod(t *testing.T) {
	m := newMachine(t, strings.Replace(webManifest("nginx:1", ""), "name: c,",
		"name: c, ports: [{containerPort: 80, hostPort: 80}],", 1))
	m.expect("the start", "nginx:1@0s", "nginx:1")
	m.w.edit(mirrorName, func(p *corev1.Pod) { p.Status = corev1.PodStatus{Phase: corev1.PodPending} })
	m.boot()
	m.expect("a restart before the mirror pod's first status", "nginx:1@1s", "nginx:1")
}
