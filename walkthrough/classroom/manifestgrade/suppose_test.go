package manifestgrade_test

import (
	"fmt"
	"testing"
)

func jobOf(container string) string {
	return `{apiVersion: batch/v1, kind: Job, metadata: {name: task}, spec: {backoffLimit: 0,
  template: {spec: {restartPolicy: Never, containers: [{name: main, ` + container + "}]}}}}\n---\n"
}

const webService = "{apiVersion: v1, kind: Service, metadata: {name: web}, " +
	"spec: {selector: {app: web}, ports: [{port: 80}]}}"

func TestOnlyTheResultOfAnUnknownJobIsUndecided(t *testing.T) {
	l := labOf(t, "", `
manifests: true
images:
  - {name: ada/works, exitCode: 0}
  - {name: ada/breaks, exitCode: 3}
  - {name: ada/silent}
  - {name: ada/shop, ports: [80], paths: {/: {body: done}}, exitCode: 0}
criteria:
  - {name: defined, points: 1, expect: {kind: Job, spec: {backoffLimit: 0}}}
  - {name: succeeds, points: 1, expect: {kind: Job, status: {succeeded: 1}}}
  - {name: prints, points: 1, run: kubectl logs job/task, output: done}
  - {name: named, points: 1, run: kubectl logs job/task, output: done, expect: {kind: Job, metadata: {name: other}}}
`, "")
	job := func(container string) tree { return tree{"a.yaml": jobOf(container)} }
	calling := func(server, host string) tree {
		client := jobOf("image: curlimages/curl, command: [curl, -fsS, --retry, '3', --retry-connrefused, " + host + "]")
		return tree{"a.yaml": client + deploymentOf("web", server, "", "") + webService}
	}
	expectGrades(t, l, map[string]gradeCase{
		"simulated":          {job(scriptOf("echo done")), "+++-", ""},
		"simulated failure":  {job(scriptOf("exit 1")), "+---", ""},
		"unknown":            {job("image: ada/other"), "++?-?-", "decide whether ada/other in Pod default/task-"},
		"unknown program":    {job("image: python, command: [sh, -c, 'echo done; python a.py']"), "++?+-", "succeeds"},
		"stated success":     {job("image: ada/works"), "++-?-", "code 0, as stated"},
		"stated failure":     {job("image: ada/breaks, command: [/backup]"), "+--?-", "code 3, as stated"},
		"nothing stated":     {job("image: ada/silent"), "++?-?-", "succeeds"},
		"task of a server":   {job("image: ada/shop, command: [/migrate]"), "++-?-", ""},
		"server":             {job("image: ada/shop"), "+--?-", ""},
		"stated response":    {calling("ada/shop", "web"), "+++-", ""},
		"placeholder":        {calling("ada/other", "web"), "++?-?-", "the server of pod web-"},
		"misspelled Service": {calling("ada/other", "web.cluster.local"), "+---", ""},
	})
}

func TestOnlyAnUnknownSettingMakesReadinessUndecided(t *testing.T) {
	l := labOf(t, "", `
manifests: true
criteria:
  - {name: defined, points: 1, expect: {kind: Pod, metadata: {labels: {app: web}}}}
  - {name: ready, points: 1, expect: {kind: Pod, status: {conditions: [{type: Ready, status: "True"}]}}}
  - {name: completes, points: 1, expect: {kind: Pod, status: {phase: Succeeded}}}
`, "")
	nginx := func(directive string) tree {
		const config = "{apiVersion: v1, kind: ConfigMap, metadata: {name: conf}, " +
			"data: {default.conf: 'server { %s 80; }'}}"
		return tree{"a.yaml": deploymentOf("web", "nginx", "volumeMounts: [{name: c, mountPath: /etc/nginx/conf.d}]",
			"volumes: [{name: c, configMap: {name: conf}}]") + fmt.Sprintf(config, directive)}
	}
	waiting := func(script string) tree {
		return tree{"a.yaml": deploymentOf("web", "nginx", "", "initContainers: [{name: wait, "+scriptOf(script)+"}]") +
			deploymentOf("db", "ada/db", "ports: [{containerPort: 80}]", "") +
			"{apiVersion: v1, kind: Service, metadata: {name: db}, spec: {selector: {app: db}, ports: [{port: 80}]}}"}
	}
	expectGrades(t, l, map[string]gradeCase{
		"known directive":   {nginx("listen"), "++-", ""},
		"unknown directive": {nginx("expires"), "++?-", "starts, since"},
		"invalid directive": {nginx("lisen"), "+--", `unknown directive "lisen"`},
		"placeholder":       {tree{"a.yaml": workloadOf("Deployment", "image: ada/shop")}, "++-", ""},
		"unknown program":   {tree{"a.yaml": workloadOf("Pod", "image: python, command: [python, a.py]")}, "++-", ""},
		"standalone task":   {tree{"a.yaml": workloadOf("Task", "image: ada/backup")}, "++-?", "completes, since"},
	})
	l = labOf(t, "", "manifests: true", readyQuery)
	expectGrades(t, l, map[string]gradeCase{
		"waits for a response": {waiting("until wget -qO- db | grep OK; do sleep 20; done"), "-?", "of pod db-"},
		"waits for a typo":     {waiting("until wget -qO- bd; do sleep 20; done"), "-", ""},
	})
}
