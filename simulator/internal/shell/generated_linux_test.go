package shell

import (
	"flag"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kuberow/simulator/internal/kernel"
)

var samples = flag.Int("samples", 10, "the number of scripts to generate from each template")

// fragments fill the placeholders of a template: <name> is one of them, and <name+> is up to three.
// The scripts really run, so no fragment may end the quotes or the sed command around it.
var fragments = map[string][]string{
	"value": {
		"0", "1", "7", "-3", "", " ", " 2 ", "0\n0", "1 2", "128Mi", "100m", "0.5", "08", "010", "0x1f", "1/1", "1/0",
		"1+2", "2-", "Running", "web-1", "<none>", `"3"`, `["a"]`, "$1", "50%", "1,2", "a: 1", "v1.37",
		"(1", "1)", "{}",
	},
	"operand":  strings.Fields(`a b $a $b "$a" ${b:-0} 0 2`),
	"operator": strings.Fields(`+ - * / % < > <= == != && ||`),
	"test":     numericTests,
	"term":     {"a", "''", "-z a", "a == a", "n++ -gt 0", "1x -eq 1", "! <term>", "! a == b", "( <chain> <term> )"},
	"chain":    {"<term> && ", "<term> || "},
	"options":  {":", ":", "set -e", "set -u", "trap 'echo trap' ERR"},
	"escape": append(strings.Fields(`a z 1 8 é \\ \a \b \c \cA \d \d065 \e \E \f \n \o101 \q \r \s \t \v \x \x4 \x41
		\x26 \0 \1 \08 \101 \0101 \777 \" \? \. \- \[ \] \& \$ \/ \}`), " ", `\ `),
	"member": strings.Fields(`a b . , _ a-c 0-9 z-a - ! ^ \[ \] \" \\ \- \! \^ \* \a "]" "a-c" '!' [:digit:] +-\]`),
	"glob":   strings.Fields(`a b - . * ? \* \? \[ \] \\ \" \- \. \a \/ \# \% \} "*" '\' "[" [<member+>] [<member+>]`),
	"regexp": strings.Fields(`a b d 1 . a* \. \* \[ \] \\ \/ \- \" \$ \^ \d \D \s \S \w \W \t \n \x61 \A \z \Q \ba a\+
		b\? a\|b \(a\) a\{1\} [\.] [\d] [\t] [^\\] [a\-] []a] [\w] \<a b\>`),
	"default":  {"a", "'q'", "''", "'a  *'", "'$v'", "'${v}.$1'", `"'q'"`, "${u-'n'}", "${v#'1'}", "$v"},
	"fallback": strings.Fields(`u:- u- u:= v:- v:+ v#`),
	"input":    strings.Fields(`f g nope . /dev/null -`),
	"counts":   {"", "-l", "-c", "-lw", "-l -l"},
	"trim":     strings.Fields(`# ## % %% / //`),
	"insert":   {"a ", `a\`, "a\\\n", `i \`, "i", `c\`},
	"ifs":      {":", ": ", " :", ":,", " ", "", "1"},
	"fields":   {"a", "b", ":", ":", "::", " ", " : ", ",", "*"},
	"piece": {
		"$v", "$v", `"$v"`, "x:", `""`, `$(echo "$v")`, "$((212))", `"$@"`, "${u:-$v}", "${u:-a:b c}", `${u:-"$v"}`,
		`${v:+"a b" c}`, `${v:-'a b'}`, `${1+"$@"}`, `${u-a\ b}`, "${v#a}",
	},
	"flag":    {"", "-n ", "-e ", "-E ", "-ne ", "-- "},
	"subject": {`'["a-b"] d1.*\t'`, `'a\b]^!,_/#%}'`, "'ab\tc wdt+a|b(a)$'", "a", "-", "]", "b", `'\'`, "1", "."},
}

var placeholder = regexp.MustCompile(`<[a-z]+\+?>`)

func generate(random *rand.Rand, template string) string {
	return placeholder.ReplaceAllStringFunc(template, func(name string) string {
		choices := fragments[strings.Trim(name, "<+>")]
		if choices == nil {
			return name
		}
		count := 1
		if strings.Contains(name, "+") {
			count += random.IntN(3)
		}
		var text strings.Builder
		for range count {
			text.WriteString(generate(random, choices[random.IntN(len(choices))]))
		}
		return text.String()
	})
}

func withOperands(command string) string {
	return "<options>; a='<value>' b='<value>'\n" + command + "; echo same line $?\necho next line $?"
}

var commonTemplates = []string{
	`echo -e '<escape+>'`,
	`printf '.<escape+>'`,
	`printf '%b.' '<escape+>'`,
	`printf %s $'<escape+>'`,
	`printf %s. <escape+> "<escape+>" "${u:-<escape+>}"`,
	`v=12; printf %s. "${<fallback><default+>}" "$u"`,
	"v=12; cat <<END\n${<fallback><default+>}\nEND",
	`printf %d. '1<value>'`,
	`ls nope; echo $?; mkdir d; ls -R nope d; echo $?; ls d; echo $?`,
	`seq 3 >f; seq 400 >g; wc <counts> f g; wc <counts> f; wc <counts> <g; cat f | wc <counts>`,
	"cat <<END\n<escape+>\nEND",
	`printf '%s\n' '.<escape+>' | xargs printf %s.`,
	`printf '%s\n' '.<escape+>' | xargs -I@ printf %s. @`,
	`v=<subject>; echo "${v<trim><glob+>}"`,
	`v=<subject>; echo "${v//[<member+>]/X}"`,
	`v=abc; echo "${v/b/<escape+>}"`,
	`case <subject> in <glob+>) echo yes;; *) echo no;; esac`,
	`mkdir d-e; touch d-e/a d-e/b d-e/- d-e/] d-e/1 d-e/!; echo "d-e"/[<member+>]`,
	"echo a | sed '<insert><escape+>.'",
	`echo abc | sed 's/b/<escape+>/'`,
	`echo <subject> | sed 's/<regexp+>/X/'`,
	`echo <subject> | sed -E 's|<regexp>|X|'`,
	`echo <subject> | grep -o -e '<regexp+>'`,
	`echo <subject> | grep -Eo -e '<regexp>'`,
	`echo <subject>Aqex | tr -d '<escape+>'`,
	`echo abc | tr abc '<escape+>'`,
}

// shellTemplates depend on the shell, and on no other program.
var shellTemplates = []string{
	`touch f; v='<fields+>'; set -- p 'q r'; IFS='<ifs>'; printf '<%s>' . <piece>`,
	`v='<fields+>a'; set -- p 'q r'; IFS='<ifs>'; printf '<%s>' . <piece+>`,
	`v='<fields+><fields+>'; IFS='<ifs>'; for word in $v; do echo "<$word>"; done; set -- $v; echo $#`,
	`set -- 'a<fields+>b' 'c<fields>d'; IFS='<ifs>'; printf '<%s>' $@ x$*`,
	`echo <flag+>'<escape+>' '<escape>'`,
	`printf '.<escape+>'; printf %b. '<escape+>'`,
}

var bashTemplates = []string{
	withOperands(`[[ <operand> <test> <operand> ]]`),
	withOperands(`if [[ ! $a <test> 1 || $b <test> 1 ]]; then echo yes; fi`),
	withOperands(`[ "$a" <test> "$b" ]`),
	withOperands(`(( <operand> <operator> <operand> ))`),
	withOperands(`while (( a <operator> 2 )); do echo yes; break; done`),
	withOperands(`let "c = $a <operator> b" d=1; echo $? ${c-} ${d-}`),
	withOperands(`for ((i = 0; i < 2 && i < (<operand>); i++)); do echo $i; done`),
	withOperands(`f() { if [ $((<operand> <operator> <operand>)) -gt 0 ]; then echo yes; fi; }; f`),
	withOperands(`echo "$(echo $((<operand> * 2)); echo rest)"`),
	withOperands(`c=("$a"); (( c[0] <operator> 2 ))`),
	`printf '%s\n' '<escape+>' | { read a b; printf %s. "$a" "$b"; }`,
	`printf '%x %.1f' '<value>' '<value>'`,
	`env printf %d. '<value>'`,
	`seq 3 >f; seq 400 >g; cat f | wc <counts> <input> <input>`,
	`[[ <chain+> <term> ]]; echo $? $n`,
	`[[ <subject> == *<glob+>* ]]`,
	`[[ <subject> =~ <regexp> ]] && echo "$BASH_REMATCH"`,
	`r='<regexp>'; [[ <subject> =~ $r ]] && echo "$BASH_REMATCH"`,
	`v=abc; r='<escape+>'; echo "${v/b/$r}" "${v/b/"$r"}"`,
	`echo <subject> | grep -Po -e '<regexp>'`,
}

// runReference returns the output of a real shell, and whether it succeeded.
func runReference(t *testing.T, shell []string, text string) (output string, ok bool) {
	command := exec.Command(shell[0], append(shell[1:], "-c", text)...)
	command.Dir = t.TempDir()
	command.Env = []string{"PATH=" + os.Getenv("PATH"), "LC_ALL=C.UTF-8"}
	data, err := command.Output()
	if command.ProcessState == nil {
		t.Fatal(err)
	}
	return string(data), err == nil
}

// compareGenerated requires each script to agree with a real shell or to be reported as not simulated.
func compareGenerated(t *testing.T, shell []string, setup string, templates []string) {
	unsupported := 0
	for i, template := range templates {
		random := rand.New(rand.NewPCG(1, uint64(i)))
		compared := 0
		for range *samples {
			text := generate(random, template)
			b := newBox(t).run(t, setup+shell[len(shell)-1]+" -c "+quote(text))
			if b.exit.Code == kernel.StatusNotSimulated && b.exit.NotSimulated != nil {
				unsupported++
				continue
			}
			compared++
			want, ok := runReference(t, shell, text)
			if b.stdout.String() != want || (b.exit.Code == 0) != ok {
				t.Errorf("%s\n got %q, status %d %q\nwant %q, success %v",
					text, &b.stdout, b.exit.Code, &b.stderr, want, ok)
			}
		}
		if compared < *samples/3 {
			t.Errorf("%s: only %d scripts were simulated", template, compared)
		}
	}
	t.Logf("%d scripts, %d not simulated", len(templates)**samples, unsupported)
}

func TestGeneratedScriptsAgreeWithBashAndGNU(t *testing.T) {
	compareGenerated(t, []string{"bash"}, asDebian, slices.Concat(commonTemplates, bashTemplates, shellTemplates))
}

func TestGeneratedScriptsAgreeWithDash(t *testing.T) {
	if _, err := exec.LookPath("dash"); err != nil {
		t.Skip("dash is not installed")
	}
	compareGenerated(t, []string{"dash"}, asDebian, shellTemplates)
}

// The shell of busybox-static prefers its own programs to those in PATH.
func TestGeneratedScriptsAgreeWithBusyBox(t *testing.T) {
	if _, err := exec.LookPath("busybox"); err != nil {
		t.Skip("busybox is not installed")
	}
	compareGenerated(t, []string{"busybox", "sh"}, "", slices.Concat(commonTemplates, shellTemplates))
}

func TestStatusesAgreeWithBashAndGNU(t *testing.T) {
	for _, text := range []string{
		`echo 'set -u; echo $nope' >s; bash s; echo $?; bash <s`,
		`bash -uc 'echo $nope'; echo $?; bash -euc 'echo $nope'; echo $?; bash -c ': ${nope?}'`,
		`set -u; (echo $nope); echo $?; a=$(echo ${nope:?}); echo $?; ( ((nope)) )`,
		`timeout 0.01 sleep 600; echo $?; timeout -s KILL 0.01 sleep 600`,
		`timeout 0.01 sh -c '(sleep 600; echo late); :' | cat`,
		`timeout 600 sh -c 'exit 3'; echo $?; timeout 0 sleep 0.01; echo $?; timeout 600 ./nope`,
		`timeout 600 sh -c 'kill $$'`,
		`bash -uc '((nope))'`,
		`ls nope 2>&1`,
		`timeout soon true; echo $?; timeout 1`,
	} {
		text += "; echo $?"
		b := newBox(t).run(t, asDebian+"bash -c "+quote(text))
		if want, _ := runReference(t, []string{"bash"}, text); b.stdout.String() != want {
			t.Errorf("%s: got %q, %q, want %q", text, &b.stdout, &b.stderr, want)
		}
	}
}
