package docker

import (
	"context"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/kubelet"
)

func TestOnlyRunningContainersUseAVolume(t *testing.T) {
	r := engine(t)
	t.Cleanup(func() { noError(t, r.RemoveVolume(context.Background(), "data")) })
	wantUsers := func(m kubelet.Mount, want ...types.UID) {
		t.Helper()
		got, err := r.VolumeUsers(t.Context(), m)
		noError(t, err)
		if !slices.Equal(got, want) {
			t.Errorf("users of %+v: got %q, want %q", m, got, want)
		}
	}
	dir := t.TempDir()
	for _, subPath := range []string{"", "part"} {
		claim := kubelet.Mount{Volume: "data", Path: "/data", Persistent: "data", SubPath: subPath}
		local := kubelet.Mount{Volume: "local", Path: "/local", HostPath: dir}
		p := pod("sleep 600")
		id := start(t, r, p, claim, local)
		wantUsers(kubelet.Mount{Persistent: "data"}, p.UID)
		wantUsers(kubelet.Mount{Persistent: "dat"})
		wantUsers(kubelet.Mount{HostPath: dir + "/"}, p.UID)
		wantUsers(kubelet.Mount{HostPath: dir[:len(dir)-1]})

		noError(t, r.StopContainer(t.Context(), id, 0))
		exited(t, r, p.UID)
		wantUsers(claim)
		wantUsers(local)
	}
}
