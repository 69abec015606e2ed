package shell

import (
	"testing"

	"kuberow/simulator/internal/kernel"
)

// The expected output is that of Bash 5.
func TestBashExtensions(t *testing.T) {
	for _, c := range []struct{ script, output string }{
		{
			`a=(x "y z"); a+=(w); printf '<%s>' "${a[@]}" "${a[*]}" ${#a[@]} $a ${a[-1]}`,
			"<x><y z><w><x y z w><3><x><w>",
		},
		{`a=(p q r); unset 'a[1]'; a[10]=s; echo ${!a[@]} "${a[@]:1:2}" ${#a[0]}`, "0 2 10 r s 1\n"},
		{`a=(1 2 3); i=0; echo "${a[i++]}" ${a[i++]} $i $((a[2] + ${a[0]})) ${a[$i]}`, "1 2 2 4 3\n"},
		{`set -u; a=(); for x in "${a[@]}"; do echo no; done; echo ${#a[@]} ${a[3]:-d}`, "0 d\n"},
		{`declare -A m=([a-b]=1 ["c d"]=2); k="c d"; m[$k]+=x; echo ${m[a-b]} ${m[$k]}`, "1 2x\n"},
		{`declare -A m; m["a.b/c"]=v; for k in "${!m[@]}"; do echo $k ${m["$k"]}; done`, "a.b/c v\n"},
		{`a=(1); f() { local -a a=("${a[@]}" 2); echo ${a[@]}; }; f; (a[0]=9); echo ${a[@]}`, "1 2\n1\n"},
		{`a=(ab cb); echo "${a[@]%b}" ${a[1]/c/d} ${a[0]^^}; [[ -v a[2] ]] || echo unset`, "a c db AB\nunset\n"},
		{`mapfile -t a < <(seq 3); IFS=, read -ra b <<< x,y; echo ${a[2]} ${b[1]} ${#b[@]}`, "3 y 2\n"},
		{`read -ra b <<< ""; echo ${#b[@]}; cat <(echo a) <(echo b)`, "0\na\nb\n"},
		{`for i in {1..12}; do . <(echo n=$i); done; v=n; echo ${!v}`, "12\n"},
		{`[[ v1.37 =~ ([0-9]+)\.([0-9]+) ]] && echo ${BASH_REMATCH[2]}`, "37\n"},
		{`false | true; echo ${PIPESTATUS[@]}; echo ${PIPESTATUS[0]}`, "1 0\n0\n"},
		{`n=2; [[ "" -lt 1 && n -eq 1+1 ]] && echo yes`, "yes\n"},
		{`trap 'echo err $?' ERR; f() { false; true; }; f; false || :; set -E; f; false`, "err 1\nerr 1\n"},
		{`source ./nope 2>/dev/null; echo $? b; echo $_; [[ 010 -eq 8 ]] && echo yes`, "1 b\nb\nyes\n"},
		{`echo -e '\u2713 \\u41'; printf '\U41\n'`, "✓ \\u41\nA\n"},
		{`[[ 100m -gt 5 ]] 2>/dev/null; echo $?`, "1\n"},
		{`SECONDS=5; sleep 1; echo $SECONDS; alias k=kubectl; alias`, "6\nalias k='kubectl'\n"},
		{`seq 6 | sed -n '2,5{/3/!{s/$/x/;p}};6p'`, "2x\n4x\n5x\n6\n"},
		{`seq 5 | sed -e '/2/,+2d' -e $'1a\\\n  a\\\n  b'`, "1\n  a\n  b\n5\n"},
	} {
		b := newBox(t).run(t, "bash -c "+quote(c.script))
		if got := b.stdout.String() + b.stderr.String(); got != c.output {
			t.Errorf("%s: got %q, want %q", c.script, got, c.output)
		}
	}
}

func TestArraysCountAsMemory(t *testing.T) {
	for _, script := range []string{
		`a=(x); while :; do a+=("${a[@]}"); done`,
		`declare -A a; v=$(seq 9999); while :; do a[$((i++))]=$v; done`,
	} {
		if b := newBox(t).run(t, "bash -c "+quote(script)); b.exit.Reason != kernel.ReasonMemory {
			t.Errorf("%s: got %+v", script, b.exit)
		}
	}
}

// asDebian gives a box the files by which programs know that they stand for GNU's.
const asDebian = "mkdir -p /usr/bin; touch /usr/bin/apt-get /usr/bin/dpkg; "

// The expected output is that of Bash 5 with GNU's programs.
func TestArithmeticErrorsAndEscapes(t *testing.T) {
	for _, c := range []struct{ script, output string }{
		{`n=$(echo ok | grep -c Error || echo 0); if [[ $n -gt 0 ]]; then exit; fi; echo pass`, "pass\n"},
		{`size=128Mi; (( size > 64 )); echo $?`, "1\n"},
		{`n=; (( $n < 1 )); echo $?; (( n < 1 )); echo $?; n=1+2; echo $(($n * 2)) $((n * 2))`, "1\n0\n5 6\n"},
		{`[[ ! a || b ]]; echo $?; [[ "" && a || b ]]; echo $?; [[ ! a && "" ]]; echo $?`, "0\n0\n1\n"},
		{`i=1 n=-1; echo $((i++ + $n)) $((--i - $n)) $(($n < 0 ? -(i) : 2))`, "0 2 -1\n"},
		{`readonly r; ((r = 1)); echo $?`, "1\n"},
		{"set -e; while [ $((1/0)) ]; do :; done; echo no\necho $?; false; echo no", "1\n"},
		{`eval 'echo $((1/0)); echo no'; echo $?`, "1\n"},
		{`set -u; ((a = 1)); echo $a; ((b)); echo no`, "1\n"},
		{`verbs='["get"]'; echo ${verbs//[\[\]\"]/}; v=a-b.c; echo ${v//[-.]/_}`, "get\na_b_c\n"},
		{`[[ 1 =~ \d ]]; echo $?`, "1\n"},
		{`echo spec: | sed '/spec:/a \ \ replicas: 2'`, "spec:\n  replicas: 2\n"},
		{`echo '"a"' | sed 's/\x22/\x27/g'; echo 'a\"' | tr -d '\"'`, "'a'\na\\\n"},
		{`echo a | cut -d '\t' -f1; echo $?; echo a | sort -t '\t' || echo failed`, "1\nfailed\n"},
	} {
		b := newBox(t).run(t, asDebian+"bash -c "+quote(c.script))
		if got := b.stdout.String(); got != c.output || b.exit.NotSimulated != nil {
			t.Errorf("%s: got %q, %q, want %q", c.script, got, &b.stderr, c.output)
		}
	}
}

func TestUnsupportedArithmeticAndEscapes(t *testing.T) {
	for _, script := range []string{
		`(( 1 + ))`, `v='a[1]'; ((v))`, `a=(1); echo ${a[1/0]}`, `cat <<< $((1/0))`, `v=a; echo ${v/a/&}`,
		`[[ a == [[=a=]] ]]`, `sed 's/a/\U&/'`, `sed 's/\xff//'`, `tr a '[b*]'`, `grep -P '\v'`, `env printf '\u0041'`,
		`echo ${BASH_VERSINFO[0]}`, `echo "${BASH_VERSINFO[@]}"`, `((BASH_VERSINFO >= 4))`, `echo "${u:-'$(id)'}"`,
		`printf %d 99999999999999999999`, `printf %f inf`, `timeout 1 grep -P '\v' || true`,
	} {
		if b := newBox(t).run(t, asDebian+"bash -c "+quote(script)); b.exit.NotSimulated == nil {
			t.Errorf("%s: got %q, %q", script, &b.stdout, &b.stderr)
		}
	}
}

func TestTimeoutSignals(t *testing.T) {
	const traps = `sh -c 'trap "echo caught; exit 7" TERM; sleep 60 & wait'`
	for _, c := range []struct{ script, output string }{
		{"timeout 1 sleep 9", "143\n"},
		{asDebian + "timeout 1 " + traps, "caught\n124\n"},
		{asDebian + "timeout 9 " + traps + " & sleep 1; kill $!; wait $!", "caught\n7\n"},
	} {
		if b := newBox(t).run(t, c.script+"; echo $?"); b.stdout.String() != c.output {
			t.Errorf("%s: got %q, %q, want %q", c.script, &b.stdout, &b.stderr, c.output)
		}
	}
}

func TestInvalidSedScriptIsAnOrdinaryError(t *testing.T) {
	const extra = "extra characters after command"
	for script, want := range map[string]string{
		"pod.yaml": extra, "nginx.conf": extra, "2q5x": extra, "p;}": "unexpected `}'", "k": "unknown command: 'k'",
	} {
		b := newBox(t).run(t, asDebian+"sed "+quote(script)+" 2>&1; echo $?")
		if got := b.stdout.String(); got != "sed: "+want+"\n1\n" {
			t.Errorf("%s: got %q, %q, want %q", script, got, &b.stderr, want)
		}
	}
}

func TestShIsDashOnDebian(t *testing.T) {
	const script = `IFS=:; v=a::b; set -- $v; echo "$#\n"`
	for setup, want := range map[string]string{"": "3\\n\n", asDebian: "3\n\n"} {
		if b := newBox(t).run(t, setup+"sh -c "+quote(script)); b.stdout.String() != want {
			t.Errorf("after %q: got %q, want %q", setup, &b.stdout, want)
		}
	}
}
