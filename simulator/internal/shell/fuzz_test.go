package shell

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/simulator/internal/coreutils"
	"kuberow/simulator/internal/kernel"
)

// checkSurvived fails if a program panicked. newBox checks for leaks, and the fuzzer itself for hangs.
func (b *box) checkSurvived(t *testing.T) {
	b.advance(time.Second)
	if b.exit != nil && b.exit.Reason == kernel.ReasonPanic {
		t.Fatal(b.exit.Message)
	}
}

func FuzzScript(f *testing.F) {
	for i, text := range comparedScripts(f) {
		f.Add(strings.TrimPrefix(text, "~ "), i%2 == 0)
	}
	f.Fuzz(func(t *testing.T, text string, bash bool) {
		command := script(text)
		if bash {
			command.Args[0] = "bash"
		}
		newBox(t).start(t, command).checkSurvived(t)
	})
}

// FuzzPrograms passes the same arguments and input to every program.
func FuzzPrograms(f *testing.F) {
	for _, args := range []string{
		"", "-", "-n 2", "-d: -f1-", "-r /etc /data", `s/\(a\)*/\1&/g;$p`, "a-z [:upper:]", "%5.2s%d x", "xf -",
		"1 + 2", "-k2,3n", "/etc -name *s", "-c %a /", "-i 1-5", "u+x .", "bs=1 count=2", "/ /", "-c -1", "-- --",
	} {
		f.Add(args, "a:b 1\n\nc")
	}
	names := slices.Sorted(maps.Keys(coreutils.Programs()))
	f.Fuzz(func(t *testing.T, args, input string) {
		for _, name := range names {
			b := newBox(t)
			b.start(t, kernel.Command{
				Args: strings.Split(name+" "+args, " "), Program: b.Programs[name], Stdin: strings.NewReader(input),
			}).checkSurvived(t)
		}
	})
}

func FuzzTerminal(f *testing.F) {
	f.Add("ls /e\t\t\x1b[D\x17é\x0b\r\x1b[A\rsleep 9 &\rfg\r", "\x03cat <<E\r\x04exit\r")
	f.Fuzz(func(t *testing.T, first, second string) {
		b := newBox(t)
		press := b.interact(t)
		press(first)
		press(second)
		b.checkSurvived(t)
	})
}
