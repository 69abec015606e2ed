package clusterenv

import (
	"cmp"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

func TestNoStartupFileRedirectsACommand(t *testing.T) {
	const files = `cd; mkdir -p zsh .config/fish; echo 'set -gx KUBECONFIG /work' >.config/fish/config.fish
		echo 'export KUBECONFIG=/work' | tee env .bashrc .profile .zshenv >zsh/.zshenv`
	const show = ` 'printenv KUBECONFIG'`
	for name, c := range map[string]struct{ variable, line string }{
		"BASH_ENV":   {"BASH_ENV=~/env", "bash -c" + show},
		"ENV":        {"ENV=$HOME/env", "sh -ic" + show},
		"bash -l":    {"", "bash -lc" + show},
		"bash -i":    {"", "bash -ic" + show},
		"a function": {"BASH_FUNC_kubectl%%=() { echo /work; }", "bash -c 'PATH= kubectl || echo $KUBECONFIG'"},
		".zshenv":    {"", "zsh -c" + show},
		"ZDOTDIR":    {"ZDOTDIR=~/zsh", "zsh -c" + show},
		"fish":       {"XDG_CONFIG_HOME=~/.config", "fish -c" + show},
	} {
		t.Run(name, func(t *testing.T) {
			words := strings.SplitN(c.line, " ", 3)
			if _, err := exec.LookPath(words[0]); err != nil {
				t.Log(err)
				return
			}
			user := newUser(t)
			shell(t, user, files)
			user = with(user, ModeVariable, "")
			user = append(user, strings.ReplaceAll(cmp.Or(c.variable, "NONE="), "~", lookup(user, "HOME")))
			run := func(env []string, home *Home) string {
				cmd := exec.Command(words[0], words[1], strings.Trim(words[2], "'"))
				cmd.Env = env
				home.Wrap(cmd)
				out, _ := cmd.Output() // only its text matters
				return strings.TrimSpace(string(out))
			}
			if got := run(user, nil); got != "/work" {
				t.Fatalf("on its own, the shell must be redirected, but it printed %q", got)
			}
			for _, keep := range []bool{false, true} {
				home, err := OpenHome(user, Commands{Lines: []string{c.line}, KeepHome: keep}, t.Output())
				if err != nil {
					t.Fatal(err)
				}
				cluster := Cluster{Kubeconfig: lookup(user, "HOME") + "/file"}
				env, err := Build(user, cluster, home)
				if got := run(env, home); err != nil || got != cluster.Kubeconfig {
					t.Errorf("with KeepHome %t, got %q and %v", keep, got, err)
				}
				home.Close()
			}
		})
	}
}

func TestScriptsKeepTheirOwnENV(t *testing.T) {
	env, err := Build([]string{"ENV=staging"}, Cluster{}, nil)
	if err != nil || lookup(env, "ENV") != "staging" {
		t.Errorf("got %q and %v", env, err)
	}
}

// Helm's help is the reference for its variables.
func TestRealToolsHaveNoVariableThatRedirectsHelm(t *testing.T) {
	help := shell(t, []string{"PATH=" + realTools(t), "HOME=" + t.TempDir()}, "helm --help")
	names := regexp.MustCompile(`HELM_(KUBE|DRIVER)\w*`).FindAllString(help, -1)
	if len(names) < 10 {
		t.Fatalf("the help lists only %q", names)
	}
	for _, name := range names {
		if env, _ := Build([]string{name + "=work"}, Cluster{}, nil); lookup(env, name) != "" {
			t.Errorf("%s is kept", name)
		}
	}
	for _, name := range []string{"HELM_NAMESPACE", "HELM_KUBEASUSER", "HELM_DRIVER"} {
		if env, _ := Build([]string{name + "=work"}, Cluster{UserChosen: true}, nil); lookup(env, name) == "" {
			t.Errorf("%s is unset on the user's own cluster", name)
		}
	}
}
