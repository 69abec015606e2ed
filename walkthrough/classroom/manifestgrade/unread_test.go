package manifestgrade_test

import (
	"strings"
	"testing"
)

const emptyPage = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: page}"

func TestUnreadFileIsUndecided(t *testing.T) {
	l := labOf(t, "", `
manifests: true
folder: k8s
criteria:
  - {name: exists, points: 1, expect: {file: "data.*"}}
  - {name: matches, points: 1, expect: &text {file: "data.*", matches: ^needle}}
  - {name: with a success, points: 1, expect: [*text, {kind: ConfigMap}]}
  - {name: with a failure, points: 1, expect: [*text, {kind: Secret}]}
  - {name: or a success, points: 1, expect: {anyOf: [*text, {kind: ConfigMap}]}}
  - {name: or a failure, points: 1, expect: {anyOf: [{kind: Secret}, *text]}}
  - {name: after a failure, points: 1, run: kubectl get secret none, expect: *text}
`, "")
	large := strings.Repeat("needle\n", 600_000)
	const undecided = "+-?-?-+-?-"
	expectGrades(t, l, map[string]gradeCase{
		"text":    {tree{"k8s/a.yaml": emptyPage, "data.txt": large}, undecided, "data.txt could not be read"},
		"json":    {tree{"k8s/a.yaml": emptyPage, "data.json": large}, undecided, "data.json could not be read"},
		"archive": {tree{"k8s/a.yaml": emptyPage, "rest.7z": "7z"}, "-?-?-?-+-?-", "rest.7z could not be read"},
		"second":  {tree{"k8s/a.yaml": emptyPage, "data.txt": large, "data.z": "needle"}, "+++-++-", ""},
		"other":   {tree{"k8s/a.yaml": emptyPage, "other.json": large, "data.txt": "hay"}, "+---+--", ""},
	})
}

func TestCriterionReadsALongOutputToItsEnd(t *testing.T) {
	l := labOf(t, "", `
manifests: true
criteria: [{name: prints, points: 1, run: kubectl get configmap page -o yaml, output: needle}]
`, "")
	data := "\ndata: {a: " + strings.Repeat("x", 70_000) + ", z: needle}"
	expectGrades(t, l, map[string]gradeCase{
		"long": {tree{"a.yaml": emptyPage + data}, "+", ""},
	})
}
