package clusterenv

import (
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
)

var scriptCount = flag.Int("scripts", 20, "number of generated scripts to compare")

// generateScript returns commands that use entries in and outside the home directory. Many of them fail.
func generateScript(seed int) string {
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	var lines []string
	for range 2 + random.IntN(6) {
		lines = append(lines, strings.NewReplacer(
			"DIR", pick("~/charts", "~/charts", "~/.local", "~/charts/sub", "~/copy", "copy"),
			"COPY", pick("copy", "~/copy", "~/.local/copy"),
			"FILE", pick("~/notes", "~/.rc", "~/charts/values", "~/saved", "saved", "copy/values", "~/copy/values"),
			"SAVED", pick("saved", "~/saved", "~/notes", "~/charts/saved"),
			"ENTRY", pick("charts", ".local", "notes"),
		).Replace(pick(
			"cp -r DIR COPY", "cp -a DIR COPY", "cp -r DIR/. COPY", "mv DIR COPY", "rm -rf DIR", "rm -rf COPY/",
			"rm -rf DIR/*", "mkdir -p DIR", "cp FILE SAVED", "cp -a FILE SAVED", "mv FILE SAVED", "rm FILE",
			"sed -i s/mine/edited/ FILE", "echo new >FILE", "echo more >>FILE", "cat FILE",
			"find DIR -type f | sort", "find DIR/ -name values -delete",
			"tar -C ~ -cf backup.tar ENTRY", "tar -xf backup.tar", "tar -C ~ -xf backup.tar", "tar -C ~ -xf tool.tar",
		)))
	}
	return strings.Join(lines, "\n")
}

const furnishHome = `
	mkdir -p home/.kube home/charts/sub home/.local/share work/.local/bin; cd work
	echo tool >.local/bin/tool; tar -cf tool.tar .local; rm -r .local; cd ../home
	for file in .kube/config charts/values charts/sub/values .local/share/data notes .rc; do
		n=$((n + 1)); echo mine$n >$file
	done`

// These stand for the default, with and without [Commands.KeepHome].
const (
	keptHome    = "kept"
	defaultHome = "default"
)

// runInHome returns a script's output and the files that it leaves. Without a mode, it does not use this package.
func runInHome(t *testing.T, mode, setup, script string) (output, files string) {
	t.Helper()
	root := t.TempDir()
	user := []string{"PATH=" + os.Getenv("PATH"), "HOME=" + root + "/home", "MINE=" + root + "/home"}
	if mode == modePrivate {
		user = with(user, ModeVariable, mode)
	}
	shell(t, user, "cd "+root+"; echo private >kubeconfig"+furnishHome+"\n"+setup)
	cmd := exec.Command("sh", "-c", script)
	cmd.Dir = root + "/work"
	cmd.Env = user
	var home *Home
	if mode != "" {
		var err error
		if home, err = OpenHome(user, Commands{KeepHome: mode != defaultHome}, io.Discard); err == nil {
			cmd.Env, err = Build(user, Cluster{Kubeconfig: root + "/kubeconfig"}, home)
		}
		if err != nil {
			t.Fatal(err)
		}
		home.Wrap(cmd)
	}
	out, err := cmd.CombinedOutput()
	home.Close()
	files = shell(t, user, "cd "+root+`
		{ find . -printf '%p %y %m %l\n'; grep -r --exclude='*.tar' .; grep -ao 'mine.' work/*.tar; } | sort`)
	return strings.ReplaceAll(fmt.Sprint(string(out), err), root, ""), files
}

func needNamespaces(t *testing.T) {
	t.Helper()
	if err := exec.Command("unshare", "--map-root-user", "--mount", "true").Run(); err != nil {
		t.Skip("user namespaces are not available: ", err)
	}
}

func TestMountChangesNoResult(t *testing.T) {
	needNamespaces(t)
	for seed := range *scriptCount {
		script := generateScript(seed)
		wantOutput, wantFiles := runInHome(t, "", "", script)
		if output, files := runInHome(t, keptHome, "", script); output != wantOutput || files != wantFiles {
			t.Errorf("%s\ngave\n%s\n%swant\n%s\n%s", script, output, files, wantOutput, wantFiles)
		}
	}
}

func TestMountHidesEveryFormOfKube(t *testing.T) {
	needNamespaces(t)
	// MINE stands for the password database.
	const script = `cat $MINE/.kube/config; rm -rf $MINE/.kube 2>/dev/null; echo other >$MINE/.kube/config; kill $$`
	for _, setup := range []string{
		"", "rm .kube/config", "mv .kube dotfiles; ln -s dotfiles .kube", "rm -r .kube; ln -s missing .kube",
	} {
		_, want := runInHome(t, "", setup, "")
		for _, mode := range []string{keptHome, defaultHome} {
			output, files := runInHome(t, mode, setup, script)
			if output != "private\nsignal: terminated" || keptLine.ReplaceAllString(files, "") != want {
				t.Errorf("%s home: after %q, got\n%s\n%swant\n%s", mode, setup, output, files, want)
			}
		}
		const removes = `ls -A ~; rm -r ~/.kube; cat $MINE/.kube/config 2>/dev/null`
		if output, _ := runInHome(t, defaultHome, setup, removes); output != ".kube\nexit status 1" {
			t.Errorf("after %q, a private home gave\n%s", setup, output)
		}
	}
	_, files := runInHome(t, keptHome, "rm -r .kube", "mv ~/notes ~/.kube")
	if !regexp.MustCompile(`kept-\w+/.kube/notes:mine`).MatchString(files) {
		t.Errorf("a file that moved to ~/.kube was not kept:\n%s", files)
	}
}

// Only a user other than root gets a user namespace.
func TestAsAnotherUser(t *testing.T) {
	needNamespaces(t)
	if os.Geteuid() != 0 {
		t.Skip("the other tests already run without root")
	}
	dir := t.TempDir()
	self, _ := os.Executable()
	shell(t, os.Environ(), fmt.Sprintf("cd '%s'; cp '%s' test; chmod 777 . .. test", dir, self))
	cmd := exec.Command(filepath.Join(dir, "test"), "-test.run=TestMount", "-test.v", fmt.Sprint("-scripts=", *scriptCount))
	cmd.Dir = dir
	cmd.Env = []string{"PATH=/usr/bin:/bin", "TMPDIR=" + dir}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 4321, Gid: 4321}}
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if strings.Contains(string(out), "SKIP") {
		t.Skip("only root can use namespaces here")
	}
}
