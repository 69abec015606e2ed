//go:build linux

package class

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"kuberow/test/e2e"
)

const examBinding = "kubectl create rolebinding student --clusterrole=edit --user=student"

// newExam writes the example lab with more lines in some of its files, and returns a hub that assigns it as an exam.
func newExam(t *testing.T, additions map[string]string) *hub {
	h := newHub(t, "--exam", "./midterm")
	create := exec.Command(e2e.Kuberow(t), "lab", "new", "midterm")
	create.Dir = h.dir
	check(t, create.Run())
	for name, lines := range additions {
		path := filepath.Join(h.dir, "midterm", name)
		text, err := os.ReadFile(path)
		check(t, err)
		check(t, os.WriteFile(path, []byte(string(text)+"\n"+lines+"\n"), 0o600))
	}
	return h
}

func (h *hub) sitExam(name string) *student {
	s := &student{client: h.newClient()}
	s.must("join", map[string]string{"code": h.code, "name": name})
	s.must("start", map[string]int{"assignment": 2})
	return s.connect()
}

// examContainers returns the names of the first student's containers.
func (h *hub) examContainers() (cluster, shell string) {
	names := strings.Fields(h.containerOf(1))
	if len(names) != 2 {
		h.t.Fatalf("the student has the containers %v, want two", names)
	}
	return min(names[0], names[1]), max(names[0], names[1])
}

func TestExamShellHasOnlyTheGrantedRights(t *testing.T) {
	h := newExam(t, map[string]string{
		"setup.txt":   examBinding + "\n# PRIVATE-SETUP",
		"grade.sql":   "-- PRIVATE-GRADER",
		"solution.md": "PRIVATE-SOLUTION",
		"lab.yaml":    "# PRIVATE-ANSWERS",
	}).start()
	ada := h.sitExam("Ada")
	ada.awaitView(`"title":"Exam: Fix a Service"`)
	cluster, _ := h.examContainers()

	const secrets = `(find /home /tmp -type f -exec cat {} +; find /home /tmp -name '*.zip' -exec unzip -p {} \;) |` +
		` grep -ao 'PRIVATE-[A-Z][A-Z]*' | sort -u; find /home /tmp -name cluster.db -o -name admin.key | wc -l`
	ada.expect(secrets, "^0$")
	if found := docker(t, "exec", cluster, "sh", "-c", secrets); found != "PRIVATE-SETUP\n2" {
		t.Errorf("the cluster's container has %q, want the setup, the database and the key", found)
	}
	ada.expect("ls | cat", "^app.yaml\ntask.md$")
	ada.expect("ps | grep -c 'exam-[c]luster'", "^0$")
	ada.expect("kuberow sql 'SELECT 1'", "only kubectl reaches the cluster")
	ada.expect("kubectl auth whoami", `student\nGroups +\[system:authenticated\]`)
	for _, line := range []string{
		`kubectl patch $(kubectl get deploy -o name) --subresource status --type merge -p '{"status":{"replicas":2}}'`,
		`kubectl patch pod client --subresource status -p '{"status":{"message":"forged"}}'`,
		`kubectl get secrets -n kube-system`,
		`kubectl get pods --as admin --as-group system:masters`,
		`kubectl delete configmap lab -n kube-public`,
	} {
		ada.expect(line, "Forbidden")
	}
	for route, body := range map[string]any{
		"file?name=.kuberow/pki/admin.key":  nil,
		"download?name=.kuberow/cluster.db": nil,
		"applications":                      nil,
		"action":                            map[string]string{"action": "reset"},
		"restart":                           map[string]bool{"erase": true},
	} {
		if status, response := ada.send("api/"+route, body); status == http.StatusOK {
			t.Errorf("%s succeeded: %.100s", route, response)
		}
	}

	// The work survives the hub, and is graded from the cluster's own history.
	ada.run(`d=$(kubectl get deploy -o name); sed -i "s/legacy/${d#*/}/; s/replicas: 1/replicas: 2/" app.yaml`)
	h.stop(syscall.SIGKILL)
	h.start()
	ada.connect().expect("kubectl apply -f app.yaml && kubectl rollout status $d", "successfully rolled out")
	ada.expect("kubectl exec client -- wget -qO- -T 30 ${d#*/}", "nginx")
	ada.must("action", map[string]string{"action": "submit"})
	h.awaitScore("Ada", 2, "4/4")
}
