package awk

import (
	"errors"
	"strings"
	"testing"
)

const table = "NAME READY AGE\nweb-1 1/1 10\ndb-2  0/1 9\n"

func run(args ...string) (output string, status int, err error) {
	var out strings.Builder
	status, err = Run(args, System{
		Stdin: strings.NewReader(table), Stdout: &out, Stderr: &out,
		ReadFile: func(name string) ([]byte, error) { return []byte(name + ":x"), nil },
	})
	return out.String(), status, err
}

// The expected results are those of Debian's awk.
func TestPrograms(t *testing.T) {
	for _, c := range []struct {
		program, output string
		status          int
	}{
		{`{print $1}`, "NAME\nweb-1\ndb-2\n", 0},
		{`NR>1 && $3>9 {print $1, $NF}`, "web-1 10\n", 0},
		{`NR==2,/db/`, "web-1 1/1 10\ndb-2  0/1 9\n", 0},
		{`!/web/ {n++} END {print n, NR, $1}`, "2 3 db-2\n", 0},
		{`{s+=$3} END {printf "%5.2f|%-4s|%d%%|%c|%x\n", s/NR, "a", 3.9, 65, 255}`, " 6.33|a   |3%|A|ff\n", 0},
		{`{split($2,a,"/"); if (a[1]==a[2]) print "ok"; else print "no"}`, "no\nok\nno\n", 0},
		{
			`BEGIN {FS="[-/]"; OFS=":"} {$1=$1; print; NF=1; print}`,
			"NAME READY AGE\nNAME READY AGE\nweb:1 1:1 10\nweb\ndb:2  0:1 9\ndb\n", 0,
		},
		{
			`{n=gsub(/[0-9]+/, "<&>"); sub("e", "\\&", $1); print n $0}`,
			"0NAME READY AGE\n4w&b-<1> <1>/<1> <10>\n4db-<2>  <0>/<1> <9>\n", 0,
		},
		{`!seen[length($2)]++`, "NAME READY AGE\nweb-1 1/1 10\n", 0},
		{`/web/ {getline; print $(NF-1); exit 3} END {print "end"}`, "0/1\nend\n", 3},
		{`$1 ~ "^d" {next} {print toupper(substr($1,2,3)) index($0,"1")}`, "AME0\nEB-5\n", 0},
		{
			`function f(n) {return n<2 ? 1 : n*f(n-1)} BEGIN {print f(10), 1/3, -2^2, 7%4}`,
			"3628800 0.333333 -4 3\n", 0,
		},
		{
			`function g(a) {a[1,2]=5} BEGIN {g(x); print ((1,2) in x), length(x); delete x; print length(x)}`,
			"1 1\n0\n", 0,
		},
		{`BEGIN {for (i=0;i<9;i++) {if (i==1) continue; if (i==3) break; printf("%s ", i)}}`, "0 2 ", 0},
		{`BEGIN {do i++; while (i<3); while (i--) a[i]; for (k in a) s+=k; print s}`, "3\n", 0},
		{`match($0, /[0-9]\/./) {print RSTART, RLENGTH}`, "7 3\n7 3\n", 0},
		{`BEGIN {print ("10"<"9"), (10<9), (x==0), (x==""), 1 " " 2+3, "3Mi"+1}`, "1 0 1 1 1 5 4\n", 0},
		{`{print $9==0, $3=="10", length}`, "0 0 14\n0 1 12\n0 0 11\n", 0},
		{`BEGIN {print "\x9\101\501\q", ("\\d" ~ /\\d/), ("a.b" ~ /a\.\x62/)}`, "\tAA\\q 1 1\n", 0},
		{`END {exit !(NR==4)}`, "", 1},
	} {
		if output, status, err := run(c.program); output != c.output || status != c.status || err != nil {
			t.Errorf("%s: got %q, %d, %v; want %q, %d", c.program, output, status, err, c.output, c.status)
		}
	}
}

func TestArguments(t *testing.T) {
	output, _, err := run("-F:", "-v", "n=1", "{print $n, NR, FNR}", "a", "n=2", "b")
	if output != "a 1 1\nx 2 1\n" || err != nil {
		t.Errorf("got %q, %v", output, err)
	}
}

func TestUnsupported(t *testing.T) {
	for _, program := range []string{
		`{system("true")}`, `{system ("true")}`, `{print | "sort"}`, `{"date" | getline}`, `{getline < "f"}`,
		`{print > "f"}`, `{print >> "f"}`, `{IGNORECASE=1}`, `{gensub(1, 2, 3)}`, `{RS=""}`, `{`, `{)}`, `"`,
		`/\d/`, `/\bweb/`, `/\Aa/`, `$1 ~ "\\D"`, `/\303/`,
	} {
		_, _, err := run(program)
		if _, ok := errors.AsType[UnsupportedError](err); !ok {
			t.Errorf("%s: got %v", program, err)
		}
	}
}
