package server

import (
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

func TestScriptsAreToldWhenAMistakeWouldPass(t *testing.T) {
	const (
		pods     = defaultNamespace + "pods"
		services = defaultNamespace + "services"
		task     = "[{name: t, image: 'python:3.12', command: [python, migrate.py]}]"
		web      = "containers: [{name: c, image: nginx}]"
		claim    = web + ", volumes: [{name: v, persistentVolumeClaim: {claimName: d}}]"
		balancer = "type: LoadBalancer, ports: [{port: 80}]"
	)
	config := testConfig(t.TempDir())
	config.commandLine = pflag.NewFlagSet("serve", pflag.ContinueOnError)
	config.Controllers = []string{"*", "-host-ports"}
	config.Deterministic = "1"
	api := rawAPIOf(t, mustStart(t, config))
	api.create(defaultNamespace+"persistentvolumeclaims",
		"metadata: {name: d}\nspec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}")
	for _, c := range []struct{ path, metadata, spec, want string }{
		{pods, "name: server", "spec: {containers: " + task + "}", ""},
		{pods, "name: first", "spec: {nodeName: node-1, " + claim + "}", ""},
		{pods, "name: beside", "spec: {nodeName: node-1, " + claim + "}", ""},
		{pods, "name: apart", "spec: {nodeName: node-2, " + claim + "}", "Multi-Attach"},
		{services, "name: open", "spec: {" + balancer + "}", ""},
		{services, "name: ranges", "spec: {loadBalancerSourceRanges: [192.0.2.0/24], " + balancer + "}", "NetworkPolicy"},
		{services, "name: local", "spec: {externalTrafficPolicy: Local, " + balancer + "}", "share one address"},
	} {
		body := []byte("metadata: {" + c.metadata + "}\n" + c.spec)
		got := api.hintsFor(c.metadata, api.Post().AbsPath(c.path).SetHeader("Content-Type", "application/yaml").Body(body))
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: got the hint %q, want %q", c.metadata, got, c.want)
		}
	}
}
