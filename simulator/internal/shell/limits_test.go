package shell

import (
	"strings"
	"testing"
	"time"

	"kuberow/simulator/internal/kernel"
)

// repeat is a shell function that prints a text many times.
const repeat = `repeat() { yes "$1" | head -n $2 | tr -d '\n'; }; `

func bash(text string) kernel.Command {
	return kernel.Command{Args: []string{"bash", "-c", repeat + text}}
}

func TestCostlyExpansionsAreRejected(t *testing.T) {
	const operands = `v=$(repeat aaaaaaaaaa 3000); p=$(repeat '*a' 1500)b; `
	for _, text := range []string{
		": ${v#$p}", ": ${v##$p}", ": ${v%$p}", ": ${v%%$p}", ": ${v/$p/x}", ": ${v//$p}", ": ${v^^$p}", ": ${v,$p}",
		`x=${u:-"${v%$p}"}`, "cat <<E\n${v##$p}\nE", `set -- $(seq 999); : "${@#$p}"`, "case $v in $p) esac",
		"[[ $v == $p ]]", "expr index $v $p", "IFS=$p; : $v", `: /*$(repeat /./. 2000)`,
		"echo $v | grep -i $(repeat '[a-𞤀]' 100)",
	} {
		b := newBox(t).start(t, bash(operands+text)).advance(time.Minute)
		if b.exit == nil || b.exit.NotSimulated == nil {
			t.Errorf("%s: got %+v and %.200q, want it to be rejected", text, b.exit, &b.stderr)
		}
	}
}

func TestMemoryIsChargedBeforeItIsUsed(t *testing.T) {
	for _, text := range []string{
		`v=$(repeat a 3000); : "${v//a/$v}$(sleep 9999)"`,
		`v=$(repeat a 9000); set -- $(seq 999); : "${@/1/$v}$(sleep 9999)"`,
		strings.Repeat("{,}", 19) + `"${u:+` + strings.Repeat("x", 999) + `}"`,
		`$(repeat 'env ' 150) true $(repeat 'a ' 9999)`,
		`for i in 1 2 3; do { repeat '(' 9000; echo; sleep 9999; } | sh & done; wait`,
		`for i in 1 2 3; do { repeat 'if ' 9000; echo; sleep 9999; } | sh & done; wait`,
	} {
		b := newBox(t).start(t, bash(text)).advance(time.Hour)
		if b.exit == nil || b.exit.Reason != kernel.ReasonMemory {
			t.Errorf("%.80s: got %+v and %.200q", text, b.exit, &b.stderr)
		}
	}
}

// Each command does much work with little input or output. The steps that it is charged are what lets other pods run.
func TestHiddenWorkIsCharged(t *testing.T) {
	const deep = `d=$(repeat 0123456789/ 50); mkdir -p $d; `
	for _, c := range []struct {
		setup, command string
		steps          int64
	}{
		{`v=$(repeat a 2000); p=$(repeat '*a' 200)b`, ": ${v%$p}", 50},
		{"", ":" + strings.Repeat("{,}", 12), 50},
		{"f() { : " + strings.Repeat("''", 30000) + "; }", "f", 50},
		{`touch $(repeat a 250){1..20}; p=$(repeat '*' 500)b`, ": $p", 200},
		{`p=$(repeat '?a' 5000)`, ": /missing/$p", 80},
		{`repeat a 800 >f`, `sed -E 's/a|a.*b//g' f`, 200},
		{deep + `ln -s $d l`, "touch l/{1..20}", 100},
		{`mkdir a; touch a/{1..999}`, "mv a b; : >f", 50},
		{`p=$(repeat : 5000)`, "PATH=$p type x", 100},
		{`p=$(repeat '-n ' 1000)`, "echo $p", 500},
	} {
		steps := func(text string) int64 {
			b := newBox(t).start(t, bash(c.setup+"\n"+text+"\n:")).advance(time.Hour)
			if b.exit == nil || b.exit.Code != 0 {
				t.Fatalf("%.80s: got %+v and %.200q", c.command, b.exit, &b.stderr)
			}
			return b.Usage().Steps
		}
		if got := steps(c.command) - steps(""); got < c.steps {
			t.Errorf("%.80s was charged %d steps, want at least %d", c.command, got, c.steps)
		}
	}
}

func TestOrdinaryPatternsWorkOnLargeValues(t *testing.T) {
	const text = `v=$(repeat 0123456789 9999)/name.txt; w=$(repeat x 999); p=${v:0:9999}
		x=${v##*/}; echo ${x%.*} ${x/#n/N} ${x/%t/T} ${x^^[a-m]}; x=${v#"$p"}; echo ${#x}; x=${v//name/$w}; echo ${#x}`
	b := newBox(t).start(t, bash(text)).advance(time.Hour)
	if got, want := b.stdout.String(), "name Name.txt name.txT nAME.txt\n90000\n100994\n"; got != want {
		t.Errorf("got %q and %.200q, want %q", got, &b.stderr, want)
	}
}

func TestCommandStartsWithALongPath(t *testing.T) {
	b := newBox(t)
	b.Env = []string{"PATH=" + strings.Repeat("/missing:", 99) + "/bin"}
	if got := b.run(t, "seq 1").stdout.String(); got != "1\n" {
		t.Errorf("got %q and %q", got, &b.stderr)
	}
}

// Naming a missing file in /proc abandons the command, so this finds any program that looks for a file named "-".
func TestDashIsNotLookedUp(t *testing.T) {
	for _, command := range []string{
		"grep a", "grep -r a -", "cat -", "head -", "tail -", "wc -", "cmp - /etc/group", "md5sum -", "cut -c1 -",
		"sort -", "uniq -", "shuf -", "rev -", "tac -", "base64 -", "sed p -", "tee -", "dd if=-", "sh -",
		"hexdump -C -", "tar cf - -C /etc group | tar tf -",
	} {
		if b := newBox(t).run(t, "cd /proc/1; echo a | "+command); b.exit.NotSimulated != nil {
			t.Errorf("%s: %v", command, b.exit.NotSimulated)
		}
	}
}
