package clusterenv

import (
	"strings"
	"sync"
	"testing"
)

// runTest runs a script as one run of the user's test, and returns the warnings. MINE is the real home directory.
func runTest(t *testing.T, user []string, script string) string {
	t.Helper()
	mine := lookup(user, "HOME")
	var warnings strings.Builder
	home, err := OpenHome(user, Commands{Test: "the test", Lines: []string{script}}, &warnings)
	if err != nil {
		t.Fatal(err)
	}
	env, err := Build(user, Cluster{Kubeconfig: mine + "/dir/file"}, home)
	if err != nil {
		t.Fatal(err)
	}
	shell(t, with(env, "MINE", mine), script)
	home.Close()
	return warnings.String()
}

const countKept = `ls -d ~/.kuberow-homes/kept-* | wc -l; find ~/.kuberow-homes/kept-* -type f ! -empty | wc -l`

func TestVaryingLeftoversDoNotPileUp(t *testing.T) {
	user := newUser(t)
	const script = `echo same >~/same; od -N8 /dev/urandom | tee ~/varies >$(mktemp ~/random.XXXXXXXX)`
	runTest(t, user, script)
	var runs sync.WaitGroup
	for range 5 {
		runs.Go(func() { runTest(t, user, script) })
	}
	runs.Wait()
	expect(t, user, countKept, "1 5") // three of the first run, and two of the latest
}

func TestLaterRunsDeleteNothingOfTheUser(t *testing.T) {
	const varies = `od -N8 /dev/urandom >~/varies; `
	for name, steps := range map[string][]string{
		"moved":                {"", "mv $MINE/file ~/"},
		"moved over a new one": {"echo new >~/file", "mv $MINE/file ~/"},
		"moved and edited":     {"", "mv $MINE/file ~/; echo more >>~/file"},
		"put into the folder":  {"", "mv $MINE/file $MINE/.kuberow-homes/kept-*/"},
		"put into the latest":  {"", "", "mv $MINE/file $MINE/.kuberow-homes/kept-*/latest-*/"},
		"edited in the latest": {"", "", "cat $MINE/file | tee -a $MINE/.kuberow-homes/kept-*/latest-*/varies"},
	} {
		t.Run(name, func(t *testing.T) {
			user := newUser(t)
			for _, step := range append(steps, "echo new >~/file", "echo new >~/file", "") {
				runTest(t, user, varies+step)
			}
			expect(t, user, "grep -rhx old ~/.kuberow-homes; ls -d ~/.kuberow-homes/kept-* | wc -l", "old 1")
		})
	}
}

func TestEditedFileIsKeptWhereverItMoves(t *testing.T) {
	user := newUser(t)
	mine := lookup(user, "HOME")
	if _, known := birthTime(mine, nil); !known {
		t.Skip("the file system does not record when a file was created")
	}
	for _, dir := range []string{"~/.config/helm", "~/.cache", "~", "~", "~"} {
		// The last loop waits for the file system's clock to advance.
		shell(t, user, `cd; mktemp -u data.XXXXXXXX | tee -a all >file; until touch now; [ now -nt file ]; do :; done`)
		runTest(t, user, "mkdir -p "+dir+"; echo edit >>$MINE/file; mv $MINE/file "+dir)
	}
	expect(t, user, "grep -rhf ~/all ~/.kuberow-homes | wc -l", "5")
}

func TestAdviceNeedsAPathInTheHome(t *testing.T) {
	user := newUser(t)
	shell(t, user, "touch ~/.gitconfig")
	home, _ := enter(t, user)
	defer home.Close()
	for _, c := range []struct{ line, output, want string }{
		{"kubectl get pods --as nobody", "Error from server (Forbidden)", ""},
		{"cat ~/dir/file", "", "~/dir/file"},
		{"sops -d a.yaml", "failed to open `" + home.dir + "/file`.", "~/file"},
		{"cat $MINE/file", lookup(user, "HOME") + "/file: bad syntax", ""},
		{"cat ~/missing ~/.gitconfig ~/.kube/config", home.dir + "/missing: no such file", ""},
	} {
		advice := home.Advice(c.output, c.line)
		if (advice == "") != (c.want == "") || !strings.Contains(advice, c.want) {
			t.Errorf("%s: got %q, want a note about %q", c.line, advice, c.want)
		}
	}
}
