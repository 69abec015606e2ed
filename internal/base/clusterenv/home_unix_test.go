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
	env := []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir(), ModeVariable + "=links"}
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

// The reference is the same script in an ordinary home directory.
func TestScriptsKeepWhatTheyWrite(t *testing.T) {
	const contents = `cd; find -L . -name '.kuberow-*' -prune -o -type f -exec grep -H . {} + | sort`
	for _, script := range []string{
		`echo new >~/new; mkdir -p ~/.config/helm; echo repo >~/.config/helm/repositories`,
		`echo more >>~/file; echo new >~/dir/new; rm ~/dir/file`,
		`echo new >~/draft; mv ~/draft ~/file`,
		`echo more >>~/file; sed s/old/new/ ~/file >~/draft; mv ~/draft ~/file`,
		`mv ~/file ~/file.old; echo new >~/file`,
		`mkdir dir; echo new >dir/new; tar -cf a.tar dir; tar -C ~ -xf a.tar`,
		`mkdir ~/tool; echo new >~/tool/run; ln -s ~/tool/run ~/dir/run; ln -s ~/file ~/alias`,
	} {
		want := shell(t, newUser(t), script+"\n"+contents)
		for _, killed := range []bool{false, true} {
			user := newUser(t)
			home, env := enter(t, user)
			shell(t, env, script)
			if killed {
				_ = home.links.lock.Close() // as the kernel does
				home, _ = enter(t, user)
			}
			home.Close()
			if got := shell(t, user, contents); got != want {
				t.Errorf("%s (killed: %t) left\n%swant\n%s", script, killed, got, want)
			}
		}
	}
}

func TestUsersKubeconfigNeverChanges(t *testing.T) {
	for _, script := range []string{
		`cp $KUBECONFIG ~/.kube/config; echo other >~/.kube/other`,
		`rm -r ~/.kube`,
		`rm -r ~/.kube; ln -s ~/../../.kube ~/.kube`,
		`ln -sf ~/../../.kube/config ~/.kube/config`,
	} {
		user := newUser(t)
		home, env := enter(t, user)
		expect(t, env, "cat ~/.kube/config; "+script, "private")
		_, _ = Build(user, Cluster{Kubeconfig: lookup(env, "KUBECONFIG")}, home) // it may refuse
		home.Close()
		expect(t, user, "cat ~/.kube/*", "mine")
	}
}

func TestConflictsLoseNothing(t *testing.T) {
	user := newUser(t)
	first, one := enter(t, user)
	second, two := enter(t, user)
	shell(t, one, `mkdir ~/.cache; echo 1 >~/.cache/1; rm ~/file; echo script >~/file; touch -t 200101010000 ~/file`)
	shell(t, two, `mkdir ~/.cache; echo 2 >~/.cache/2; rm -r ~/dir`)
	shell(t, user, `echo edited >~/file`)
	first.Close()
	second.Close()
	expect(t, user, "cd; cat .cache/* file dir/file .kuberow-homes/kept-*/file", "1 2 edited inner script")
}

func TestReusedHomeForgetsDeletedEntries(t *testing.T) {
	user := newUser(t)
	for range 2 {
		home, env := enter(t, user)
		shell(t, env, "mkdir ~/out")
		home.Close()
		shell(t, user, "rmdir ~/out")
	}
}

func TestUnusableDirectories(t *testing.T) {
	user := newUser(t)
	shell(t, user, "touch ~/.kuberow-homes")
	for _, user := range [][]string{user, with(user, "HOME", os.DevNull)} {
		home, env := enter(t, user)
		expect(t, env, "cat ~/.kube/config; echo new >~/new", "private")
		home.Close()
	}
	expect(t, user, "cat ~/new ~/dir/file", "new inner")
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

func TestHomeUnderAnotherPath(t *testing.T) {
	for _, killed := range []bool{false, true} {
		user := newUser(t)
		alias := filepath.Join(t.TempDir(), "alias")
		shell(t, user, "ln -s ~ "+alias)
		home, _ := enter(t, user)
		if !killed {
			home.Close()
		}
		_ = home.links.lock.Close()
		home, _ = enter(t, with(user, "HOME", alias))
		home.Close()
		expect(t, user, "cat ~/file ~/dir/file; find ~ -name 'kept-*'", "old inner")
	}
}

func TestUsersDirectoriesStayInPlace(t *testing.T) {
	for _, script := range []string{
		`cp -R ~/dir copy; rm -rf copy/`,
		`cp -R ~ copy; rm -rf copy/dir/`,
		`mkdir ~/new; cp -R ~/dir ~/new; rm -rf ~/new/dir/`,
		`mv ~/dir ~/old`,
		`rm -r ~/dir; mkdir ~/dir`,
		`rm -r ~/dir; echo file >~/dir`,
	} {
		user := newUser(t)
		home, env := enter(t, user)
		shell(t, env, script)
		home.Close()
		expect(t, user, "cat ~/dir/file", "inner")
		expect(t, env, "cat ~/dir/file", "inner") // as a tool that has stored the path
	}
}

func TestDirectoryOfAnEarlierRelease(t *testing.T) {
	for _, lock := range []string{"", "$HOME"} { // the second after kill -9
		user := newUser(t)
		shell(t, user, `mkdir -p ~/.kuberow-homes/000; cd ~/.kuberow-homes/000
			ln -s ~/file ~/gone /elsewhere/dir .; echo new >new; printf "`+lock+`" >../000.lock`)
		home, _ := enter(t, user)
		home.Close()
		expect(t, user, "cd; ls; cat file dir/file new .kuberow-homes/000/new; find . -name 'kept-*'",
			"dir file new old inner new new")
	}
}
