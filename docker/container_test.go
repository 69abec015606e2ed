package docker

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"kuberow/controllers/kubelet"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wantOutput runs a script in a container and compares the words that it prints.
func wantOutput(t *testing.T, r *Runtime, id, script, want string) {
	t.Helper()
	var out strings.Builder
	err := r.Exec(t.Context(), id, []string{"sh", "-ec", script}, kubelet.Streams{Stdout: &out, Stderr: &out})
	if got := strings.Join(strings.Fields(out.String()), " "); err != nil || got != want {
		t.Errorf("%s\n got %q, %v\nwant %q", script, got, err, want)
	}
}

func secretFile(name, text string) kubelet.File {
	return kubelet.File{Path: name, Data: []byte(text + "\n"), Mode: 0o440, Group: 2000}
}

func TestVolumesOfANonRootPod(t *testing.T) {
	r := engine(t)
	t.Run("agent", func(t *testing.T) { testVolumes(t, r, true) })
	t.Run("copier", func(t *testing.T) { testVolumes(t, r, false) })
}

func testVolumes(t *testing.T, r *Runtime, withAgent bool) {
	ctx := t.Context()
	p := pod("")
	t.Cleanup(func() { noError(t, r.RemoveVolume(context.Background(), "claim")) })
	p.Spec.SecurityContext = &corev1.PodSecurityContext{
		RunAsUser: new(int64(1000)), RunAsGroup: new(int64(1000)), FSGroup: new(int64(2000)),
		FSGroupChangePolicy: new(corev1.FSGroupChangeOnRootMismatch),
	}
	p.Spec.Volumes = append(p.Spec.Volumes[:1],
		corev1.Volume{Name: "secret", VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{}}},
		corev1.Volume{Name: "image", VolumeSource: corev1.VolumeSource{Image: &corev1.ImageVolumeSource{}}})
	sandbox, err := r.RunSandbox(ctx, p)
	noError(t, err)
	f, err := r.openPodFiles(ctx, p.UID)
	noError(t, err)
	if !withAgent {
		f.fileSystem = copier{r.engine, sandbox.ID}
		f.noAgent = true
	}
	files := []kubelet.File{secretFile("a", "old"), secretFile("deep/b", "b")}
	id, err := r.startContainer(ctx, f, kubelet.ContainerConfig{
		Pod: p, Container: &p.Spec.Containers[0], Command: []string{"sleep", "600"},
		Mounts: []kubelet.Mount{
			{Volume: "secret", Path: "/secret", Files: files, ReadOnly: true},
			{Volume: "secret", Path: "/key", SubPath: "deep/b", Files: files, ReadOnly: true},
			{Volume: "work", Path: "/work", SubPath: "x/y"},
			{Volume: "claim", Path: "/claim", SubPath: "data", Persistent: "claim"},
			{Volume: "image", Path: "/image", Image: testImage, ReadOnly: true},
		},
	})
	noError(t, err)
	wantOutput(t, r, id, `cat /secret/a /key; touch /work/f /claim/f; busybox stat -c %g /work/f /claim/f
		busybox stat -f -c %T /secret; ls /image/etc/passwd; busybox ln -s /etc /work/out`,
		"old b 2000 2000 tmpfs /image/etc/passwd")
	if resolved, err := f.SubPath(ctx, "/volumes/work", "x/y/out"); err == nil {
		t.Errorf("a subPath that leaves the volume resolved to %q", resolved)
	}

	noError(t, f.project(ctx, "secret", []kubelet.File{secretFile("a", "new")}))
	wantOutput(t, r, id, `cat /secret/a /key; test ! -e /secret/deep/b; test $(date -r /secret/a +%Y) != 1970`, "new b")

	// The agent also cleans up after the copier. What remains is one key, ..data and one version.
	noError(t, r.UpdateFiles(ctx, p.UID, "secret", []kubelet.File{secretFile("a", "newer")}))
	wantOutput(t, r, id, `cat /secret/* /key; ls -A /secret | busybox wc -l`, "newer b 3")
}

func TestContainerSettings(t *testing.T) {
	r := engine(t)
	ctx := t.Context()
	p := pod("exec sleep 600")
	c := &p.Spec.Containers[0]
	c.Resources.Limits = corev1.ResourceList{"memory": resource.MustParse("30Mi")}
	p.Spec.Hostname = "h"
	p.Spec.Subdomain = "sub"
	p.Spec.SetHostnameAsFQDN = new(true)
	p.Spec.SecurityContext = &corev1.PodSecurityContext{RunAsGroup: new(int64(3000))}
	p.Spec.HostAliases = []corev1.HostAlias{{IP: "192.0.2.7", Hostnames: []string{"foo", "bar"}}}
	p.Spec.DNSConfig = &corev1.PodDNSConfig{Options: []corev1.PodDNSConfigOption{{Name: "ndots", Value: new("2")}}}
	id := start(t, r, p)
	sandbox, _, err := r.Sandbox(ctx, p.UID)
	noError(t, err)

	const fqdn = "h.sub.default.svc.cluster.local"
	wantOutput(t, r, id, "id -u; id -g; hostname; busybox tail -n 4 /etc/hosts",
		"0 3000 "+fqdn+" "+sandbox.IPs[0]+" "+fqdn+" h # Entries added by HostAliases. 192.0.2.7 foo bar")
	wantOutput(t, r, id, "cat /etc/resolv.conf",
		"search default.svc.cluster.local svc.cluster.local cluster.local nameserver 10.160.0.10 options ndots:2")

	c.Resources.Limits["memory"] = resource.MustParse("60Mi")
	noError(t, r.ResizeContainer(ctx, id, p, c))
	wantOutput(t, r, id, "cd /sys/fs/cgroup; cat memory.max 2>/dev/null || cat memory/memory.limit_in_bytes",
		fmt.Sprint(60<<20))

	var stdout, stderr strings.Builder
	err = r.Exec(ctx, id, []string{"nosuch"}, kubelet.Streams{Stdout: &stdout, Stderr: &stderr})
	if err == nil || stdout.Len() > 0 || !strings.Contains(stderr.String(), "nosuch") {
		t.Errorf("exec of a missing command: %v, stdout %q, stderr %q", err, &stdout, &stderr)
	}

	onHost := pod("exec sleep 600")
	onHost.Spec.HostNetwork = true
	onHost.Spec.HostAliases = p.Spec.HostAliases
	onHost.Spec.DNSPolicy = corev1.DNSNone
	onHost.Spec.DNSConfig = &corev1.PodDNSConfig{Nameservers: []string{"127.0.0.9"}}
	wantOutput(t, r, start(t, r, onHost), "head -n 1 /etc/hosts; busybox tail -n 1 /etc/hosts; cat /etc/resolv.conf",
		"# Kubernetes-managed hosts file (host network). 192.0.2.7 foo bar nameserver 127.0.0.9")
}

func TestHostPathTypes(t *testing.T) {
	r := engine(t)
	dir := t.TempDir()
	noError(t, os.WriteFile(filepath.Join(dir, "kept"), []byte("data"), 0o644))
	for _, c := range []struct {
		name string
		kind corev1.HostPathType
		ok   bool
	}{
		{"d", "Directory", false}, {"d", "DirectoryOrCreate", true}, {"d", "FileOrCreate", false},
		{"f", "FileOrCreate", true}, {"f", "File", true}, {"kept", "FileOrCreate", true},
	} {
		if err := r.CheckHostPath(t.Context(), filepath.Join(dir, c.name), c.kind); (err == nil) != c.ok {
			t.Errorf("%s as %s: %v", c.name, c.kind, err)
		}
	}
	if text, _ := os.ReadFile(filepath.Join(dir, "kept")); string(text) != "data" {
		t.Errorf("an existing file now holds %q", text)
	}
}

func TestHostSubPathStaysInItsVolume(t *testing.T) {
	r := engine(t)
	dir := t.TempDir()
	noError(t, os.WriteFile(dir+"/file", nil, 0o644))
	for name, target := range map[string]string{"inside": dir + "/file", "outside": t.TempDir(), "up": ".."} {
		noError(t, os.Symlink(target, filepath.Join(dir, name)))
	}
	for sub, want := range map[string]string{"new": dir + "/new", "inside": dir + "/file", "outside": "", "up/x": ""} {
		if got, err := r.hostSubPath(t.Context(), dir, sub); (err != nil) != (want == "") || err == nil && got != want {
			t.Errorf("%s: got %q, %v; want %q", sub, got, err, want)
		}
	}
}

func TestPodLevelMemoryLimitIsRoundedUp(t *testing.T) {
	p := pod("")
	p.Spec.Resources = &corev1.ResourceRequirements{Limits: corev1.ResourceList{"memory": resource.MustParse("4Mi")}}
	if got := resources(p, &p.Spec.Containers[0]).Memory; got != 6<<20 {
		t.Errorf("limit = %d, want 6 MiB", got)
	}
}

func TestOnlyLastingInspectErrorsCountAsExits(t *testing.T) {
	r := stubEngine(t, func(w http.ResponseWriter, req *http.Request) {
		switch {
		case strings.HasSuffix(req.URL.Path, "/containers/json"):
			fmt.Fprint(w, `[{"Id":"c","Names":["/kuberow-_c"],"State":"exited","Image":"web:1","ImageID":"sha256:1"}]`)
		case strings.Contains(req.URL.Path, "/images/"):
			fmt.Fprintf(w, `{"RepoDigests":["web@sha256:%064d","other@sha256:%064d"]}`, 1, 2)
		case strings.HasSuffix(req.URL.Path, "/volumes"):
			fmt.Fprint(w, `{"Volumes":[]}`)
		default:
			http.Error(w, "no layer", http.StatusInternalServerError)
		}
	})
	if _, err := r.List(t.Context()); err == nil {
		t.Fatal("the first failure was hidden")
	}
	r.failing.Store("c", time.Now().Add(-lostAfter))
	pods, err := r.List(t.Context())
	noError(t, err)
	digest := fmt.Sprintf("docker.io/library/web@sha256:%064d", 1)
	if c := pods[0].Containers[0]; c.ExitCode != 137 || c.ImageID != digest {
		t.Errorf("container = %+v", c)
	}
}

func TestPauseImageIsImportedWheneverItIsMissing(t *testing.T) {
	responses := make(chan string, 2)
	responses <- `{"status":"sha256:1"}`
	responses <- `{"errorDetail":{"message":"disk full"}}`
	r := stubEngine(t, func(w http.ResponseWriter, req *http.Request) {
		switch {
		case strings.HasSuffix(req.URL.Path, "/info"):
			fmt.Fprint(w, `{"Architecture":"aarch64"}`)
		case req.Method == http.MethodPost:
			fmt.Fprint(w, <-responses)
		default:
			http.NotFound(w, req)
		}
	})
	for _, want := range []string{"<nil>", "disk full"} {
		if _, err := r.ensurePause(t.Context()); !strings.HasSuffix(fmt.Sprint(err), want) {
			t.Errorf("error = %v, want %s", err, want)
		}
	}
}

func TestLosingAnImportRaceIsNoError(t *testing.T) {
	var imported atomic.Bool
	r := stubEngine(t, func(w http.ResponseWriter, req *http.Request) {
		switch {
		case req.Method == http.MethodPost:
			imported.Store(true)
			fmt.Fprint(w, `{"errorDetail":{"message":"it already exists"}}`)
		case strings.HasSuffix(req.URL.Path, "/info") || imported.Load():
			fmt.Fprint(w, `{"Architecture":"aarch64"}`)
		default:
			http.NotFound(w, req)
		}
	})
	_, err := r.ensurePause(t.Context())
	noError(t, err)
}
