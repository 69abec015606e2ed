package play

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/base/clusterenv"
	"kuberow/internal/base/shellword"
)

// An interactive shell keeps the user's home directory, and so reads startup files that may lead to another cluster.
// This file makes it undo that before its first prompt.

// CanGuard reports whether a command is a shell that [Guard] supports. Options such as -l would change what it reads.
func CanGuard(args []string) bool {
	return isKnownShell(args[0]) && (len(args) == 1 || slices.Equal(args[1:], []string{"-i"}))
}

// Guard keeps an interactive shell on a cluster. The command must have its environment from [clusterenv.Build].
func Guard(shell *exec.Cmd, cluster clusterenv.Cluster, prompt string) error {
	r := reset{unset: cluster.Unset(), set: cluster.Variables()}
	posix := r.posix(prompt)
	texts := startup{bash: posix, zsh: posix, sh: posix, fish: r.fish(prompt), powershell: r.powershell(prompt)}
	start, err := texts.write(shell.Args[0], filepath.Join(cluster.DataDir, "shell"))
	shell.Args = append(shell.Args[:1], start.args...)
	shell.Env = append(shell.Env, start.env...)
	return err
}

func shellName(program string) string { return strings.TrimSuffix(filepath.Base(program), ".exe") }

func isKnownShell(program string) bool {
	return slices.Contains(strings.Fields("bash zsh fish pwsh powershell sh dash ash ksh"), shellName(program))
}

// A startup holds what each shell runs after the user's own startup files.
type startup struct{ bash, zsh, sh, fish, powershell string }

// These read the user's files. Some of those start another shell with exec, so it does nothing meanwhile. A hook could
// change the variables before any command, so the hooks are removed.
const (
	ownBashrc = `alias exec=:
[ -r ~/.bashrc ] && . ~/.bashrc
unalias exec
unset PROMPT_COMMAND
trap - DEBUG
`
	ownZshenv = `alias exec=:
[ -r ${KUBEROW_ZDOTDIR:-$HOME}/.zshenv ] && . ${KUBEROW_ZDOTDIR:-$HOME}/.zshenv
`
	ownZshrc = `ZDOTDIR=${KUBEROW_ZDOTDIR:-$HOME}
[ -r $ZDOTDIR/.zshrc ] && . $ZDOTDIR/.zshrc
unalias exec
precmd_functions=() preexec_functions=() chpwd_functions=()
unset -f precmd preexec chpwd 2>/dev/null
unset RPROMPT
`
)

// write puts the files of a known shell into a directory, and returns how to start it.
func (s startup) write(shell, dir string) (start, error) {
	files := map[string]string{}
	result := start{program: shell, args: []string{"-i"}}
	switch shellName(shell) {
	case "bash":
		files["bashrc"] = ownBashrc + s.bash
		result.args = []string{"--rcfile", filepath.Join(dir, "bashrc"), "-i"}
	case "zsh":
		files[".zshenv"] = ownZshenv + "ZDOTDIR=" + shellword.Quote(dir) + "\n"
		files[".zshrc"] = ownZshrc + s.zsh
		result.env = []string{"ZDOTDIR=" + dir, "KUBEROW_ZDOTDIR=" + os.Getenv("ZDOTDIR")}
	case "fish":
		files["config.fish"] = s.fish
		result.args = []string{"--init-command", "source " + shellword.Quote(filepath.Join(dir, "config.fish"))}
	case "pwsh", "powershell": // a file would need the right to run scripts
		result.args = []string{"-NoLogo", "-NoExit", "-Command", s.powershell}
	default: // without the user's file, because sh would stop reading after an error in it
		files["shrc"] = s.sh
		result.env = []string{"ENV=" + filepath.Join(dir, "shrc")}
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return start{}, fmt.Errorf("create a directory for the shell: %w", err)
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			return start{}, fmt.Errorf("write the shell's startup file: %w", err)
		}
	}
	return result, nil
}

// A reset leads a shell back to its cluster. It replaces the prompt too, because the user's can run commands.
type reset struct {
	unset []string
	set   [][2]string
}

func (r reset) posix(prompt string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "unset %s\n", strings.Join(r.unset, " "))
	for _, v := range r.set {
		fmt.Fprintf(&b, "%s=%s\nexport %[1]s\n", v[0], shellword.Quote(v[1]))
	}
	for _, name := range clusterenv.Clients() {
		fmt.Fprintf(&b, "unalias %s 2>/dev/null\nunset -f %[1]s 2>/dev/null\n", name)
	}
	fmt.Fprintf(&b, "PS1=%s\n", shellword.Quote(prompt+" $ "))
	return b.String()
}

func (r reset) fish(prompt string) string {
	var b strings.Builder
	for _, name := range r.unset { // a global variable hides a universal one, which must not be erased
		fmt.Fprintf(&b, "set -q %s; and set -gu %[1]s\n", name)
	}
	for _, v := range r.set {
		fmt.Fprintf(&b, "set -gx %s %s\n", v[0], shellword.Quote(v[1]))
	}
	fmt.Fprintf(&b, "functions --erase %s\n", strings.Join(clusterenv.Clients(), " "))
	b.WriteString("function fish_greeting; end\nfunction fish_right_prompt; end\n")
	fmt.Fprintf(&b, "function fish_prompt; echo -n %s; end\n", shellword.Quote(prompt+" $ "))
	return b.String()
}

func (r reset) powershell(prompt string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "Remove-Item -ErrorAction Ignore Env:%s\n", strings.Join(r.unset, ", Env:"))
	for _, v := range r.set {
		fmt.Fprintf(&b, "$env:%s = %s\n", v[0], literal(v[1]))
	}
	for _, name := range clusterenv.Clients() {
		fmt.Fprintf(&b, "Remove-Item -Force -ErrorAction Ignore Alias:%s, Function:%[1]s\n", name)
	}
	fmt.Fprintf(&b, "function global:prompt { %s }\n", literal(prompt+" > "))
	return b.String()
}
