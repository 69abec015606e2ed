//go:build linux && class

package class

import (
	"encoding/base64"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"kuberow/walkthrough/classroom/lab"
)

// solutionStep matches a file or a command in solution.md.
var solutionStep = regexp.MustCompile("```yaml\n# (.*)\n([^`]*)```|\n\\$ (.*)")

// A student follows the published solutions, with only the rights that the exam grants.
func TestCopyOfThePracticeExam(t *testing.T) {
	h := newHub(t, "--exam", "./midterm", "--time-limit", "2h")
	check(t, os.CopyFS(filepath.Join(h.dir, "midterm"), os.DirFS("../../walkthrough/labs/ckad")))
	l, err := lab.Open(t.Context(), filepath.Join(h.dir, "midterm"))
	check(t, err)
	solution, err := os.ReadFile(filepath.Join(h.dir, "midterm", "solution.md"))
	check(t, err)

	ada := h.start().sitExam("Ada")
	ada.awaitView(`"title":"Exam: Practice exam`)
	ada.expect("ls | cat", "^legacy.yaml\nmenu\ntask.md$")
	cluster, _ := h.examContainers()
	if found := docker(t, "exec", cluster, "sh", "-c", "find /home -name practice.json"); found != "" {
		t.Errorf("the cluster's container has the answers in %s", found)
	}
	ada.run("mkdir live")
	names := l.Names.Choose("midterm Ada")
	for _, step := range solutionStep.FindAllStringSubmatch(names.Replace(string(solution)), -1) {
		file := step[1]
		text := step[2]
		command := step[3]
		if file != "" {
			command = "echo " + base64.StdEncoding.EncodeToString([]byte(text)) + " | base64 -d >" + file
		}
		ada.expect(command+"; echo status $?", "status 0$")
	}
	ada.expect("kubectl get deployments -A --no-headers | while read namespace name rest; do "+
		"kubectl -n $namespace rollout status deployment/$name; done", "successfully rolled out$")
	ada.must("action", map[string]string{"action": "submit"})
	h.awaitScore("Ada", 2, "100/100")
}
