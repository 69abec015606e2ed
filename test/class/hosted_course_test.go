//go:build linux && class

package class

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/syllabus"
	"kuberow/walkthrough/manual/book"
	"kuberow/walkthrough/manual/passage"
)

var (
	missingTool = regexp.MustCompile(`(?m)sh: .*not found|unknown (command|flag)`)
	failure     = regexp.MustCompile(`(?im)^(error|kuberow:|unable)`)
)

// TestCourseRunsOnTheHub runs the commands of each lesson, lab and chapter of the semester.
func TestCourseRunsOnTheHub(t *testing.T) {
	var names, chapters []string
	for _, week := range syllabus.Semester() {
		for _, e := range week.Exercises {
			names = append(names, e.Name)
		}
		for _, r := range week.Reading {
			if r.InManual() {
				chapters = append(chapters, r.Link)
			}
		}
	}
	h := newHub(t, append(names, "--max-students", "100")...).start()
	run := func(name string, assignment int, follow func(*student)) {
		t.Run(name, func(t *testing.T) {
			s := &student{client: (&hub{t: t, url: h.url}).newClient()} // which fails the subtest
			s.must("join", map[string]string{"code": h.code, "name": "Student " + name})
			s.must("open", map[string]int{"assignment": assignment})
			defer s.must("restart", map[string]bool{"erase": true}) // which removes the container
			follow(s.connect())
		})
	}
	for i, name := range names {
		run(name, i+2, followExercise)
	}
	for _, name := range chapters {
		run(name, 1, func(s *student) { followChapter(s, name) })
	}
}

func followExercise(s *student) {
	s.awaitView(`"pane":["`)
	if !strings.Contains(s.views.String(), `"guessing":true`) {
		followLab(s)
		return
	}
	s.must("action", map[string]string{"action": "guess"})
	s.awaitView(`"guessing":false`)
	for before := s.view(); before.Status.Checks == 0; {
		commands := s.commands()
		out := s.runScript(commands[len(commands)-1])
		step := before.Status.Step
		eventually(s.t, "the next step", func() (bool, any) {
			before = s.view()
			return before.Status.Step > step, out
		})
	}
}

func followLab(s *student) {
	for _, command := range s.commands() {
		if strings.HasPrefix(command, "kubectl edit") {
			s.press(command + "\r")
			s.must("draft", s.awaitDraft("").verdict(false))
			s.awaitView(`"draft":""`)
		} else if out := s.runScript(command); missingTool.MatchString(out) {
			s.t.Errorf("%s\nprinted:\n%s", command, out)
		}
	}
}

// followChapter expects each command to fail only if it does in the book, and each query to return a row.
func followChapter(s *student, name string) {
	text := passage.Hosted(readFile(s.t, walkthrough+"book/"+name+".md"))
	steps, err := book.Steps(text)
	check(s.t, err)
	server := regexp.MustCompile("```sh\n(.*)\n```").FindStringSubmatchIndex(text)
	hasMembers := false
	for _, step := range slices.DeleteFunc(steps, func(step book.Step) bool { return step.Upstream }) {
		if server != nil && !hasMembers && step.Offset > server[0] {
			second := s.secondTerminal()
			second.press(text[server[2]:server[3]] + "\r")
			eventually(s.t, "the members to start", func() (bool, any) {
				out := s.run("for i in 1 2 3; do kubectl --kubeconfig members/$i/kubeconfig get node/node-1; done 2>&1")
				return strings.Count(out, " Ready") == 3, &second.screen
			})
			hasMembers = true
		}
		var out string
		switch step.Kind {
		case book.Command:
			out = s.runScript(step.Text)
		case book.Query:
			out = queryChapter(s, step, hasMembers)
		default:
			continue
		}
		sameOutcome := failure.MatchString(out) == failure.MatchString(step.Output) && (out == "") == (step.Output == "")
		if !sameOutcome || missingTool.MatchString(out) {
			s.t.Errorf("%s\nprinted:\n%s\nwhere the book has:\n%s", step.Text, out, step.Output)
		}
	}
}

// queryChapter runs a query. If the cluster has several members, it waits for a row, because a member that was
// partitioned gets the leader's entries only after the next heartbeat.
func queryChapter(s *student, step book.Step, hasMembers bool) (out string) {
	dir := filepath.Dir(step.Database())
	eventually(s.t, "a row from "+dir, func() (bool, any) {
		out = s.runScript(fmt.Sprintf("kuberow sql --data-dir %s <<'END'\n%s\nEND", dir, step.Text))
		return !hasMembers || out != "" || step.Output == "", step.Text
	})
	return out
}
