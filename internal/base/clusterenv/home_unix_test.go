//go:build !windows

package clusterenv

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func shell(t *testing.T, env []string, script string) string {
	t.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Env = env
	cmd.Dir = t.TempDir()
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

func expect(t *testing.T, env []string, script, want string) {
	t.Helper()
	if got := strings.Join(strings.Fields(shell(t, env, script)), " "); got != want {
		t.Errorf("%s printed %q, want %q", script, got, want)
	}
}

// newUser returns the environment of a user who has a kubeconfig and some old files.
func newUser(t *testing.T) []string {
	t.Helper()
	env := []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir(), ModeVariable + "=" + modePrivate}
	shell(t, env, `cd; mkdir .kube dir; echo mine >.kube/config; echo old >file; echo inner >dir/file
		touch -t 200001010000 file dir`)
	return env
}

func enter(t *testing.T, user []string) (*Home, []string) {
	t.Helper()
	cluster := Cluster{Kubeconfig: filepath.Join(t.TempDir(), "kubeconfig")}
	if err := os.WriteFile(cluster.Kubeconfig, []byte("private\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	home, err := OpenHome(user, Commands{}, t.Output())
	if err != nil {
		t.Fatal(err)
	}
	env, err := Build(user, cluster, home)
	if err != nil {
		t.Fatal(err)
	}
	return home, env
}

func TestUsersKubeconfigNeverChanges(t *testing.T) {
	for _, script := range []string{
		`cp $KUBECONFIG ~/.kube/config; echo other >~/.kube/other`,
		`rm -r ~/.kube`,
		`rm -r ~/.kube; ln -s $MINE/.kube ~/.kube`,
		`ln -sf $MINE/.kube/config ~/.kube/config`,
	} {
		user := newUser(t)
		home, env := enter(t, user)
		expect(t, with(env, "MINE", lookup(user, "HOME")), "cat ~/.kube/config; "+script, "private")
		_, _ = Build(user, Cluster{Kubeconfig: lookup(env, "KUBECONFIG")}, home) // it may refuse
		home.Close()
		expect(t, user, "cat ~/.kube/*", "mine")
	}
}

func TestUnusableDirectories(t *testing.T) {
	user := newUser(t)
	shell(t, user, "touch ~/.kuberow-homes")
	for _, user := range [][]string{user, with(user, "HOME", os.DevNull)} {
		t.Setenv("TMPDIR", t.TempDir())
		home, env := enter(t, with(user, ModeVariable, ""))
		expect(t, env, "cat ~/.kube/config; echo new >~/new", "private")
		home.Close()
		expect(t, env, "cat ~/new", "new") // it has nowhere else to go
	}
}

func TestBypassProxyKeepsOtherHosts(t *testing.T) {
	for given, want := range map[string]string{
		"no_proxy=a":               "a",
		"http_proxy=p":             "127.0.0.1,localhost 127.0.0.1,localhost",
		"HTTPS_PROXY=p NO_PROXY=a": "a,127.0.0.1,localhost a,127.0.0.1,localhost",
		"all_proxy=p no_proxy=*":   "* *",
	} {
		expect(t, BypassProxy(strings.Fields(given)), `echo "$no_proxy $NO_PROXY"`, want)
	}
}

func TestDirectoryOfAnEarlierRelease(t *testing.T) {
	for lock, warns := range map[string]bool{"": false, "in use": true} { // the second after kill -9
		user := newUser(t)
		shell(t, user, `mkdir -p ~/.kuberow-homes/000; cd ~/.kuberow-homes/000
			ln -s ~/file .; echo new >new; printf "`+lock+`" >../000.lock`)
		var warnings strings.Builder
		home, err := OpenHome(user, Commands{}, &warnings)
		if err != nil {
			t.Fatal(err)
		}
		home.Close()
		if strings.Contains(warnings.String(), ".kuberow-homes/000;") != warns {
			t.Errorf("with the lock %q, the warnings are %q", lock, &warnings)
		}
		expect(t, user, "cd; ls; cat .kuberow-homes/000/*", "dir file old new")
	}
}
