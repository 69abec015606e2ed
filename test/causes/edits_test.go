package causes

import (
	"fmt"
	"slices"
	"testing"
)

// The test knows why each container restarts, because it either edits the pod or gives it a command that exits.
func TestRestartAfterAnEditHasNoOtherReason(t *testing.T) {
	const (
		probed    = `{name: c, image: "nginx:1.28", readinessProbe: {initialDelaySeconds: 900, tcpSocket: {port: 80}}}`
		ready     = `{name: c, image: "nginx:1.28", readinessProbe: {initialDelaySeconds: 4, tcpSocket: {port: 80}}}`
		resizable = `{name: c, image: nginx, resources: {requests: {memory: 64Mi}},
			resizePolicy: [{resourceName: memory, restartPolicy: RestartContainer}]}`
		crashing = `{name: c, image: "busybox:1.36", command: [sh, -c, "sleep 3; exit 1"]}`
	)
	image := func(name string) string { return fmt.Sprintf(`spec: {containers: [{name: c, image: %q}]}`, name) }
	c := serve(t)
	for _, test := range []struct {
		name, spec, subresource string
		edits                   []string
		want                    []string // the reason of each status that the last edit causes, in order
	}{
		{"image", "containers: [" + probed + "]", "", []string{image("nginx:1.29")}, []string{""}},
		{"ready", "containers: [" + ready + "]", "", []string{image("nginx:1.29")}, []string{"", "probe"}},
		{"typo", "containers: [" + probed + "]", "", []string{image("nginx:typo")}, []string{""}},
		{"repair", "containers: [" + probed + "]", "", []string{image("nginx:typo"), image("nginx:1.29")}, []string{""}},
		{"crash", "containers: [" + crashing + "]", "", []string{image("busybox:1.37")}, []string{"", "container exited"}},
		{"resize", "containers: [" + resizable + "]", "/resize",
			[]string{`spec: {containers: [{name: c, resources: {requests: {memory: 96Mi}}}]}`}, []string{""}},
		{"init", `initContainers: [{name: i, image: "busybox:1.36", command: [sleep, "18"]}], containers: [` + probed + "]",
			"", []string{`spec: {initContainers: [{name: i, image: "busybox:1.37"}]}`}, []string{""}},
	} {
		c.do("run", "default", fmt.Sprintf("POST pods {metadata: {name: %s}, spec: {%s}}", test.name, test.spec))
		c.advance(12)
		for _, edit := range test.edits {
			c.send(test.name, "PATCH", "/api/v1/namespaces/default/pods/"+test.name+test.subresource, edit)
			c.advance(8)
		}
		got := slices.Compact(query[string](c, `
			SELECT coalesce(h.cause_reason, '') FROM history AS h JOIN request AS q USING (revision)
			WHERE h.object = 'pods/default/' || ?1 AND h.agent = 'kubelet'
				AND q.origin = (SELECT max(origin) FROM request WHERE command = ?1) ORDER BY revision`, test.name))
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: got the reasons %q, want %q", test.name, got, test.want)
		}
	}
	for _, name := range []string{"image", "repair", "resize"} {
		c.expectOutput(`restart 1 after .* ← \d+\n`, "history", "pod/"+name)
	}
}
