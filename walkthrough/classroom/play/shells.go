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
	if !isKnownShell(shell) {
		for _, known := range []string{"bash", "sh"} {
			if path, err := exec.LookPath(known); err == nil {
				return d.startOf(path, prompt)
			}
		}
		return start{}, fmt.Errorf("unsupported shell %s; %s", shell, shellAdvice(runtime.GOOS))
	}
	nodes, err := d.sshNodes()
	if err != nil {
		return start{}, err
	}
	at := filepath.Join(d.data(), "shell")
	posix := d.posix(prompt) + posixSSH.define(nodes)
	history := filepath.Join(at, shellName(shell)+"_history")
	useHistory := "unset HISTFILE\nHISTFILE=" + shellword.Quote(history) + "\n" // unset keeps it from being exported
	return startup{
		bash:       useHistory + bashHistory + posix + bashCompletion,
		zsh:        useHistory + zshHistory + posix + zshHangUp + zshCompletion,
		sh:         useHistory + posix,
		fish:       fishHistory + d.fish(prompt) + fishSSH.define(nodes) + fishCompletion,
		powershell: d.powershell(prompt, history) + powershellSSH.define(nodes),
	}.write(shell, at)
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
	b.WriteString(d.reset().posix(prompt))
	for _, name := range programs {
		fmt.Fprintf(&b, "unalias %s 2>/dev/null\nunset -f %s 2>/dev/null\n", name, name)
		fmt.Fprintf(&b, "[ \"$(command -v %s)\" = %s ] || exit %d\n", name, shellword.Quote(d.program(name)), otherKubectl)
	}
	b.WriteString(posixAlias)
	return b.String()
}

func (d *Desk) fish(prompt string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "set -gx PATH %s $PATH\n", shellword.Quote(d.bin))
	b.WriteString(d.reset().fish(prompt))
	for _, name := range programs {
		fmt.Fprintf(&b, "functions --erase %s\ntest (command --search %s) = %s; or exit %d\n", name, name, shellword.Quote(d.program(name)), otherKubectl)
		fmt.Fprintf(&b, "function %s; %s $argv; end\n", name, shellword.Quote(d.program(name))) // whatever handlers do to PATH later
	}
	return b.String()
}

func (d *Desk) powershell(prompt, history string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "$env:PATH = %s + $env:PATH\n", literal(d.bin+string(os.PathListSeparator)))
	b.WriteString(d.reset().powershell(prompt))
	for _, name := range programs {
		path := literal(d.program(name))
		fmt.Fprintf(&b, "Remove-Item -Force -ErrorAction Ignore Alias:%s, Function:%s\n", name, name)
		fmt.Fprintf(&b, "if ((Get-Command %s).Source -ne %s) { exit %d }\nSet-Alias -Scope Global %s %s\n", name, path, otherKubectl, name, path)
	}
	fmt.Fprintf(&b, "if (Get-Command Set-PSReadLineOption -ErrorAction Ignore) { Set-PSReadLineOption -HistorySavePath %s }\n",
		literal(history))
	return b.String() + powershellCompletion
}

// literal quotes a word for PowerShell.
func literal(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }
