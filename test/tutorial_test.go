package test

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

const tutorialPage = "../docs/tutorial.md"

// TestTutorial follows the tutorial in an empty directory, as a user who has only the binary.
func TestTutorial(t *testing.T) {
	needBinary(t)
	r := newReader(t)
	actual := followTutorial(r, readPage(t, tutorialPage))

	// The text draws its conclusions from this output.
	for _, want := range []string{
		`deployment-controller +2 of 2 ready`,
		`(?m)^Likely cause: the selector app=shop matches no pod`,
		`(?m)^\d+ .*admin with kubectl set selector .*web → shop`,
		`(?s)\$ sqlite3 [^│]*FROM kv.*│ admin +│`,
		`│ web +│ app=web +│`,
		`(?m)^web +ClusterIP .*app=web$`,
	} {
		if !regexp.MustCompile(want).MatchString(actual) {
			t.Errorf("no output matches %s:\n%s", want, actual)
		}
	}
	if left, err := os.ReadDir(r.dir); err != nil || len(left) > 0 {
		t.Errorf("the tutorial leaves %v behind: %v", left, err)
	}
	updatePage(t, tutorialPage, actual)
}

// followTutorial returns the page with the actual output.
func followTutorial(r *reader, text string) string {
	const stop = "Press Ctrl-C"
	serving, stopped, ok := strings.Cut(text, stop)
	if !ok {
		r.t.Fatalf("the tutorial does not say %q", stop)
	}
	if !r.t.Run("serving", func(t *testing.T) { // the server stops with this subtest
		r := *r
		r.t = t
		serving = r.follow(serving, r.block)
	}) {
		r.t.FailNow()
	}
	return serving + stop + r.follow(stopped, r.block)
}
