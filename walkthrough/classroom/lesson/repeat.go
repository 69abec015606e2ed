package lesson

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/server/datadir"
	"kuberow/walkthrough/classroom/play"
)

// Members that restart elect a leader and catch up, which undoes what a lesson's simulated fault has caused: a second
// leader, or logs that disagree. An attempt therefore resumes at the command that injected the fault. It keeps its
// cluster and its files.

var faultCommands = []string{"partition", "pause", "drop", "delay"}

// beforeFault returns the position of the earliest completed command whose fault the lesson has not healed.
func (l *Lesson) beforeFault(s savedAttempt) (step, typed int, found bool) {
	if l.Members < 2 || s.Step == len(l.steps)-1 { // in the exercise, the faults are the student's
		return 0, 0, false
	}
	for i, one := range l.steps[:s.Step+1] {
		for j, c := range one.commands {
			if i == s.Step && j == s.Typed {
				break
			}
			switch verb := raftVerb(c.line); {
			case verb == "heal":
				found = false
			case slices.Contains(faultCommands, verb) && !found:
				step = i
				typed = j
				found = true
			}
		}
	}
	return step, typed, found
}

// raftVerb returns the subcommand of kuberow raft, or "" for another command.
func raftVerb(line string) string {
	words, _ := play.Words(line) // a line that does not parse was never completed
	if len(words) < 3 || words[0] != "kuberow" || words[1] != "raft" {
		return ""
	}
	return words[2]
}

// rewind returns the attempt as it can resume. If that is at an earlier command, it heals the stopped cluster.
func (l *Lesson) rewind(ctx context.Context, s savedAttempt) (savedAttempt, error) {
	step, typed, found := l.beforeFault(s)
	if !found {
		return s, nil
	}
	s.Reached = max(s.Reached, l.commandsBefore(s.Step)+s.Typed)
	s.Step = step
	s.Typed = typed
	// A name such as that of the isolated member may have another value this time.
	earlier := slices.Clone(l.Setup)
	for _, one := range l.steps {
		for _, c := range one.commands {
			earlier = append(earlier, c.line)
		}
	}
	used := strings.Join(earlier[:len(l.Setup)+l.commandsBefore(step)+typed], "\n")
	s.Names = maps.Clone(s.Names)
	maps.DeleteFunc(s.Names, func(word, _ string) bool {
		return l.Names[word].Query != "" && !strings.Contains(used, word)
	})
	_, err := datadir.LiftFaults(ctx, filepath.Join(s.dir, clusterDir))
	return s, err
}

// completed counts the guided commands before the current one.
func (a *Attempt) completed() int { return a.commandsBefore(a.step) + a.typed }

// repeating reports whether the student had completed the current command before the members restarted.
func (a *Attempt) repeating() bool { return a.completed() < a.reached }

func (a *Attempt) repeatNotice() string {
	if !a.repeating() {
		return ""
	}
	return a.on.Markdown(fmt.Sprintf("**The lesson repeats from step %d.** You were at step %d, but the members have "+
		"restarted, which ended the simulated fault. Your files and objects are kept, so a command may report that "+
		"its object already exists.", a.completed()+1, a.reached+1))
}
