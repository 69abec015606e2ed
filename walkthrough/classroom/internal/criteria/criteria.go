// Package criteria reads the criteria of a lab.yaml, and compares what they expect with a cluster.
//
// A condition combines and counts expectations (condition.go), each of which is part of an object (expect.go).
// The kind's Go type, or its CRD, gives each field a shape (shape.go). The shape decides which words are operators,
// which expectations can never match (check.go), and how values are compared (compare.go).
// A session judges the criteria in order (session.go). If no object matches, the outcome is the closest one, with its
// differences (judge.go). A grader turns them into feedback (observation.go).
package criteria

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
)

// A Criterion is one entry of criteria. Its JSON form can be parsed again.
type Criterion struct {
	Name    string     `json:"name"`
	Points  float64    `json:"points"`
	Hint    string     `json:"hint,omitempty"`
	Hidden  bool       `json:"hidden,omitempty"`
	Expect  *Condition `json:"expect,omitempty"`
	As      string     `json:"as,omitempty"`
	Run     []string   `json:"run,omitempty"`
	Output  Output     `json:"output,omitzero"`
	Fails   bool       `json:"fails,omitempty"`
	Manual  bool       `json:"manual,omitempty"` // only a person can judge it
	Part    string     `json:"part,omitempty"`
	Blocked bool       `json:"blocked,omitempty"` // a NetworkPolicy must drop the last command's connection

	uses  []string // the words that earlier criteria have under as
	ports []string // those of them whose port it uses
}

// Options describe the lab.
type Options struct {
	// Manifests means that the grader applies the student's work itself. Otherwise it reads a submitted cluster,
	// in which it can run nothing, and whose Secrets have only hashes.
	Manifests bool
	// Namespace is that of an expectation which has a name but no namespace.
	Namespace string
	// Names are the words under names, which as cannot use again.
	Names []string
	// Parts are the names of the lab's parts.
	Parts []string
	// CheckCommand rejects a command that the lab cannot run.
	CheckCommand func(line string) error
}

// Parse reads the list under the key criteria. The caller must have limited the text's aliases.
// Each error starts with a line number.
func Parse(labYAML []byte, o Options) ([]Criterion, error) {
	root, err := parseYAML(labYAML)
	if err != nil {
		return nil, err
	}
	entries := root.fields["criteria"]
	if entries == nil {
		return nil, errors.New("criteria must be written in lower case")
	}
	if entries.form != sequence {
		return nil, entries.errorf("criteria must be a list, in which each entry starts with \"- name:\"")
	}
	if len(entries.items) > maxCriteria {
		return nil, entries.items[maxCriteria].errorf("a lab can have at most %d criteria", maxCriteria)
	}
	var all []Criterion
	isTaken := map[string]bool{}
	for _, entry := range entries.items {
		c, err := parseCriterion(entry, o)
		if err != nil {
			return nil, err
		}
		if isTaken[c.Name] {
			return nil, entry.errorf("two criteria are named %q", c.Name)
		}
		isTaken[c.Name] = true
		all = append(all, c)
	}
	return all, linkNames(all, entries.items)
}

func parseCriterion(entry *node, o Options) (c Criterion, err error) {
	if err := checkLimits(entry); err != nil {
		return c, err
	}
	for _, key := range entry.keys() {
		if err := c.set(key, entry.fields[key], o); err != nil {
			return c, err
		}
	}
	switch {
	case c.Name == "" || entry.fields["points"] == nil:
		err = entry.errorf("a criterion needs a name and points")
	case c.Manual && (c.Expect != nil || c.Run != nil):
		err = entry.errorf("%q is manual, so it cannot have expect or run", c.Name)
	case !c.Manual && c.Expect == nil && c.Run == nil:
		err = entry.errorf("%q needs expect or run, or \"manual: true\"", c.Name)
	case c.Run == nil && (c.Output.text != "" || c.Fails || c.Blocked):
		err = entry.errorf("%q has output, fails or blocked, which require run", c.Name)
	case c.Part == "" && o.Parts != nil && !c.Manual:
		err = entry.errorf("%q needs a part, one of %s", c.Name, strings.Join(o.Parts, ", "))
	case c.Part != "" && !slices.Contains(o.Parts, c.Part):
		err = entry.fields["part"].errorf("parts has no entry named %q", c.Part)
	case c.Fails && !c.Blocked && c.Output.text == "":
		err = entry.fields["fails"].errorf("fails requires output, because a mistyped command fails too")
	case c.As != "" && !c.Expect.isOneObject():
		err = entry.fields["as"].errorf("as requires an expect for one object, without a list, every, none or count")
	}
	return c, err
}

func (c *Criterion) set(key string, n *node, o Options) (err error) {
	switch key {
	case "name":
		c.Name, err = n.asText(key)
	case "hint":
		c.Hint, err = n.asText(key)
	case "output":
		c.Output, err = parseOutput(n)
	case "as":
		c.As, err = parseAs(n, o)
	case "hidden":
		c.Hidden, err = n.asBool(key)
	case "manual":
		c.Manual, err = n.asBool(key)
	case "fails":
		c.Fails, err = n.asBool(key)
	case "blocked":
		c.Blocked, err = n.asBool(key)
	case "part":
		c.Part, err = n.asText(key)
	case "points":
		c.Points, err = parsePoints(n)
	case "run":
		c.Run, err = parseCommands(n, o)
	case "expect":
		c.Expect, err = parseCondition(n, o)
	default:
		err = n.errorf("unknown field %q; expected name, points, hint, hidden, manual, part, expect, as, run, "+
			"output, fails or blocked", key)
	}
	return err
}

func parsePoints(n *node) (float64, error) {
	points, isNumber := numberOf(n.value)
	if !isNumber || math.Abs(points) > math.MaxInt32 {
		return 0, n.errorf("points must be a number such as 3 or 2.5")
	}
	return points, nil
}

func parseCommands(n *node, o Options) (lines []string, err error) {
	if !o.Manifests {
		return nil, n.errorf("run requires \"manifests: true\", because no command can run in a submitted cluster")
	}
	commands := n.items
	if len(commands) == 0 {
		commands = []*node{n}
	}
	for _, command := range commands {
		line, err := command.asText("a command")
		if err != nil {
			return nil, err
		}
		if err := o.CheckCommand(line); err != nil {
			return nil, fmt.Errorf("line %d: run: %w", command.line, err)
		}
		lines = append(lines, line)
	}
	return lines, nil
}
