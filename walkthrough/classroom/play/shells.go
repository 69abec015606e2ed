package play

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"kuberow/internal/base/shellword"
)

// A shell gets the desk's settings after it has read the person's own files, which may set the same. Then it looks
// for kubectl, as it will for each command, and ends when it finds another one. What people hook into their prompt could
// set PATH anew at every line, so the prompt is ours. The history stays here: "delete" should not come up at work.

// start is how a shell is started.
type start struct {
	program string
	args    []string
	env     []string
}

// usualShell is that of the person.
func usualShell() string {
	if runtime.GOOS == "windows" {
		if path, err := exec.LookPath("pwsh"); err == nil {
			return path
		}
		return "powershell"
	}
	if shell := os.Getenv("SHELL"); shell != "" {
		return shell
	}
	if path, err := exec.LookPath("bash"); err == nil { // in a container, say; sh may know no arrow keys
		return path
	}
	return "/bin/sh"
}

// startOf writes what the shell reads at its start. One that is not known is replaced by bash or sh.
func (d *Desk) startOf(shell, prompt string) (start, error) {
	at := filepath.Join(d.data(), "shell")
	if err := os.MkdirAll(at, 0o700); err != nil {
		return start{}, fmt.Errorf("create a directory for the shell: %w", err)
	}
	write := func(name, text string) (path string, err error) {
		path = filepath.Join(at, name)
		if err = os.WriteFile(path, []byte(text), 0o600); err != nil {
			err = fmt.Errorf("write the shell's startup file: %w", err)
		}
		return path, err
	}
	nodes, err := d.sshNodes()
	if err != nil {
		return start{}, err
	}
	posix := d.posix(prompt) + posixSSH.define(nodes)
	name := strings.TrimSuffix(filepath.Base(shell), ".exe")
	history := filepath.Join(at, name+"_history")
	useHistory := "unset HISTFILE\nHISTFILE=" + shellword.Quote(history) + "\n" // unset keeps it from being exported
	switch name {
	case "bash": // exec is nothing meanwhile: some start another shell so
		rc, err := write("bashrc", "alias exec=:\n[ -r ~/.bashrc ] && . ~/.bashrc\nunalias exec\nunset PROMPT_COMMAND\ntrap - DEBUG\n"+
			useHistory+bashHistory+posix+bashCompletion)
		return start{program: shell, args: []string{"--rcfile", rc, "-i"}}, err
	case "zsh":
		own := `${KUBEROW_ZDOTDIR:-$HOME}`
		_, err := write(".zshenv", "alias exec=:\n[ -r "+own+"/.zshenv ] && . "+own+"/.zshenv\nZDOTDIR="+shellword.Quote(at)+"\n")
		if err == nil {
			_, err = write(".zshrc", "ZDOTDIR="+own+"\n[ -r $ZDOTDIR/.zshrc ] && . $ZDOTDIR/.zshrc\nunalias exec\n"+
				"precmd_functions=() preexec_functions=() chpwd_functions=()\nunset -f precmd preexec chpwd 2>/dev/null\nunset RPROMPT\n"+
				useHistory+zshHistory+posix+zshHangUp+zshCompletion)
		}
		return start{program: shell, args: []string{"-i"}, env: []string{"ZDOTDIR=" + at, "KUBEROW_ZDOTDIR=" + os.Getenv("ZDOTDIR")}}, err
	case "fish":
		rc, err := write("config.fish", fishHistory+d.fish(prompt)+fishSSH.define(nodes)+fishCompletion)
		return start{program: shell, args: []string{"--init-command", "source " + shellword.Quote(rc)}}, err
	case "pwsh", "powershell": // a file would need the right to run scripts
		script := d.powershell(prompt, history) + powershellSSH.define(nodes)
		return start{program: shell, args: []string{"-NoLogo", "-NoExit", "-Command", script}}, nil
	case "sh", "dash", "ash", "ksh":
		rc, err := write("shrc", useHistory+posix) // instead of the person's: after an error in that one they would read no further
		return start{program: shell, args: []string{"-i"}, env: []string{"ENV=" + rc}}, err
	}
	for _, known := range []string{"bash", "sh"} {
		if path, err := exec.LookPath(known); err == nil {
			return d.startOf(path, prompt)
		}
	}
	return start{}, fmt.Errorf("unsupported shell %s; %s", shell, shellAdvice(runtime.GOOS))
}

// shellAdvice says how to get another shell. Windows ignores SHELL.
func shellAdvice(goos string) string {
	if goos == "windows" {
		return "put another PowerShell (pwsh.exe or powershell.exe) on PATH"
	}
	return "choose another shell, such as SHELL=/bin/sh"
}

// These save each command at once, so that the history survives a closed terminal. fish cannot be given a file, so all
// exercises share one history there.
const (
	bashHistory = "history -c\nshopt -s histappend\nPROMPT_COMMAND='history -a'\n"
	zshHistory  = "HISTSIZE=2000 SAVEHIST=2000\nsetopt inc_append_history\n"
	fishHistory = "set -g fish_history kuberow\n"
)

// zshHangUp exits without the warning "1 jobs SIGHUPed" about the command that asked to leave the shell.
const zshHangUp = "TRAPHUP() { unsetopt check_jobs; exec 2>/dev/null; exit 129 }\n"

// posix is for all shells that descend from sh.
func (d *Desk) posix(prompt string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "PATH=%s:$PATH\nexport PATH\n", shellword.Quote(d.bin))
	fmt.Fprintf(&b, "unset %s\n", strings.Join(d.target().Unset(), " "))
	for _, v := range d.set() {
		fmt.Fprintf(&b, "%s=%s\nexport %s\n", v[0], shellword.Quote(v[1]), v[0])
	}
	for _, name := range programs {
		fmt.Fprintf(&b, "unalias %s 2>/dev/null\nunset -f %s 2>/dev/null\n", name, name)
		fmt.Fprintf(&b, "[ \"$(command -v %s)\" = %s ] || exit %d\n", name, shellword.Quote(d.program(name)), otherKubectl)
	}
	b.WriteString(posixAlias)
	fmt.Fprintf(&b, "PS1=%s\n", shellword.Quote(prompt+" $ "))
	return b.String()
}

func (d *Desk) fish(prompt string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "set -gx PATH %s $PATH\n", shellword.Quote(d.bin))
	for _, name := range d.target().Unset() { // a global variable hides a universal one, which must not be erased
		fmt.Fprintf(&b, "set -q %s; and set -gu %s\n", name, name)
	}
	for _, v := range d.set() {
		fmt.Fprintf(&b, "set -gx %s %s\n", v[0], shellword.Quote(v[1]))
	}
	for _, name := range programs {
		fmt.Fprintf(&b, "functions --erase %s\ntest (command --search %s) = %s; or exit %d\n", name, name, shellword.Quote(d.program(name)), otherKubectl)
		fmt.Fprintf(&b, "function %s; %s $argv; end\n", name, shellword.Quote(d.program(name))) // whatever handlers do to PATH later
	}
	fmt.Fprintf(&b, "function fish_greeting; end\nfunction fish_right_prompt; end\nfunction fish_prompt; echo -n %s; end\n", shellword.Quote(prompt+" $ "))
	return b.String()
}

func (d *Desk) powershell(prompt, history string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "$env:PATH = %s + $env:PATH\n", literal(d.bin+string(os.PathListSeparator)))
	fmt.Fprintf(&b, "Remove-Item -ErrorAction Ignore Env:%s\n", strings.Join(d.target().Unset(), ", Env:"))
	for _, v := range d.set() {
		fmt.Fprintf(&b, "$env:%s = %s\n", v[0], literal(v[1]))
	}
	for _, name := range programs {
		path := literal(d.program(name))
		fmt.Fprintf(&b, "Remove-Item -Force -ErrorAction Ignore Alias:%s, Function:%s\n", name, name)
		fmt.Fprintf(&b, "if ((Get-Command %s).Source -ne %s) { exit %d }\nSet-Alias -Scope Global %s %s\n", name, path, otherKubectl, name, path)
	}
	fmt.Fprintf(&b, "if (Get-Command Set-PSReadLineOption -ErrorAction Ignore) { Set-PSReadLineOption -HistorySavePath %s }\n",
		literal(history))
	fmt.Fprintf(&b, "function global:prompt { %s }\n", literal(prompt+" > "))
	return b.String() + powershellCompletion
}

// literal quotes a word for PowerShell.
func literal(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }
