package newcomer

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

// quiz writes a lab, and returns a sitting that has not been opened.
func quiz(t *testing.T, settings, setup string) *sitting {
	t.Parallel()
	u := newUser(t)
	e2e.Must(t, os.Mkdir(u.path("quiz"), 0o700))
	for name, text := range map[string]string{"task.md": "# Quiz\n", "lab.yaml": settings, "setup.txt": setup} {
		e2e.Must(t, os.WriteFile(u.path("quiz/"+name), []byte(text), 0o600))
	}
	return &sitting{user: u, exercise: exercise{arguments: "lab start ./quiz --student ada", prompt: "quiz $ "}}
}

func TestCtrlCStopsTheSetupOfALab(t *testing.T) {
	s := quiz(t, "", "kubectl wait --for=create configmap/never --timeout=1h")
	terminal, _ := s.start("./kuberow " + s.arguments)
	terminal.Until("Setting up")
	terminal.Type("\x03")
	terminal.Until("interrupted; run the same command")
}

func TestResumingKeepsAPartition(t *testing.T) {
	s := quiz(t, "members: 3", "kubectl get nodes")
	s.open("")
	s.enter("kuberow raft partition 3")
	s.interrupt("exit", false)
	s.enter("kuberow sql -o csv 'SELECT member FROM raft_lab WHERE side AND obeyed' | grep -x 3")
}

func TestResumingKeepsTheContext(t *testing.T) {
	s := quiz(t, "", "kubectl get nodes")
	s.open("")
	s.enter("kubectl config set-context own --cluster=kuberow --user=admin && kubectl config use-context own")
	s.interrupt("exit", false)
	s.enter("kubectl config current-context | grep -x own && kubectl get nodes")
}

// zip -r stores a copy of the binary for each link to it.
func TestALabsFolderHasNoLinks(t *testing.T) {
	s := quiz(t, "", "kubectl get nodes")
	old := s.path("quiz-ada/.kuberow/bin") // where earlier releases put them
	e2e.Must(t, os.MkdirAll(old, 0o700))
	e2e.Must(t, os.Symlink(s.path("kuberow"), filepath.Join(old, "kubectl")))
	e2e.Must(t, os.Symlink(s.path("moved"), filepath.Join(old, "sqlite3")))
	s.open("")
	e2e.Must(t, filepath.WalkDir(s.path("quiz-ada"), func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type()&fs.ModeSymlink != 0 {
			t.Errorf("%s is a link", path)
		}
		return err
	}))
}

func TestALabReportsAStoppedServerAtOnce(t *testing.T) {
	s := quiz(t, "", "kubectl get nodes")
	s.open("")
	s.enter("kuberow snapshot save .kuberow/cluster.db.rescued && kubectl create configmap newer")
	s.enter("kuberow check | grep rescued")
	e2e.Must(t, os.Remove(s.path("quiz-ada/.kuberow/cluster.lock")))
	s.terminal.Until("The cluster has stopped")
	s.terminal.Type("exit")
	s.terminal.End()
	terminal, _ := s.start("./kuberow " + s.arguments)
	terminal.Until("cluster.db.rescued")
}

func TestALabsCommandsStayOnItsCluster(t *testing.T) {
	s := quiz(t, "", "kubectl plugged")
	const plugin = "#!/bin/sh\nkubectl --kubeconfig ~/.kube/config create configmap from-plugin\n"
	e2e.Must(t, os.Mkdir(s.path("bin"), 0o700))
	e2e.Must(t, os.WriteFile(s.path("bin/kubectl-plugged"), []byte(plugin), 0o700))
	e2e.Must(t, os.WriteFile(s.path(".bashrc"), []byte("export HELM_KUBEAPISERVER=decoy KUBE_CONFIG_PATH=decoy"), 0o600))
	s.open("")
	s.enter("kubectl get configmap from-plugin")
	if env := s.enter("env; echo end"); strings.Contains(env, "decoy") || !strings.Contains(env, "HOME="+s.home+"\n") {
		t.Errorf("the shell has:\n%s", env)
	}
}

func TestALessonWarnsIfItCannotBeSaved(t *testing.T) {
	t.Parallel()
	terminal, _ := newUser(t).start("XDG_CONFIG_HOME=/dev/null ./kuberow lesson 1")
	terminal.Until("your work will be lost")
	terminal.Until("Your guess: ")
}

func TestResumingNamesAnInterruptedScript(t *testing.T) {
	s := quiz(t, "podSimulation: full", "kubectl run once --image=busybox --restart=Never -- sh -c 'ls; sleep 3600'")
	s.open("")
	s.interrupt("exit", false)
	if shown := s.terminal.Screen.String(); !strings.Contains(shown, "from the beginning: default/once") {
		t.Errorf("got:\n%s", shown)
	}
}

func TestARenamedAttemptIsMentioned(t *testing.T) {
	s := quiz(t, "", "kubectl get nodes")
	s.run("./kuberow "+s.arguments+" </dev/null", "Setting up")
	e2e.Must(t, os.Rename(s.path("quiz-ada"), s.path("quiz-ada (1)")))
	s.run("./kuberow "+s.arguments+" </dev/null", "stays in quiz-ada (1)")
}

func TestCommandsWarnBesideRescuedWrites(t *testing.T) {
	s := quiz(t, "", "kubectl get nodes")
	s.open("")
	s.enter("kuberow snapshot save old.db && kubectl create configmap newer")
	s.enter("mkdir copy && mv old.db copy/cluster.db && kuberow snapshot save copy/cluster.db.rescued")
	for _, command := range []string{"check", "lab submit", "history", "sql 'SELECT 1'", "snapshot save new.db"} {
		s.enter("KUBEROW_DATA_DIR=copy kuberow " + command + " 2>&1 | grep 'rescued that cluster.db lacks'")
	}
}

// The student had created a ConfigMap. The archive leaves out pki/.
func TestReleasedDrillResumes(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	archive, err := filepath.Abs("../testdata/768a19b/drill.tar.gz")
	e2e.Must(t, err)
	u.run("tar -xvzf '"+archive+"'", "drill.json")
	terminal, _ := u.start("./kuberow drill")
	terminal.Until("[y/N] ")
	terminal.Type("")
	terminal.Until("drill 7 $ ")
	terminal.Type("kubectl get configmap notes -o name; kuberow drill solution")
	terminal.Until("configmap/notes")
	terminal.Until("requested 500 CPUs")
}
