package clusterenv

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Each program saves, edits and restores a copy of a directory in the way that is usual in its language.
var copyingPrograms = map[string]struct{ program, file, text string }{
	"node": {"node", "copy.js", `const fs = require('fs'), home = require('os').homedir()
		fs.cpSync(home + '/charts', 'copy', {recursive: true})
		fs.writeFileSync('copy/values', 'edited'); fs.rmSync('copy/sub', {recursive: true})`},
	"python": {"python3", "restore.py", `import pathlib, shutil
charts = pathlib.Path.home() / 'charts'
shutil.copytree(charts, 'saved')
try: (charts / 'values').write_text('edited')
finally: shutil.rmtree(charts); shutil.copytree('saved', charts)`},
	"shell": {"sh", "restore.sh", `for entry in charts .local; do cp -a ~/$entry saved; rm -r ~/$entry/*
		cp -a saved/. ~/$entry; rm -r saved; done`},
}

// homeFiles returns the lines of runInHome's listing that are about the user's home directory.
func homeFiles(files string) string {
	return strings.Join(regexp.MustCompile(`(?m)^(\./)?home\b.*`).FindAllString(files, -1), "\n")
}

var (
	keptLine      = regexp.MustCompile(`(?m)\n.*\.kuberow-homes.*`)
	temporaryHome = regexp.MustCompile(`kuberow-home-\d+`)
)

func TestPrivateHomeChangesNoFileOfTheUser(t *testing.T) {
	_, untouched := runInHome(t, "", "", "")
	check := func(t *testing.T, setup, script string) {
		t.Helper()
		var outputs []string
		for _, mode := range []string{defaultHome, modePrivate} {
			output, files := runInHome(t, mode, setup, script)
			outputs = append(outputs, temporaryHome.ReplaceAllString(output, "~"))
			if got := keptLine.ReplaceAllString(homeFiles(files), ""); got != homeFiles(untouched) {
				t.Errorf("%s\nleft\n%s\nwant\n%s", script, got, homeFiles(untouched))
			}
		}
		if outputs[0] != outputs[1] {
			t.Errorf("%s\nprinted\n%s\nand without the mount\n%s", script, outputs[0], outputs[1])
		}
	}
	for seed := range *scriptCount {
		check(t, "", generateScript(seed))
	}
	for name, c := range copyingPrograms {
		t.Run(name, func(t *testing.T) {
			if _, err := exec.LookPath(c.program); err != nil {
				t.Skip(err)
			}
			setup := "cat >../work/" + c.file + " <<'END'\n" + c.text + "\nEND"
			_, direct := runInHome(t, "", setup, c.program+" "+c.file)
			if homeFiles(direct) != homeFiles(untouched) {
				t.Fatalf("the program must be harmless on its own:\n%s", direct)
			}
			check(t, setup, c.program+" "+c.file)
		})
	}
}

func TestPrivateHomeKeepsWhatMayBeTheUsers(t *testing.T) {
	for name, c := range map[string]struct{ script, kept string }{
		"moved":                {"mv $MINE/file ~/", "file:old"},
		"moved and edited":     {"mv $MINE/file ~/; echo more >>~/file", "file:more file:old"},
		"moved to a setting":   {"mkdir ~/.aws; mv $MINE/file ~/.aws/credentials", ".aws/credentials:old"},
		"edited and hidden":    {"echo more >>$MINE/file; mv $MINE/file ~/.file", ".file:more .file:old"},
		"moved to a cache":     {"mkdir ~/.kube/cache; mv $MINE/file ~/.kube/cache", ".kube/cache/file:old"},
		"a tool's setting":     {"mkdir -p ~/.config/helm; echo new >~/.config/helm/repositories.yaml", ""},
		"moved to ~/.kube":     {"mv $MINE/file ~/.kube/other", ".kube/other:old"},
		"moved to the config":  {"mv $MINE/file ~/.kube/config", ".kube/config-01d09d19:old"},
		"written":              {"mkdir ~/out; echo new >~/out/report", "out/report:new"},
		"written by a tool":    {"mkdir -p ~/.cache/a ~/empty; echo new >~/.cache/a/b; chmod a-w ~/.cache/a", ""},
		"a link to the user's": {"ln -s $MINE/dir ~/.link; ln -s $MINE ~/.kube/cache", ""},
	} {
		t.Run(name, func(t *testing.T) {
			user := newUser(t)
			user = append(user, "MINE="+lookup(user, "HOME"))
			for range 2 { // the second run must not leave a second directory
				shell(t, user, "echo old >~/file; touch -t 200001010000 ~/file")
				home, env := enter(t, user)
				shell(t, env, c.script)
				home.Close()
				if _, err := os.Stat(home.dir); err == nil {
					t.Errorf("%s is left", home.dir)
				}
			}
			expect(t, user, `cat ~/dir/file; for dir in ~/.kuberow-homes/kept-*; do
				if [ -d $dir ]; then cd $dir; grep -r . | sort; fi; done`, strings.TrimSpace("inner "+c.kept))
		})
	}
}

func TestWhoKeepsTheRealHome(t *testing.T) {
	needNamespaces(t)
	for name, c := range map[string]struct {
		mode, line string
		keep       bool
		want       string
	}{
		"a test":                  {"", "", false, "none"},
		"a query":                 {"", "", true, "inner"},
		"a query without a mount": {modePrivate, "", true, "none"},
		"one that removes .kube":  {"", "rm -r ~/.kube", true, "none"},
		"a test that asks for it": {modeReal, "", false, "inner"},
	} {
		t.Run(name, func(t *testing.T) {
			user := with(newUser(t), ModeVariable, c.mode)
			home, err := OpenHome(user, Commands{Lines: []string{c.line}, KeepHome: c.keep}, t.Output())
			if err != nil {
				t.Fatal(err)
			}
			defer home.Close()
			env, err := Build(user, Cluster{Kubeconfig: filepath.Join(lookup(user, "HOME"), "file")}, home)
			if err != nil {
				t.Fatal(err)
			}
			expect(t, env, "cat ~/dir/file 2>/dev/null || echo none", c.want)
			advice := home.Advice("", "cat ~/dir/file")
			if strings.Contains(advice, "in place of ~") != (c.want == "none") {
				t.Errorf("the advice is %q", advice)
			}
		})
	}
}

func TestProjectCannotBeNamedThroughAPrivateHome(t *testing.T) {
	user := newUser(t)
	shell(t, user, "cd; mkdir -p app/.git app/chart app/tests plain/chart .kube/cache")
	for name, c := range map[string]struct {
		dir, line string
		rejected  bool
	}{
		"in the directory":     {"plain", "cp -a ~/plain/chart saved; rm -r chart", true},
		"in the repository":    {"app/tests", `cp -a "$HOME"/app/chart saved; rm -r ../chart`, true},
		"in the home":          {"", "cp ~/file saved; rm file", true},
		"a relative path":      {"app/tests", "cp -a ../chart saved", false},
		"another directory":    {"app", "cp -a ~/dir saved", false},
		"a new file":           {"", "echo >~/new", false},
		"the cluster's config": {"", "cat ~/.kube/config", false},
	} {
		t.Run(name, func(t *testing.T) {
			commands := Commands{Dir: filepath.Join(lookup(user, "HOME"), c.dir), Lines: []string{c.line}}
			home, err := OpenHome(user, commands, t.Output())
			home.Close()
			if (err != nil) != c.rejected {
				t.Errorf("%s: got %v", c.line, err)
			}
		})
	}
}
