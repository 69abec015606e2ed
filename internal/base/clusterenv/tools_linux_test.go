package clusterenv

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// realTools returns a PATH with Helm and kubectl.
func realTools(t *testing.T) string {
	t.Helper()
	bin := t.TempDir()
	for name, variable := range map[string]string{"helm": "HELM", "kubectl": "KUBECTL"} {
		if os.Getenv(variable) == "" {
			t.Skipf("%s is not set; make test-long sets it", variable)
		}
		if err := os.Symlink(os.Getenv(variable), filepath.Join(bin, name)); err != nil {
			t.Fatal(err)
		}
	}
	return bin + ":/usr/bin:/bin"
}

// A toolUser has set up Helm and Git, and has a project with a plugin's working copy.
type toolUser struct {
	t    *testing.T
	root string
	env  []string
}

// newToolUser expands $HOME in the variables.
func newToolUser(t *testing.T, path string, variables ...string) toolUser {
	t.Helper()
	u := toolUser{t: t, root: t.TempDir()}
	u.env = []string{"PATH=" + path, "HOME=" + u.root + "/home", "TMPDIR=" + u.root}
	for _, variable := range variables {
		u.env = append(u.env, strings.ReplaceAll(variable, "$HOME", u.root+"/home"))
	}
	shell(t, u.env, `mkdir -p ~/project; echo private >$TMPDIR/kubeconfig
		plugin() { mkdir -p "$1"; printf 'name: hello\nversion: 1.0.0\ncommand: $HELM_PLUGIN_DIR/run\n' >"$1/plugin.yaml"
			printf '#!/bin/sh\necho %s\n' $2 >"$1/run"; chmod +x "$1/run"; }
		eval "$(helm env)"
		plugin $HELM_PLUGINS/hello installed; plugin ~/project/plugin working-copy
		mkdir -p $(dirname $HELM_REPOSITORY_CONFIG) ${XDG_CONFIG_HOME:-~/.config}/git
		echo 'repositories: [{name: team, url: "http://127.0.0.1:1", password: only-copy}]' >$HELM_REPOSITORY_CONFIG
		touch ${XDG_CONFIG_HOME:-~/.config}/git/config; git config --global user.name mine`)
	return u
}

// files returns a line for each file in the home directory, apart from the project and from what kuberow keeps.
func (u toolUser) files() []string {
	return strings.Split(shell(u.t, u.env, `cd; find . \( -name project -o -name .kuberow-homes \) -prune -o \
		-type f -exec cksum {} + -o -type l -print | sort`), "\n")
}

// run runs a script in the project, either directly or in a private home.
func (u toolUser) run(script string, private bool) string {
	u.t.Helper()
	cmd := exec.CommandContext(u.t.Context(), "sh", "-c", script)
	cmd.Dir = u.root + "/home/project"
	cmd.Env = u.env
	if private {
		user := with(u.env, ModeVariable, modePrivate)
		home, err := OpenHome(user, Commands{Dir: cmd.Dir}, u.t.Output())
		if err != nil {
			u.t.Fatal(err)
		}
		defer home.Close()
		if cmd.Env, err = Build(user, Cluster{Kubeconfig: u.root + "/kubeconfig"}, home); err != nil {
			u.t.Fatal(err)
		}
	}
	out, _ := cmd.Output() // many generated commands fail
	return strings.Join(strings.Fields(string(out)), " ")
}

var userVariables = [][]string{
	nil,
	{"XDG_CONFIG_HOME=$HOME/.config", "XDG_DATA_HOME=$HOME/.local/share", "XDG_CACHE_HOME=$HOME/.cache"},
	{"XDG_CONFIG_HOME=$HOME/etc", "XDG_DATA_HOME=$HOME/var/data", "XDG_CACHE_HOME=$HOME/var/cache"},
	{"HELM_CONFIG_HOME=$HOME/.config/helm", "HELM_PLUGINS=$HOME/plugins", "GIT_CONFIG_GLOBAL=$HOME/etc-git"},
}

// generateToolScript returns commands that save, edit, restore and delete the files of Helm and Git.
func generateToolScript(random *rand.Rand, ownHome bool) string {
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	var lines []string
	if ownHome {
		lines = append(lines, pick("HOME=$(mktemp -d)", "export HOME=$PWD/own; mkdir $HOME"))
	}
	for range 1 + random.IntN(2) {
		var path, edit string
		switch random.IntN(3) {
		case 0:
			path = pick("~/.config/helm", "~/etc/helm", "${XDG_CONFIG_HOME:-~/.config}/helm")
			edit = "helm repo remove team"
		case 1:
			path = pick("~/.local/share/helm", "~/plugins", "${XDG_DATA_HOME:-~/.local/share}/helm/plugins")
			edit = pick("helm plugin uninstall hello", "helm plugin uninstall hello; helm plugin install ./plugin")
		default:
			path = pick("~/.config/git", "~/etc-git", "${XDG_CONFIG_HOME:-~/.config}/git/config")
			edit = pick("git config --global user.name other", "git config --global --unset user.name")
		}
		lines = append(lines, strings.NewReplacer("PATH", path, "EDIT", edit).Replace(pick(
			"cp -a PATH saved && { EDIT; rm -r PATH; mv saved PATH; }",
			"cp -RL PATH saved && { EDIT; rm -r PATH; cp -R saved PATH; rm -r saved; }",
			"mv PATH PATH.old && { EDIT; rm -rf PATH; mv PATH.old PATH; }",
			"EDIT", "rm -r PATH",
		)))
	}
	return "{\n" + strings.Join(lines, "\n") + "\n} >&2\nhelm repo list; helm hello; git config --global user.name"
}

func TestRealToolsActAsInATerminal(t *testing.T) {
	path := realTools(t)
	const scriptsPerCase = 5
	harmless := 0
	for seed := range 2 * len(userVariables) * scriptsPerCase {
		variables := userVariables[seed/2%len(userVariables)]
		script := generateToolScript(rand.New(rand.NewPCG(uint64(seed), 0)), seed%2 == 1)
		terminal := newToolUser(t, path, variables...)
		before := terminal.files()
		want := terminal.run(script, false)
		if slices.Equal(terminal.files(), before) {
			harmless++
		}

		user := newToolUser(t, path, variables...)
		if got := user.run(script, true); got != want {
			t.Errorf("with %s,\n%s\nprinted %q, want %q", variables, script, got, want)
		}
		if after := user.files(); !slices.Equal(after, before) {
			t.Errorf("with %s,\n%s\nleft %q, want %q", variables, script, after, before)
		}
	}
	if harmless < 10 {
		t.Errorf("only %d scripts are harmless in a terminal", harmless)
	}
}

func TestRealToolsFindWhatIsInstalled(t *testing.T) {
	path := realTools(t)
	const install = `
		program() { mkdir -p $(dirname $1); printf '#!/bin/sh\n%s\n' "$2" >$1; chmod +x $1; }
		program ~/.krew/store/hi/v1/hi 'echo krew'; mkdir ~/.krew/bin; ln -s ~/.krew/store/hi/v1/hi ~/.krew/bin/kubectl-hi
		program ~/.asdf/installs/tool/2/tool 'echo shim'; echo tool 2 >~/.tool-versions
		program ~/.asdf/shims/tool 'exec ${ASDF_DATA_DIR:-~/.asdf}/installs/$(tr " " / <~/.tool-versions)/tool'
		site=$(python3 -m site --user-site || true); mkdir -p $site/mine $site/more
		echo 'print("package")' >$site/mine/__init__.py
		echo more >$site/mine.pth; echo 'print("pth")' >$site/more/extra.py
		plugin=$(helm env HELM_PLUGINS)/hello; rm -r $plugin
		ln -s ~/project/plugin $plugin # as helm plugin install does`
	const use = `sed -i s/working-copy/built/ plugin/run; helm hello; kubectl hi; tool; python3 -Bc 'import mine, extra'
		python3 -m venv --without-pip venv; venv/bin/python -c 'import mine' || echo isolated
		HOME=$(mktemp -d) PYTHONUSERBASE= python3 -c 'import mine' || echo isolated`
	const change = `python3 -c 'import mine, os; os.remove(mine.__file__)'
		python3 -c 'import mine; open(mine.__file__, "a").write("more")'
		python3 -c 'import mine, os; d = mine.__path__[0] + "/../../../../~in"; os.mkdir(d); open(d + "/stash", "w")'
		python3 -c 'import mine, shutil; shutil.move(mine.__path__[0], "moved")'
		python3 -c 'import mine, shutil; shutil.rmtree(mine.__path__[0])'`
	for _, variables := range append(userVariables, []string{"PYTHONUSERBASE=$HOME/py", "ASDF_DATA_DIR=$HOME/.asdf"}) {
		variables = append(variables, "PATH=$HOME/.krew/bin:$HOME/.asdf/shims:"+path)
		for _, private := range []bool{false, true} {
			user := newToolUser(t, path, variables...)
			shell(t, user.env, install)
			before := user.files()
			if got := user.run(use, private); got != "built krew shim package pth isolated isolated" {
				t.Errorf("with %s (private: %t), got %q", variables, private, got)
			}
			user.run(change, private)
			if after := user.files(); slices.Equal(after, before) != private {
				t.Errorf("with %s (private: %t), Python left %q of %q", variables, private, after, before)
			}
		}
	}
}

// go env is the reference for where the user's caches are.
func TestGoSharesOnlyItsCaches(t *testing.T) {
	for _, variables := range []string{"", "XDG_CACHE_HOME=$HOME/cache GOPATH=$HOME/a:$HOME/b GOBIN=$HOME/bin"} {
		user := with(newUser(t), "GOTOOLCHAIN", "local")
		mine := lookup(user, "HOME")
		user = append(user, strings.Fields(strings.ReplaceAll(variables, "$HOME", mine))...)
		shell(t, user, "go telemetry off")
		home, env := enter(t, user)
		want := strings.Fields(shell(t, user, "go env GOCACHE GOMODCACHE"))
		expect(t, env, "go telemetry off; go env GOCACHE GOMODCACHE", strings.Join(want, " "))
		if got := shell(t, env, "go env GOPATH GOBIN GOENV"); strings.Contains(got, mine) {
			t.Errorf("with %q, these lead to the user's files:\n%s", variables, got)
		}
		home.Close()
	}
}

func TestNamedGoProgramIsCopied(t *testing.T) {
	user := newUser(t)
	shell(t, user, `mkdir -p ~/go/bin; cd ~/go/bin; printf '#!/bin/sh\n' | tee named >other; chmod +x named other`)
	const script = `bin=${GOPATH:-$HOME/go}/bin; $bin/named; test "$(cat $bin/named)" = "#!/bin/sh"
		grep -q launcher $bin/oth*; rm -r $bin`
	for _, user := range [][]string{user, with(user, "GOPATH", lookup(user, "HOME")+"/go")} {
		if warnings := runTest(t, user, script); warnings != "" {
			t.Error(warnings)
		}
		expect(t, user, "ls ~/go/bin", "named other")
	}
}

func TestOtherVariablesStay(t *testing.T) {
	user := newUser(t)
	mine := lookup(user, "HOME")
	kept := []string{
		"CHARTS=" + mine + "/dir", "XDG_DATA_HOME=" + mine + "-data", "XDG_CACHE_HOME=relative",
		"HELM_REPOSITORY_CONFIG=" + mine + "/dir/repositories.yaml", // in the project
	}
	home, err := OpenHome(append(user, kept...), Commands{Dir: mine + "/dir"}, t.Output())
	if err != nil {
		t.Fatal(err)
	}
	defer home.Close()
	env := home.private.redirect(append(user, kept...))
	for _, variable := range kept {
		if !slices.Contains(env, variable) {
			t.Errorf("%s is not in %s", variable, fmt.Sprint(env))
		}
	}
}
