package manifestgrade_test

import (
	"strings"
	"testing"
)

const servingCriteria = `
criteria:
  - {name: ready, points: 1, expect: {kind: Pod, status: {conditions: [{type: Ready, status: "True"}]}}}
  - {name: serves, points: 1, run: kubectl exec web -- curl -sS localhost:8000}
`

func TestCatchAllDescriptionKeepsModels(t *testing.T) {
	l := labOf(t, "", `manifests: true
images: [{name: "*", ports: [8000], paths: {/: {body: Open}}}]`+servingCriteria, "")
	pod := func(image string) tree {
		return tree{"a.yaml": "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, " +
			"image: " + image + ", readinessProbe: {httpGet: {port: 8000}}}]}}"}
	}
	handins := gradeCases(t, l, map[string]gradeCase{
		"stock":   {files: pod("nginx")},
		"command": {files: pod("nginx, command: [nginx, -g, daemon off;]")},
		"own":     {files: pod("ada/shop")},
	})
	for student, want := range map[string]string{"stock": "--", "command": "--", "own": "++"} {
		h := handins[student]
		if outcome(h) != want || strings.Contains(reasons(h), "has not started the server") {
			t.Errorf("%s: got %s, want %s\n%s", student, outcome(h), want, reasons(h))
		}
	}
}

func TestCommandMayStartAModelsServer(t *testing.T) {
	l := labOf(t, "", "manifests: true\nimages: [{name: nginx, ports: [8000]}]"+servingCriteria, "")
	const pod = "{apiVersion: v1, kind: Pod, metadata: {name: web}, " +
		"spec: {containers: [{name: web, image: nginx, command: [nginx, -g, daemon off;]}]}}"
	h := gradeCases(t, l, map[string]gradeCase{"ada": {files: tree{"a.yaml": pod}}})["ada"]
	if outcome(h) != "+-" || strings.Contains(reasons(h), "has not started the server") {
		t.Errorf("got %s\n%s", outcome(h), reasons(h))
	}
}

func TestFailureIsUndecidedInAPodThatLacksFiles(t *testing.T) {
	const manifest = `{apiVersion: v1, kind: ConfigMap, metadata: {name: conf}, data: {nginx.conf: "CONF"}}
---
apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  initContainers:
    - name: fetch
      image: busybox
      command: [wget, -O, /work/file, "http://example.com"]
      volumeMounts: [{name: work, mountPath: /work}]
  containers:
    - name: web
      image: nginx
      command: COMMAND
      volumeMounts:
        - {name: work, mountPath: /work}
        - {name: conf, mountPath: /work/conf}
        - {name: conf, mountPath: /etc/nginx}
  volumes: [{name: work, emptyDir: {}}, {name: conf, configMap: {name: conf}}]
`
	with := func(conf, command string) tree {
		return tree{"a.yaml": strings.NewReplacer("CONF", conf, "COMMAND", command).Replace(manifest)}
	}
	const doubt = "the download from example.com is not simulated, so the files"
	// A criterion that passes makes the grader look ahead for crashes, in a second run.
	const passing = "  - {name: exists, points: 1, expect: {kind: Pod}}"
	expectGrades(t, labOf(t, "", "manifests: true"+servingCriteria+passing, ""), map[string]gradeCase{
		"own mistake": {with("events {", "[]"), "-?-?+", "unexpected end of file"},
		"copied file": {with("", "[sh, -c, 'cp /work/file /tmp/a; grep -q events /tmp/a']"), "-?-?+", doubt},
		"network":     {with("", "[curl, -sS, 'localhost:1']"), "-?-?+", doubt},
	})
}
