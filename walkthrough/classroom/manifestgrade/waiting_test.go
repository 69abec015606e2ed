package manifestgrade_test

import "testing"

func TestResultThatRestsOnAnInitContainerIsUndecided(t *testing.T) {
	l := labOf(t, "", `
manifests: true
images:
  - {name: ada/works, taskExitCode: 0}
  - {name: ada/breaks, taskExitCode: 1}
criteria:
  - {name: defined, points: 1, expect: {kind: Deployment, metadata: {name: web}}}
  - {name: ready, points: 1, expect: {kind: Pod, status: {conditions: [{type: Ready, status: "True"}]}}}
`, "")
	web := func(image, init string) string {
		return deploymentOf("web", image, "", "initContainers: [{name: wait, "+init+"}]")
	}
	const waitsForDatabase = "image: postgres, command: [sh, -c, 'until pg_isready -h db; do sleep 2; done']"
	const ownDescription = "{apiVersion: v1, kind: ConfigMap, metadata: {name: simulated-registry, " +
		"namespace: kube-system}, data: {images: '[{name: postgres, taskExitCode: 0}]'}}"
	expectGrades(t, l, map[string]gradeCase{
		"simulated":       {tree{"a.yaml": web("nginx", scriptOf("echo done"))}, "++", ""},
		"unknown":         {tree{"a.yaml": web("nginx", waitsForDatabase)}, "++?", "succeeds, since the program pg_isready"},
		"sidecar":         {tree{"a.yaml": web("nginx", "image: ada/proxy, restartPolicy: Always")}, "++", ""},
		"stated success":  {tree{"a.yaml": web("ada/works", "image: ada/works")}, "++", ""},
		"stated failure":  {tree{"a.yaml": web("nginx", "image: ada/breaks")}, "+-", ""},
		"own description": {tree{"a.yaml": web("nginx", waitsForDatabase) + ownDescription}, "++?", ""},
	})
}
