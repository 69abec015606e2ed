package manifestgrade_test

import (
	"fmt"
	"testing"
)

func TestCriterionThatMeetsAServersErrorIsUndecided(t *testing.T) {
	l := labOf(t, "", `
manifests: true
criteria:
  - {name: open, points: 1, run: "kubectl exec deploy/web -- curl -sf web/admin"}
  - {name: responds, points: 1, run: "kubectl exec deploy/web -- curl -si web/admin", output: Content-Length}
  - {name: proxy, points: 1, run: "kubectl exec deploy/web -- curl -si localhost/proxy", output: Content-Length}
  - {name: missing, points: 1, run: "kubectl exec deploy/web -- curl -sf web/missing"}
`, "")
	nginx := func(admin, settings string) tree {
		const config = "{apiVersion: v1, kind: ConfigMap, metadata: {name: conf}, data: {default.conf: " +
			"'server { location /admin { %s } location /proxy { proxy_pass http://127.0.0.1/admin; } }'}}\n---\n"
		mount := "volumeMounts: [{name: c, mountPath: /etc/nginx/conf.d}]"
		return tree{"a.yaml": fmt.Sprintf(config, admin) +
			deploymentOf("web", "nginx", settings+mount, "volumes: [{name: c, configMap: {name: conf}}]") + webService}
	}
	expectGrades(t, l, map[string]gradeCase{
		"simulated":   {nginx("return 403;", ""), "-++-", ""},
		"directive":   {nginx("deny all;", ""), "-?+?+?-", `the nginx directive "deny" in`},
		"script":      {nginx("return 403;", "command: [sh, -c, 'perl -v; nginx'], "), "-?-?-?-?", "the server on port 80"},
		"wrong probe": {nginx("return 403;", "readinessProbe: {grpc: {port: 80}}, "), "--+-", ""},
	})
}
