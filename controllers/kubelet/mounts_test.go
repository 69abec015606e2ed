package kubelet_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet"
)

func TestSimulatedFilesFollowTheirSources(t *testing.T) {
	s := startPod(t, false, sleeper+"resources: {limits: {cpu: 1}}, volumeMounts: [{name: v, mountPath: /v}]",
		`volumes: [{name: v, projected: {sources: [{secret: {name: s}}, {downwardAPI: {items: [
			{path: b, fieldRef: {fieldPath: "metadata.labels['a']"}},
			{path: c, fieldRef: {fieldPath: "metadata.annotations['a']"}},
			{path: d, resourceFieldRef: {containerName: c, resource: limits.cpu}}]}}]}}]`)
	s.putSecret("a", "old")
	s.run(0)
	s.putSecret("a", "new")
	for _, step := range []struct{ change, want string }{
		{"", "^new1$"},
		{"metadata: {labels: {a: L}}", "^newL1$"},
		{"metadata: {annotations: {a: A}}", "^newLA1$"},
		{"metadata: {generation: 2}, spec: {containers: [{resources: {limits: {cpu: 2}}}]}", "^newLA2$"},
	} {
		s.edit("p", func(p *corev1.Pod) { setFields(p, step.change) })
		s.run(0)
		s.expect(s.exec("cat /v/a /v/b /v/c /v/d"), step.want)
	}
}

func TestBrokenVolumesOfAnAdoptedPodBlockNoOther(t *testing.T) {
	const missing, unreadable = "configMap: {name: gone}", "secret: {secretName: s, optional: true}"
	for _, c := range []struct{ a, b, reported string }{
		{missing, missing, "a"},
		{unreadable, unreadable, "a"},
		{unreadable, missing, "a"},
		{missing, unreadable, "b"}, // no change will announce its repair
	} {
		volumes := "volumes: [{name: a, " + c.a + "}, {name: b, " + c.b + "}, {name: map, configMap: {name: m}}]"
		observe(t, "volumeMounts: [{name: a}, {name: b}]", volumes, func(o *observed) {
			o.put(configMaps, configMap("gone", nil))
			o.clock.Step(time.Second)
			o.reaction()
			o.history = nil
			o.drop(configMaps, "default", "gone")
			o.failReads(secrets, errNoKey)
			o.rebootOn(o.engine)
			o.expect("map=k:1, FailedMount")
			o.expectMessage(fmt.Sprintf("failed for volume %q", c.reported))
		})
	}
}

func TestFilesAreUpdatedOnlyWhereTheyCanBe(t *testing.T) {
	const volumes = "volumes: [{name: v, configMap: {name: m}}]"
	observe(t, scratch, volumes, func(o *observed) {
		o.rebootOn(struct{ kubelet.Runtime }{o.engine}) // not a FilesUpdater
		o.putMap("2")
		o.expect("")
	})
	observe(t, scratch, volumes, func(o *observed) {
		o.putMap("2")
		o.killSandbox()
		o.expect("stop c within 30s, run sandbox p, start c")
	})
}

func TestVolumeIsMeasuredEveryTenSecondsWhileContainersRun(t *testing.T) {
	for container, runs := range map[string]bool{"": true, fromSecret: false} {
		observe(t, container, "volumes: [{name: v, emptyDir: {sizeLimit: 9}}]", func(o *observed) {
			o.engine.used.Store(10)
			for _, evicted := range []bool{false, runs} {
				o.change("metadata: {labels: {a: b}}")
				o.clock.Step(5 * time.Second)
				if got := o.reaction(); strings.Contains(got, "Evicted") != evicted {
					o.t.Errorf("%q after %s: got %q", container, o.clock.Since(start), got)
				}
			}
		})
	}
}

func TestWhyAMountFails(t *testing.T) {
	loop := filepath.Join(t.TempDir(), "loop")
	if err := os.Symlink(loop, loop); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ container, source, want string }{
		{scratch, "hostPath: {type: Directory, path: " + loop + "}", "too many levels of symbolic links"},
		{scratch, "hostPath: {type: DirectoryOrCreate, path: " + loop + "}", "too many levels of symbolic links"},
		{"volumeDevices: [{name: v}]", "persistentVolumeClaim: {claimName: data}", `"data" not found`},
		{"volumeMounts: [{name: v, subPathExpr: $(A)/$(B)}]", "emptyDir: {}", `missing value for "A"`},
		{scratch, "downwardAPI: {items: [{resourceFieldRef: {containerName: x}}]}", "container x not found"},
	} {
		observe(t, c.container, "volumes: [{name: v, "+c.source+"}]", func(o *observed) { o.expectMessage(c.want) })
	}
}

// separatedRuntime warns about every volume that it is shown.
type separatedRuntime struct{ observedRuntime }

func (separatedRuntime) CheckHostPathOnNode(context.Context, string, string, corev1.HostPathType) error {
	return nil
}

func (separatedRuntime) DialOnNode(context.Context, string, string, string) (net.Conn, error) {
	return nil, errDown
}

func (separatedRuntime) SharedNodeWarnings(*corev1.Pod, []kubelet.Mount) []string { return nil }

func (separatedRuntime) SeparateNodeWarnings(volumes []kubelet.Mount) []string {
	return make([]string, len(volumes))
}

func TestUnusedVolumeNeedsNoPullOrWarning(t *testing.T) {
	for container, want := range map[string]string{
		"":      "run sandbox p, start c",
		scratch: "run sandbox p, pull data, start c, SeparateNode",
	} {
		observe(t, "", "nodeName: ''", func(o *observed) {
			o.rebootOn(separatedRuntime{o.engine})
			o.put(pods, podWith(container, "volumes: [{name: v, image: {reference: data, pullPolicy: Always}}]"))
			o.expect(want)
		})
	}
}

// Two certificates are issued 20 minutes apart. Each is due for renewal after an hour, and expires after two.
func TestEachCertificateIsRenewedAndExpiresOnce(t *testing.T) {
	w := newSimulator(t)
	w.project(certificateSource,
		*fromYAML[corev1.VolumeProjection]("podCertificate: {keyType: ED25519, keyPath: key}"))
	w.sign("Issued", "first")
	w.pass("p", 20*time.Minute)
	w.sign("Issued", "second")
	for _, step := range []struct{ minute, requests, expired int }{
		{59, 2, 0}, {60, 3, 0}, {80, 4, 0}, {145, 5, 1}, {185, 5, 2},
	} {
		w.pass("p", time.Duration(step.minute)*time.Minute-w.clock.Since(start))
		requests := len(view{w}.List(certificatesv1.Resource("podcertificaterequests"), "", nil))
		if expired := w.count("CertificateExpired"); requests != step.requests || expired != step.expired {
			t.Errorf("%+v: got %d requests and %d warnings", step, requests, expired)
		}
		if step.minute == 60 { // no later request gets a response
			w.sign("Issued", "renewed")
		}
	}
}

func TestRetryAndRenewalDoNotDelayEachOther(t *testing.T) {
	for failure, wantDelay := range map[time.Duration]time.Duration{
		time.Minute:             10 * time.Second, // the retry
		time.Hour - time.Second: time.Second,      // the renewal
	} {
		w := newSimulator(t)
		w.putSecret("a", "b")
		w.project(certificateSource, *fromYAML[corev1.VolumeProjection]("secret: {name: s}"))
		w.sign("Issued", "first")
		w.pass("p", failure)
		w.wake(secrets, "s")
		w.failReads(secrets, errNoKey)
		w.rest("p")
		if got := w.again[key("p")].Sub(w.clock.Now()); got != wantDelay {
			t.Errorf("a failure after %s: the next attempt is in %s, want %s", failure, got, wantDelay)
		}
	}
}

func TestLaterContainerGetsAVolumeWhoseSourceIsGone(t *testing.T) {
	observe(t, "", "volumes: [{name: v, configMap: {name: m}}]", func(o *observed) {
		o.drop(configMaps, "default", "m")
		o.change("metadata: {labels: {a: b}}")
		o.expect("")
		o.change("spec: {ephemeralContainers: [{name: e, image: i, volumeMounts: [{name: v}]}]}")
		o.expect("start e")
	})
}
