package dockerhost

import (
	"testing"
	"time"

	"github.com/docker/docker/api/types/container"
)

func TestGraceIsBounded(t *testing.T) {
	for label, want := range map[string]time.Duration{
		"": defaultGrace, "soon": defaultGrace, "0": minGrace, "-1": minGrace, "45": 45 * time.Second,
		"3600": MaxGrace, "9223372036854775807": MaxGrace,
	} {
		pod := []container.Summary{{}, {Labels: map[string]string{LabelGrace: label}}}
		if got := (StopOptions{}).grace(pod); got != want {
			t.Errorf("label %q: got %s, want %s", label, got, want)
		}
	}
}

func TestGraceIsShortOnlyIfNothingCanBeSaved(t *testing.T) {
	volume := func(name string) container.MountPoint { return container.MountPoint{Type: "volume", Name: name} }
	bind := func(path string) container.MountPoint { return container.MountPoint{Type: "bind", Source: path} }
	for m, lasts := range map[container.MountPoint]bool{
		volume("kuberow-a-pvc-1"):                          false,
		volume("kuberow-a-pvc-2"):                          true,
		volume("kuberow-a-uid-cache"):                      false,
		volume("anonymous"):                                false,
		bind("/home/data"):                                 true,
		bind("/volumes/kuberow-a-pvc-1/_data/sub"):         false,
		bind("/volumes/kuberow-a-pvc-2/_data/sub"):         true,
		bind("/volumes/kuberow-a-uid-kuberow/_data/hosts"): false,
	} {
		for _, writable := range []bool{false, true} {
			m.RW = writable
			labels := map[string]string{LabelCluster: "a", LabelPodUID: "uid"}
			pod := []container.Summary{{Labels: labels}, {Labels: labels, Mounts: []container.MountPoint{m}}}
			want := minGrace
			if lasts && writable {
				want = defaultGrace
			}
			if got := (StopOptions{Discarded: "kuberow-a-pvc-1"}).grace(pod); got != want {
				t.Errorf("%+v: got %s, want %s", m, got, want)
			}
		}
	}
}
