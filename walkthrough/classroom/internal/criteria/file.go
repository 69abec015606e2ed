package criteria

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"

	"kuberow/walkthrough/classroom/internal/manifests"
)

// A fileCondition expects a file of the submission, such as a Dockerfile.
type fileCondition struct {
	name    string // a pattern for its path
	matches string // a regular expression for its text; empty if any file will do
}

func parseFile(n *node, o Options) (f *fileCondition, err error) {
	if !o.Manifests {
		return nil, n.errorf("file requires \"manifests: true\", because a submitted cluster has none of the student's files")
	}
	f = new(fileCondition)
	for _, key := range n.keys() {
		field := n.fields[key]
		switch key {
		case "file":
			if err := manifests.CheckPattern(field.text); err != nil {
				return nil, field.errorf("file: %v", err)
			}
			f.name = field.text
		case "matches":
			if f.matches, err = field.asText(key); err != nil {
				return nil, err
			}
			if _, err := regexp.Compile(f.matches); err != nil {
				return nil, field.errorf("matches: %v", err)
			}
		default:
			return nil, field.errorf("unknown field %q; write {file: NAME} or {file: NAME, matches: PATTERN}", key)
		}
	}
	return f, nil
}

func (j judge) file(want *fileCondition) Outcome {
	expression := j.named.replace(want.matches, true)
	pattern, err := regexp.Compile("(?m)" + expression)
	if err != nil {
		return unknown("the pattern "+expression+" is invalid", "decide whether "+want.name+" has the expected text")
	}
	var others, unread []string
	for _, name := range j.files.Names() {
		if !manifests.Matches(want.name, name) {
			continue
		}
		text, wasRead := j.files.Text(name)
		switch {
		case want.matches == "" || wasRead && pattern.Match(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))):
			return Outcome{Passed: true, Summary: name}
		case wasRead:
			others = append(others, name)
		default:
			unread = append(unread, name)
		}
	}
	if unread = append(unread, j.files.MayHold(want.name)...); len(unread) > 0 {
		question := "decide whether the work has a file " + want.name
		if want.matches != "" {
			question += " with a match for " + expression
		}
		return unknown(unread[0]+" could not be read", question)
	}
	if others == nil {
		return Outcome{Summary: "Your work has no file " + want.name + "."}
	}
	listed := strings.Join(others[:min(len(others), maxListed)], ", ")
	return Outcome{Summary: fmt.Sprintf("There is no match for %s in %s.", expression, listed)}
}

func unknown(cause, question string) Outcome {
	return Outcome{Summary: "The result is unknown, because " + cause + ".", review: cause + "; " + question}
}
