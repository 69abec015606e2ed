//go:build nodes && linux

package nodes

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"kuberow/test/e2e"
	"kuberow/test/testbed"
)

// A reader follows a page of the documentation. Comments in the page say what to do, and on which machines:
//
//	<!-- run on w1 w2 -->        Run the block below.
//	<!-- start on cp -->         Leave the block's program running, as in its own terminal.
//	<!-- stop kuberow on cp -->  Press Ctrl-C in that terminal.
//
// An sh block must succeed. The commands of a console block only look at the cluster: each is repeated until it prints
// what the page shows, where "..." stands for any text within a line. A kubeadm join command is replaced with the last
// one that was printed.
type reader struct {
	cluster
	page    string
	running map[string]*testbed.Process // by machine and program
	join    string
}

var step = regexp.MustCompile("(?ms)^<!-- (run|start|stop \\S+) on ([^\n]+) -->\n(?:```(sh|console)\n(.*?)\n```$)?")

func (c cluster) read(page string) *reader {
	return &reader{cluster: c, page: readFile(c.t, repository+"/docs/"+page), running: map[string]*testbed.Process{}}
}

// follow takes the steps of the sections with these headings, or of the whole page.
func (r *reader) follow(headings ...string) {
	r.t.Helper()
	found := 0
	for _, section := range strings.Split(r.page, "\n## ") {
		heading, _, _ := strings.Cut(section, "\n")
		if len(headings) > 0 && !slices.Contains(headings, heading) {
			continue
		}
		found++
		r.t.Log(heading)
		for _, m := range step.FindAllStringSubmatch(section, -1) {
			for _, name := range strings.Fields(m[2]) {
				r.take(r.machine(name), m[1], m[3], m[4])
			}
		}
	}
	if found < len(headings) {
		r.t.Fatalf("the page lacks one of the sections %q", headings)
	}
}

func (r *reader) take(m *testbed.Machine, verb, language, code string) {
	r.t.Helper()
	ctx := r.t.Context()
	switch program, stop := strings.CutPrefix(verb, "stop "); {
	case stop:
		e2e.Must(r.t, r.running[m.Name+" "+program].Stop(ctx, syscall.SIGTERM))
	case code == "":
		r.t.Fatalf("no sh or console block follows <!-- %s on %s -->", verb, m.Name)
	case verb == "start":
		program = strings.Fields(code)[0]
		p, err := m.Start(path.Base(program), code)
		e2e.Must(r.t, err)
		r.running[m.Name+" "+program] = p
	case language == "console":
		for _, exchange := range strings.Split("\n"+code, "\n$ ")[1:] {
			r.look(m, exchange)
		}
	case strings.HasPrefix(code, "kubeadm join"):
		e2e.Must(r.t, r.JoinWith(ctx, m.Name, r.join))
	default:
		out, err := m.Run(ctx, code)
		e2e.Must(r.t, err)
		if join := regexp.MustCompile(testbed.JoinCommand).FindString(out); join != "" {
			r.join = join
		}
	}
}

// look repeats a command until it prints the lines after it. The command continues while a double quote is open.
func (r *reader) look(m *testbed.Machine, exchange string) {
	r.t.Helper()
	command, shown, _ := strings.Cut(exchange, "\n")
	for strings.Count(command, `"`)%2 == 1 && shown != "" {
		var line string
		line, shown, _ = strings.Cut(shown, "\n")
		command += "\n" + line
	}
	pattern := regexp.MustCompile("^" + ellipsis.ReplaceAllString(regexp.QuoteMeta(unpadded(shown)), ".*") + "$")
	e2e.Must(r.t, testbed.Await(r.t.Context(), func() error {
		out, _ := m.Run(r.t.Context(), command) // the page may show an error
		if !pattern.MatchString(unpadded(out)) {
			return mismatch(command, out, shown)
		}
		return nil
	}))
}

var (
	ellipsis = regexp.MustCompile(`(\\\.){3,}`) // after QuoteMeta
	padding  = regexp.MustCompile(`(?m) +$|( ) +|(─)─+`)
)

// unpadded removes what depends on the width of a table's columns.
func unpadded(text string) string { return padding.ReplaceAllString(text, "$1$2") }

func mismatch(command, got, want string) error {
	return fmt.Errorf("%s\nprinted:\n%s\nwant:\n%s", command, got, want)
}
