package drill

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/internal/model/imagemodel"
	"kuberow/walkthrough/inspect/diagnose"
	"kuberow/walkthrough/inspect/trace"
)

// Each server declares a wrong port, and has a Service for that and for each right one. A connection is the reference.
func TestPortsAgreeWithConnections(t *testing.T) {
	s := start(t)
	const namespace, wrongPort = "ports", 9500
	create := func(kind, format string, args ...any) {
		must(t, s.create(t.Context(), namespace, kind, fmt.Sprintf(format, args...)))
	}
	create("Namespace", "metadata: {name: %s}", namespace)
	create("Service", "metadata: {name: hello}\nspec: {ports: [{port: 80}]}") // for hello-frontend
	must(t, s.desk.Settle(t.Context()))
	const pod = "metadata: {name: %s, labels: {app: %[1]s}}\nspec: {containers: [{name: c, image: %q, %s}]}"
	create("Pod", pod, "client", "busybox", "args: [sleep, infinity]")
	var services []string
	serve := func(image, env string, ports ...uint16) {
		name := fmt.Sprint("s", len(services))
		create("Pod", pod, name, image, fmt.Sprintf("ports: [{containerPort: %d}], env: [%s]", wrongPort, env))
		for _, port := range append([]uint16{wrongPort}, ports...) {
			service := fmt.Sprintf("%s-%d", name, port)
			create("Service", "metadata: {name: %s}\nspec: {selector: {app: %s}, ports: [{port: 80, targetPort: %d}]}",
				service, name, port)
			services = append(services, service)
		}
	}
	mirrors := []string{"", "mirror.example:5000/", "localhost/library/", "a.example/google-samples/containers/gke/"}
	for i, server := range imagemodel.Servers() {
		serve(mirrors[i%len(mirrors)]+strings.TrimSuffix(server.Name+":"+server.Tag, ":"), "", server.Ports...)
	}
	serve("hello-app:1.0", fmt.Sprintf(`{name: PORT, value: "%d"}`, wrongPort), 8080)
	serve("someone/echoserver", "", 8080)
	serve("bmuschko/web-app:1.0.10", "", 3000)
	s.pass(5 * time.Second)
	must(t, s.desk.Settle(t.Context()))

	script := "for s in " + strings.Join(services, " ") + "; do nc -z $s 80 && echo $s; done; true"
	open := strings.Fields(s.run("kubectl exec -n ports client -- sh -c '" + script + "'"))
	if len(open) < len(services)/2 || len(open) == len(services) {
		t.Fatalf("of %v, these accept connections: %v", services, open)
	}
	findings := diagnoseAll(t, s.desk.Database()).Findings
	snapshot, err := trace.Load(t.Context(), s.desk.Database(), 0)
	must(t, err)
	for _, service := range services {
		result, err := snapshot.Trace(trace.Request{Namespace: namespace, Pod: "client", Host: service, Port: 80})
		must(t, err)
		found := slices.ContainsFunc(findings, func(f diagnose.Finding) bool { return f.Name == service })
		if works := slices.Contains(open, service); result.OK() != works || found == works {
			t.Errorf("%s: works: %t; has a finding: %t; trace:\n%s", service, works, found, result)
		}
	}
	t.Logf("%d of %d Services accept connections", len(open), len(services))
}
