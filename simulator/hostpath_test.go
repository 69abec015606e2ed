package simulator

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet"
)

func TestHostPathOfTheWrongTypeIsRejected(t *testing.T) {
	c := startClaimPod(t, "sleep 9999")
	writer := newPod("writer", nil)
	writer.Spec.Containers[0].Image = "busybox"
	_, err := c.RunSandbox(t.Context(), writer)
	must(t, err)
	_, err = c.StartContainer(t.Context(), kubelet.ContainerConfig{
		Pod: writer, Container: &writer.Spec.Containers[0],
		Command: []string{"sh", "-c", "cd /v; mkdir empty; touch file; ln -s empty link"},
		Mounts:  []kubelet.Mount{{Volume: "v", Path: "/v", HostPath: "/data"}},
	})
	must(t, err)
	for volume, want := range map[string]string{
		"/data File":                   "/data is not a file",
		"/data Socket":                 "/data is not a socket file",
		"/data/file DirectoryOrCreate": "/data/file is not a directory",
		"/data Directory":              "",
		"/data/file File":              "",
		"/data/link Directory":         "",
		"/data/file ":                  "",
		"/data/empty File":             "", // it may stand for a file of a real node
		"/missing File":                "",
	} {
		path, kind, _ := strings.Cut(volume, " ")
		source := &corev1.HostPathVolumeSource{Path: path, Type: new(corev1.HostPathType(kind))}
		err := c.CheckHostPathType(newPod("reader", nil), source)
		if (err == nil) != (want == "") || err != nil && err.Error() != "hostPath type check failed: "+want {
			t.Errorf("%s: got the error %v, want %q", volume, err, want)
		}
		must(t, c.CheckHostPathType(writer, source))
	}
}
