package simulator

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet"
	"kuberow/controllers/kubelet/simapi"
)

func isPortReport(e simapi.Event) bool { return e.Reason == "UnexpectedPort" }

func TestPortThatContradictsTheSpecIsReported(t *testing.T) {
	const move = `echo 'server { listen 8080; }' >/etc/nginx/conf.d/default.conf; nginx -s reload`
	httpd := []string{"httpd", "-f"}
	for name, c := range map[string]struct {
		image, exec string
		command     []string
		declared    int32
		want        bool
	}{
		"default":                {image: "nginx"},
		"moved":                  {image: "nginx", exec: move, want: true},
		"moved to declared port": {image: "nginx", exec: move, declared: 8080, want: true},
		"undeclared":             {image: "busybox", command: httpd, declared: 81, want: true},
		"declared":               {image: "busybox", command: httpd, declared: 80},
		"no claim":               {image: "busybox", command: httpd},
		"in the command":         {image: "busybox", command: append(httpd, "-p", "82"), declared: 81},
		"placeholder":            {image: "shop", declared: 81},
	} {
		t.Run(name, func(t *testing.T) {
			r, _ := runtime(t, "")
			pod := newPod("p", nil)
			pod.Spec.Containers = []corev1.Container{{Name: "c", Image: c.image, Command: c.command}}
			spec := &pod.Spec.Containers[0]
			if c.declared != 0 {
				spec.Ports = []corev1.ContainerPort{{ContainerPort: c.declared}}
			}
			_, err := r.RunSandbox(t.Context(), pod)
			must(t, err)
			id, err := r.StartContainer(t.Context(), kubelet.ContainerConfig{Pod: pod, Container: spec, Command: c.command})
			must(t, err)
			must(t, r.Exec(t.Context(), id, []string{"sh", "-c", c.exec}, kubelet.Streams{}))
			events := r.Report(t.Context()).Events
			if got := slices.ContainsFunc(events, isPortReport); got != c.want {
				t.Errorf("reported: %v, want %v", got, c.want)
			}
		})
	}
}
