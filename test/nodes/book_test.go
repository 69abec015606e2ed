//go:build nodes && linux

package nodes

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/test/e2e"
	"kuberow/walkthrough/manual/book"
)

// TestBookOnUpstream follows the book's sections "On real Kubernetes" on upstream's control plane, without kuberow.
func TestBookOnUpstream(t *testing.T) {
	chapters, err := filepath.Glob(filepath.Join(repository, book.Dir, "[1-9]-*.md"))
	e2e.Must(t, err)
	chapters = slices.DeleteFunc(chapters, func(file string) bool { return filepath.Base(file) == book.Mystery+".md" })
	if len(chapters) != 9 {
		t.Fatalf("found the chapters %q", chapters)
	}
	plane := startUpstream(t)
	chapters[7], chapters[8] = chapters[8], chapters[7] // chapter 8 leaves etcd without a quorum
	for _, file := range append([]string{"testdata/book-claims.md"}, chapters...) {
		plane.await("kubectl delete deployment/shop configmap/prices --ignore-not-found")
		t.Run(filepath.Base(file), func(t *testing.T) { followOnUpstream(t, plane, file) })
	}
}

// TestBookExperimentsOnUpstream repeats what the chapters do on kuberow.
func TestBookExperimentsOnUpstream(t *testing.T) {
	followOnUpstream(t, startUpstream(t), "testdata/book-experiments.md")
}

// readOnly matches the commands that are repeated until the controllers have caught up.
var readOnly = regexp.MustCompile(`^(kubectl|etcdctl) get `)

func followOnUpstream(t *testing.T, plane *upstream, file string) {
	text, err := os.ReadFile(file)
	e2e.Must(t, err)
	steps, err := book.Steps(string(text))
	e2e.Must(t, err)
	words := varyingWords{}
	commands := 0
	for _, step := range steps {
		switch {
		case !step.Upstream:
		case step.Kind == book.Varies:
			for word := range strings.FieldsSeq(step.Text) {
				words[word] = ""
			}
		case step.Kind == book.Action:
			plane.do(step.Text)
		default:
			commands++
			var patience time.Duration
			if readOnly.MatchString(step.Text) {
				patience = 2 * time.Minute
			}
			err := e2e.Retry(patience, func() error {
				output, err := plane.run(words.substitute(step.Text))
				if words.match(step.Output, output) && (err == nil || output != "") {
					return nil
				}
				return fmt.Errorf("%s\nshows:\n%sbut printed:\n%s", step.Text, words.substitute(step.Output), output)
			})
			if err != nil {
				t.Error(err)
			}
		}
	}
	if commands == 0 {
		t.Error("the chapter has no experiment for upstream")
	}
}

// varyingWords maps a printed word to this run's, once that is known. Words that are equal in the chapter must be
// equal in the run, and different ones must differ.
type varyingWords map[string]string

var bookWord = regexp.MustCompile(`[\w.-]+|[^\w.-]`)

func (v varyingWords) substitute(text string) string {
	return bookWord.ReplaceAllStringFunc(text, func(word string) string { return cmp.Or(v[word], word) })
}

func (v varyingWords) match(printed, output string) bool {
	want := bookWord.FindAllString(printed, -1)
	got := bookWord.FindAllString(output, -1)
	learned := maps.Clone(v)
	for i, word := range want[:min(len(want), len(got))] {
		value, varies := learned[word]
		if varies && value == "" && !slices.Contains(slices.Collect(maps.Values(learned)), got[i]) {
			learned[word] = got[i]
		}
	}
	if learned.substitute(printed) != output {
		return false
	}
	maps.Copy(v, learned)
	return true
}

func TestBookWordsVaryConsistently(t *testing.T) {
	for output, want := range map[string]bool{
		"7 (9) 7 v2": true, "7 (9) 8 v2": false, "7 (7) 7 v2": false, "7 (9) 7 v3": false, "7 (9)": false,
	} {
		if got := (varyingWords{"41": "", "42": ""}).match("41 (42) 41 v2", output); got != want {
			t.Errorf("%q matches: %v", output, got)
		}
	}
}
