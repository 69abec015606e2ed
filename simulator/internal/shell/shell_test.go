package shell

import (
	"strings"
	"testing"
	"time"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// These scripts depend on the container or the clock, so they cannot be compared with the host's BusyBox.
func TestScriptsInAContainer(t *testing.T) {
	for _, c := range [][2]string{
		{"sleep 30m; date", "Thu Jan  1 00:30:00 UTC 2026\n"},
		{"hostname; hostname -i; hostname -f; whoami; echo ~root", "box\n10.0.0.7\nbox.web.local\nroot\n/root\n"},
		{"yes a b | head -2", "a b\na b\n"},
		{"A=1 printenv A B; echo $?", "1\n1\n"},
		{"sleep 9 & ps", "PID   USER     TIME  COMMAND\n    1 root      0:00 ps\n    2 root      0:00 sleep 9\n"},
		{"sleep 9 & pidof sleep; pgrep -l sl; pkill -9 sleep; wait $!; echo $?", "2\n2 sleep\n137\n"},
		{"sleep 9 & killall sleep; wait %1; echo $?; kill -9 1; echo alive", "143\nalive\n"},
		{"echo a >f; tail -f f & sleep 1; echo b >>f; sleep 1; echo c >f; sleep 1", "a\nb\nc\n"},
		{"tail -F f 2>&- & sleep 1; echo a >f; sleep 1; mv f g; echo b >f; sleep 1", "a\nb\n"},
		{"sleep 9 | { read -t 2 x; echo $? $(date +%S); }", "1 02\n"},
		{"timeout 3 watch -t date +%S | tr -dc 0-9", "0002"},
		{"touch /config/a", "touch: /config/a: Read-only file system\n"},
		{"mount | grep config", "/dev/simulated on /config type ext4 (ro,relatime)\n"},
		{"mkdir d; echo a >d/f; mv d /data; ls; du -sh /data; cat /data/d/f", "12.0K\t/data\na\n"},
		{"yes >/data/f; df /data | grep -c 99%", "yes: write error: No space left on device\n1\n"},
		{"tar cf - /etc/group | tar tf -", "tar: removing leading '/' from member names\netc/group\n"},
		{"touch f; tar cf - f | tar --no-same-permissions --no-same-owner -xmf - -C /data; ls /data", "f\n"},
		{"x=$(echo a >/proc/1/fd/1)", "a\n"},
		{"env a.b=1 sh -c 'printenv a.b'", "1\n"},
		{"mkdir d; touch d/a b; find d -delete; ls", "b\n"},
		{`printf '#!/bin/env bash\necho {1..3}' >s; chmod +x s; ./s`, "1 2 3\n"},
		{`bash -c 'for ((i=0;i<2;i++)); do x+=$i; done; cat <<<$x >f; ((i==2)) && echo $(<f)'`, "01\n"},
		{`bash -c '[[ db-12 =~ -[0-9]+$ ]] && echo a; [[ ab =~ "a." ]] || echo b'`, "a\nb\n"},
	} {
		if got := newBox(t).run(t, "exec 2>&1; "+c[0]).stdout.String(); got != c[1] {
			t.Errorf("%s\n got %q\nwant %q", c[0], got, c[1])
		}
	}
}

func TestUserWithoutPrivileges(t *testing.T) {
	b := newBox(t)
	b.FS.User = vfs.User{UID: 1000, GID: 3000, Groups: []int{2000}}
	b.run(t, "exec 2>&1; id; whoami; touch /f f; cat /config/key; chown 0 f; chgrp 2000 f; ls -l f")
	want := `uid=1000 gid=3000 groups=2000,3000
whoami: unknown uid 1000
touch: /f: Permission denied
cat: can't open '/config/key': Permission denied
chown: f: Operation not permitted
-rw-r--r--    1 1000     2000             0 Jan  1 00:00 f
`
	if b.stdout.String() != want {
		t.Errorf("got\n%swant\n%s", &b.stdout, want)
	}
}

func TestNoScriptContinuesAfterSomethingNotSimulated(t *testing.T) {
	commands := []string{
		"awk 1", "ls -Z", "grep --perl-regexp a", "sed h", "find -newer f", "date +%V", "set -m", "ulimit -n",
		"cat <(ls)", "cat /proc/meminfo", "kill -STOP 1", `bash -c "coproc x"`, "read -u 3", "tar cjf a b", "exec 20>f",
		`sh -c "$(printf "cd /\r\nls")"`,
	}
	contexts := []string{
		"CMD", "CMD 2>/dev/null || echo no", "x=$(CMD)", "CMD | wc -l", "if ! (CMD); then echo no; fi", "CMD & wait",
		"sh -c 'CMD'", "trap 'echo no' EXIT; CMD", "timeout 5 xargs sh -c 'CMD'",
	}
	for _, command := range commands {
		for _, context := range contexts {
			text := strings.Replace(context, "CMD", command, 1) + "; echo no"
			b := newBox(t).run(t, text)
			if b.exit.NotSimulated == nil || b.stdout.Len() > 0 ||
				!strings.Contains(b.stderr.String(), "not simulated") {
				t.Errorf("%s: %+v, output %q, errors %q", text, b.exit, &b.stdout, &b.stderr)
			}
		}
	}
}

func TestLimitsEndTheContainer(t *testing.T) {
	for reason, scripts := range map[string][]string{
		kernel.ReasonProcesses: {":(){ :|:& };:; sleep 9", "while :; do sleep 99 & done", "f() { echo $(f); }; f"},
		kernel.ReasonOutput:    {"yes", "cat /dev/zero >&2"},
		kernel.ReasonMemory: {
			"x=a; while :; do x=$x$x; done", "x=$(yes)", "tail /dev/zero", "yes | sort", "read x </dev/zero",
			`set a; while :; do set "$@" "$@"; done`, "bash -c 'echo {1..999999999}'", "sh /dev/zero", "sh </dev/zero",
			"x=$(yes | head -c 800000); for i in $(seq 30); do (sleep 99; :) & done",
			"x=$(yes | head -c 500000); for i in $(seq 60); do eval v$i=\\$x; done",
			"echo /*/../*/../*/../*/../*/../*/../*/../*/../*",
		},
		kernel.ReasonNesting: {
			"f() { f; }; f", `x='eval $x'; eval $x`, "echo . ./f >f; . ./f", "echo '#!./f' >f; chmod +x f; ./f",
			strings.Repeat("( ", 20000), strings.Repeat("{ ", 300) + ":" + strings.Repeat(";}", 300),
			"x='((((x))))'; echo $((x))", "x=$(seq -s+ 9999); echo $(($x))", "test $(yes ! | head -9999)",
		},
	} {
		for _, text := range scripts {
			b := newBox(t).run(t, text)
			if b.exit.Reason != reason || b.exit.Code != 137 ||
				!strings.HasSuffix(b.stderr.String(), b.exit.Message+"\n") {
				t.Errorf("%.80s: got %+v and %.200q, want %s", text, b.exit, &b.stderr, reason)
			}
		}
	}
}

func TestEndlessLoopsAreThrottledAndLeakNothing(t *testing.T) {
	for _, text := range []string{
		"while :; do x=1; done", "cat /dev/zero >/dev/null",
		"f() { local a=1; shift; }; while b=2 f $(echo 1) 2; do :; done",
		"while sleep 0; do eval 'g() { :; }'; true & done", "trap 'kill $$' TERM; kill $$", "watch -n0 true",
	} {
		b := newBox(t).start(t, script(text)).advance(9 * time.Second)
		if u := b.Usage(); b.exit != nil || u.Steps < 9000 || u.Steps > 11000 || u.Memory > 32<<10 {
			t.Errorf("%s: exit %+v, usage %+v", text, b.exit, u)
		}
		if b.start(t, script("cat /etc/hosts")).exit == nil {
			t.Errorf("%s delayed a probe", text)
		}
	}
}

func TestTrapWaitsForAProgramButInterruptsWait(t *testing.T) {
	for text, want := range map[string]string{"sleep 10": "10\n", "sleep 10 & wait": "03\n"} {
		b := newBox(t).start(t, script("trap 'date +%S; exit' TERM; "+text)).advance(3 * time.Second)
		b.Kernel().Do(func() { b.Main().Signal(kernel.SIGTERM) })
		if got := b.advance(time.Minute).stdout.String(); got != want {
			t.Errorf("%s: the trap ran at second %q, want %q", text, got, want)
		}
	}
}

// BusyBox ash catches SIGINT in a script, so it receives the signal even as process 1.
func TestCtrlCStopsAScriptThatIsProcess1(t *testing.T) {
	const stillRunning = -1
	for _, c := range []struct {
		text, output string
		status       int
	}{
		{"while true; do sleep 9; echo no; done", "", 130},
		{"while sleep 9; do :; done", "", 130},
		{"while :; do :; done", "", 130},
		{"sleep 99 & wait; echo no", "", 130},
		{"read x; echo no", "", 130},
		{"trap 'echo bye' EXIT; sleep 9; echo no", "bye", 130},
		{"trap : INT; trap - INT; sleep 9; echo no", "", 130},
		{"echo 'sleep 9; echo no' >f; exec sh f", "", 130},
		{"trap 'echo caught' INT; sleep 9; exit 3", "caught", 3},
		{"trap '' INT; exec sh -c 'sleep 9; echo no'", "", stillRunning},
		{"exec sleep 9", "", stillRunning},
	} {
		b := newBox(t)
		command := script(c.text)
		command.Terminal = b.Kernel().NewTerminal(&b.stdout)
		b.start(t, command).advance(time.Second)
		b.Kernel().Do(func() { _, _ = command.Terminal.Type([]byte("\x03")) })
		status := stillRunning
		if b.advance(time.Second).exit != nil {
			status = b.exit.Code
		}
		output := strings.TrimSpace(strings.TrimPrefix(b.stdout.String(), "^C"))
		if status != c.status || output != c.output {
			t.Errorf("%s: status %d, output %q; want %d, %q", c.text, status, output, c.status, c.output)
		}
	}
}

func TestRunsAreRepeatable(t *testing.T) {
	const text = "for i in 1 2 3 4; do (echo $RANDOM; shuf -i 1-9 | cat; mktemp; env) & done; wait"
	first := newBox(t).run(t, text).stdout.String()
	for range 20 {
		if again := newBox(t).run(t, text).stdout.String(); again != first {
			t.Fatalf("got %q, then %q", first, again)
		}
	}
}

func (b *box) interact(t testing.TB) (press func(keys string) string) {
	terminal := b.Kernel().NewTerminal(&b.stdout)
	b.start(t, kernel.Command{Args: []string{"sh"}, Terminal: terminal})
	return func(keys string) string {
		b.stdout.Reset()
		b.Kernel().Do(func() { _, _ = terminal.Type([]byte(keys)) }) // keys that do not fit are dropped
		return strings.ReplaceAll(b.advance(time.Second).stdout.String(), "\r\n", "\n")
	}
}

func TestInteractiveSession(t *testing.T) {
	b := newBox(t)
	press := b.interact(t)
	for _, step := range [][2]string{
		{"cd /\r", "cd /\n/ # "},
		{"\r# note\r", "\n/ # # note\n/ # "},
		{"for i in 1\rdo echo $i; done\r", "\n> do echo $i; done\n1\n/ # "},
		{"cho acx\x7f\x1b[Db\x01e\r", "\nabc\n/ # "},
		{"\x1b[A\x17d\r", "\nd\n/ # "},
		{"cat /et\tgr\t\r", "cat /etc/group \nroot:x:0:\n/ # "},
		{"ls etc\r", "\ngroup   hosts   passwd\n/ # "},
		{"echo 'open\r", "> "}, {"\x03", "^C\n/ # "},
		{"sleep 500 &\rsleep 99; echo no\r", "echo no\n"}, {"\x03echo $?\r", "^C\n/ # echo $?\n130\n/ # "},
		{"while :; do :; done\r", "done\n"}, {"\x03", "^C\n/ # "},
		{"cat >f\rtext\r\x04cat f\r", "cat f\ntext\n/ # "},
		{"read -sp 'pin: ' x; echo $x\r12\r", "\npin: 12\n/ # "},
		{"vi || echo no\r", "\nkuberow: the program vi is not simulated\n/ # "},
		{"set -m; echo no\r", "is not simulated\n/ # "},
		{"fi\recho $?\r", "\n2\n/ # "},
		{"jobs\r", "[1]+  Running                    sleep 500\n/ # "},
		{"kill %1\r", "[1]+  Terminated                 sleep 500\n/ # "},
		{"sleep 500 &\rfg\r", "fg\nsleep 500\n"}, {"\x03", "^C\n/ # "},
		{"bash\r", "root@box:/# "}, {"\x03", "^C\nroot@box:/# "}, {"exit 4\r", "\n/ # "},
	} {
		if got := press(step[0]); !strings.HasSuffix(got, step[1]) {
			t.Errorf("typed %q: got %q, want it to end in %q", step[0], got, step[1])
		}
	}
	press("\x04")
	if b.exit == nil || b.exit.Code != 4 {
		t.Errorf("after Ctrl-D: %+v, want status 4", b.exit)
	}
}

func TestSharedTreesKeepShellsApart(t *testing.T) {
	const text = `for shell in sh bash bash sh; do $shell -c 'for i in {1,2}; do echo -n "$0$i "; done'; done`
	if got, want := newBox(t).run(t, text).stdout.String(), "sh{1,2} bash1 bash2 bash1 bash2 sh{1,2} "; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
