package docker

import (
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path"
	"sync"
	"testing"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/mount"
	"github.com/docker/docker/api/types/volume"
	"github.com/docker/docker/client"
	"github.com/google/go-cmp/cmp"

	"kuberow/controllers/kubelet"
)

// fakePodman keeps volumes as Podman 4.3 does: a list ignores the label filters, and mounts create no labels.
type fakePodman struct {
	mu      sync.Mutex
	volumes map[string]map[string]string // labels by name
}

func (f *fakePodman) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	var response any = struct{}{}
	switch dir, last := path.Split(r.URL.Path); {
	case last == "version":
		response = json.RawMessage(`{"Components":[{"Name":"Podman Engine"}]}`)
	case last == "volumes":
		var list volume.ListResponse
		for name, labels := range f.volumes {
			list.Volumes = append(list.Volumes, &volume.Volume{Name: name, Labels: labels})
		}
		response = list
	case path.Base(dir) != "volumes":
	case last == "create":
		var v volume.CreateOptions
		_ = json.NewDecoder(r.Body).Decode(&v) // a bad request shows up in f.volumes
		f.volumes[v.Name] = v.Labels
	case r.Method == http.MethodDelete:
		delete(f.volumes, last)
	case f.volumes[last] == nil:
		w.WriteHeader(http.StatusNotFound)
	}
	_ = json.NewEncoder(w).Encode(response)
}

func onPodman(t *testing.T) (*Runtime, *fakePodman) {
	fake := &fakePodman{volumes: map[string]map[string]string{}}
	server := httptest.NewServer(fake)
	t.Cleanup(server.Close)
	engine, err := client.NewClientWithOpts(client.WithHost("tcp://" + server.Listener.Addr().String()))
	if err != nil {
		t.Fatal(err)
	}
	r := New(engine, Config{Cluster: "a", Logger: slog.New(slog.DiscardHandler)})
	if _, err := r.Version(t.Context()); err != nil {
		t.Fatal(err)
	}
	return r, fake
}

func TestPersistentVolumesOutlivePodsOnPodman(t *testing.T) {
	r, fake := onPodman(t)
	labels := r.owner().Labels(rolePersist)
	p := pod("")
	_, err := r.createPersistent(t.Context(), &container.Config{Labels: labels}, "opener", mount.Mount{Source: "data"})
	if err == nil {
		_, err = r.ensureVolumes(t.Context(), p)
	}
	if err == nil {
		err = r.removeVolumes(t.Context(), p.UID)
	}
	if err != nil {
		t.Fatal(err)
	}
	fake.mu.Lock()
	defer fake.mu.Unlock()
	if diff := cmp.Diff(map[string]map[string]string{"data": labels}, fake.volumes); diff != "" {
		t.Error(diff)
	}
}

func TestReadOnlyRootCoversTempDirsOnPodman(t *testing.T) {
	r, _ := onPodman(t)
	host := &container.HostConfig{ReadonlyRootfs: true}
	r.protectTempDirs(host, kubelet.ContainerConfig{Mounts: []kubelet.Mount{{Path: "/var/tmp/"}}})
	if diff := cmp.Diff(map[string]string{"/tmp": "ro", "/run": "ro"}, host.Tmpfs); diff != "" {
		t.Error(diff)
	}
}

func TestSystemdModeIsRefusedOnPodman(t *testing.T) {
	r, _ := onPodman(t)
	for _, c := range []struct {
		command []string
		host    container.HostConfig
		refused bool
	}{
		{[]string{"/sbin/init"}, container.HostConfig{}, true},
		{[]string{"/bin/sh", "-c", "/lib/systemd/systemd"}, container.HostConfig{}, true},
		{[]string{"/sbin/init"}, container.HostConfig{Privileged: true, ReadonlyRootfs: true}, true},
		{[]string{"/sbin/init"}, container.HostConfig{Privileged: true}, false},
		{[]string{"env", "/sbin/init"}, container.HostConfig{}, false},
	} {
		err := r.refuseSystemdMode(t.Context(), &c.host, kubelet.ContainerConfig{Command: c.command})
		if errors.As(err, new(*kubelet.ConfigError)) != c.refused {
			t.Errorf("%q, privileged %v: got %v", c.command, c.host.Privileged, err)
		}
	}
}
