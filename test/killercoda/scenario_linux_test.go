package killercoda

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestStudentSolvesResumesAndSubmits(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	shell := u.open("./kiosk")
	shell.prompt("Open the kiosk", "root@controlplane")
	shell.enter("kuberow lesson next", "Step 1 of 2", "Solution (hidden")
	shell.enter("kuberow lesson check", "Not yet: service.sh exited with status 1")
	shell.enter("kuberow lesson hint", "Compare the Service's selector")
	if strings.Contains(shell.Screen.String(), "set selector") {
		t.Errorf("the solution is visible:\n%s", &shell.Screen)
	}
	shell.enter("kuberow lesson submit --student Bob", "bob-scenario-kiosk.handin")
	shell.enter("k set selector service/kiosk app=kiosk; echo kept-$? >notes")
	shell.enter("kuberow lesson check", "The check passed", "Step 2 of 2")
	shell.enter("kuberow ripple", "kiosk")
	shell.enter(`kuberow sql "SELECT upper(name) FROM services" | grep KIO`, "KIOSK")
	u.want(u.open("./kiosk", "--reset").End(), "is open in another terminal")
	shell.leave()

	u.write("kiosk/node.md", "Reworded. <details><summary>Solution</summary>Use touch.</details>")
	shell = u.open("./kiosk")
	shell.prompt("Resuming", "Step 2 of 2", "Reworded.")
	shell.enter("cat notes", "kept-0")
	shell.enter("kuberow lesson solution", "Use touch.")
	shell.enter("ssh node01", "root@node01")
	shell.enter("touch visited; kuberow lesson check", "Solved.")
	shell.enter("exit")
	shell.leave()
	u.want(u.run("lesson", "submit", "./kiosk", "--student=Ada"), "Wrote ada-scenario-kiosk.handin")
	u.want(u.grade("kiosk", "ada"), "Ada: 1 of 1", "viewed the solution")
	u.want(u.grade("kiosk", "bob"), "Bob: 0 of 1")
}

func TestMovedScenarioResumesAndACopyStartsOver(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	shell := u.open("./kiosk")
	shell.prompt()
	shell.enter("echo kept-$? >notes")
	shell.leave()

	moved := filepath.Join(u.home, "moved")
	u.check(os.Rename(filepath.Join(u.home, "kiosk"), moved))
	shell = u.open("./moved")
	shell.prompt("Resuming")
	shell.enter("cat notes", "kept-0")
	shell.leave()

	u.check(os.CopyFS(filepath.Join(u.home, "copy"), os.DirFS(moved)))
	shell = u.open("./copy")
	shell.prompt()
	shell.enter("cat notes", "No such file")
	shell.leave()
}

func (u user) grade(scenario, student string) string {
	return u.run("lab", "grade", "--timeout=5m", scenario, student+"-scenario-"+scenario+".handin")
}

func TestHostIsOutOfReachAndBrokenCheckGivesNoGrade(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	file := filepath.Join(u.home, "written")
	u.writeScenario("demo", step{
		background: "mkdir -p " + u.home + "; echo on the node >" + file,
		foreground: "export COLOR=green; greet() { echo hello $COLOR; }; cd /tmp",
		verify:     "! helm list 2>/dev/null | grep -q old",
	})
	shell := u.open("./demo", "--trust")
	shell.prompt("the program helm (verify.sh)", "controlplane:/tmp#")
	shell.enter("greet; cat "+file, "hello green on the node")
	shell.enter(`kuberow sql "VACUUM INTO '`+file+`'"`, "is not allowed")
	shell.enter("kuberow snapshot save "+file, "in a scenario, the commands are")
	shell.enter("kuberow lesson new "+file, "kuberow lesson accepts")
	shell.enter("kuberow history --data-dir "+u.home, "does not belong")
	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the scenario reached the host: %v", err)
	}
	shell.enter("kuberow lesson check", "The check is broken", "verify.sh needs the program helm")
	shell.enter("kuberow lesson next", "these checks did not pass", "step 1 (broken)")
	shell.enter("kuberow lesson submit --student=Ada", "Wrote")
	u.want(u.grade("demo", "ada"), "its grade is unknown")
	shell.Type("kuberow lesson reset")
	shell.Until("Step 1 of 1")
	shell.prompt()
	shell.leave()
}

func TestAuthorTestsACourse(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	u.writeScenario("download", step{background: "kubectl apply -f https://charts.invalid/a.yaml"})
	u.writeScenario("gap", step{background: "no-such-tool; true", verify: "test ! -e junk"})
	u.writeScenario("gap2", step{background: "other-tool; true", verify: "false"})
	u.writeScenario("pod", step{verify: "! kubectl run p --rm -i --image=python --restart=Never -- python -V"})
	u.writeScenario("jsonpath", step{verify: "kubectl get nodes -o jsonpath='{.items[?(@.a && @.b)]}' 2>/dev/null"})
	u.writeScenario("typo", step{verify: "etcdctl save a.db 2>&1 | grep 'unknown command'"})
	u.writeScenario("syntax", step{verify: "if true; then"})
	u.writeScenario("storage", step{
		background: "no-such-tool; true",
		foreground: "export NAME=web",
		solution:   "kubectl run $NAME --image=nginx\nkubectl wait --for=condition=Ready pod/web",
		verify:     "kubectl get pod/web -o wide | grep controlplane && kubectl get storageclass local-path",
	})
	u.want(u.run("lesson", "."), "kiosk Open the kiosk", `kuberow lesson ".#download"`, "exit status 0")
	const solved = ": its check fails before the solution, and passes after it"
	u.want(u.run("lesson", "test", "."),
		"BROKEN back.sh needs a download from charts.invalid",
		"Open the kiosk ok step 1"+solved+" ok step 2"+solved,
		"BROKEN step 1: its result may be due to the setup: back.sh needs the program no-such-tool",
		"BROKEN step 1: its result may be due to the setup: back.sh needs the program other-tool",
		"note back.sh needs the program no-such-tool ok step 1"+solved,
		"BROKEN step 1: verify.sh needs the program python in a pod",
		"BROKEN step 1: verify.sh has a syntax error",
		"BROKEN step 1: verify.sh needs a correction: kubectl cannot parse its jsonpath",
		"step 1: its check passes",
		"exit status 1")
}

func TestUnsimulatedLogIsNoWrongAnswer(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	u.writeScenario("demo", step{
		foreground: `kubectl run app --image=python -- python -c 'print(6*7)'
			until kubectl get events | grep NotSimulated; do sleep 0.2; done`,
		verify: "kubectl logs app | grep -x 42",
	})
	u.write("demo/text.md", "Install Calico with `helm install`, or from `https://calico.invalid.io/a.yaml`.")
	shell := u.open("./demo")
	shell.prompt("the program helm", "a download from calico.invalid.io", "the add-on Calico")
	shell.enter("kuberow lesson check", "The check is broken", "it reads logs", "pod/app")
	shell.leave()
}

func TestCheckIsBrokenWhileAContainerWaits(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	u.writeScenario("demo", step{
		foreground: `kubectl create job migrate --image=example.com/shop:2
			until kubectl get pods | grep NotSimulated; do sleep 0.2; done`,
		verify: "kubectl get job migrate | grep Complete && test -e /tmp/answer",
	})
	shell := u.open("./demo")
	shell.prompt()
	const command = "kuberow image example.com/shop --task-exit-code=0"
	shell.enter("kuberow lesson check", "The check is broken", "pod/migrate", command)
	shell.enter(command, "image/example.com/shop described")
	shell.enter("kubectl wait job/migrate --for=condition=Complete --timeout=1m", "condition met")
	shell.enter("kuberow lesson check", "exited with status 1")
	shell.leave()
}

// The check passes on any error, and so on the simulator's.
func TestCheckThatMeetsAnUnknownDirectiveIsBroken(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	u.writeScenario("demo", step{
		foreground: `kubectl run web --image=nginx --port=80 --expose -- sh -c \
			'echo "server { expires 1h; }" >/etc/nginx/conf.d/default.conf; exec nginx -g "daemon off;"'
			kubectl wait pod/web --for=condition=Ready --timeout=1m`,
		verify: "! curl -fs $(kubectl get pod web -o jsonpath={.status.podIP}) 2>/dev/null",
	})
	shell := u.open("./demo")
	shell.prompt()
	shell.enter("kuberow lesson check", "The check is broken", "expires")
	shell.leave()
}

// BenchmarkPrompt compares the time to the first prompt of a scenario without setup and of an administration lesson.
func BenchmarkPrompt(b *testing.B) {
	var scenario, lesson time.Duration
	for b.Loop() {
		u := newUser(b)
		u.write("plain/index.json", `{"description": "<pre>kubectl get pods</pre>",
			"backend": {"imageid": "kubernetes-kubeadm-2nodes"}}`)
		start := time.Now()
		shell := u.open("./plain")
		shell.prompt()
		scenario += time.Since(start)
		shell.leave()

		start = time.Now()
		shell = u.open("30")
		shell.Until("Your guess: ")
		shell.Type("")
		shell.Until("lesson 30 $ ")
		lesson += time.Since(start)
		shell.Type("exit")
		shell.End()
	}
	b.ReportMetric(float64(scenario.Milliseconds())/float64(b.N), "scenario-ms")
	b.ReportMetric(float64(lesson.Milliseconds())/float64(b.N), "lesson-ms")
	b.ReportMetric(float64(scenario)/float64(lesson), "scenario/lesson")
}
