package lab

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/internal/criteria"
)

// hasTwoQueries reports whether the students' query is not the teacher's.
func (l *Lab) hasTwoQueries() bool {
	return l.files["grade.sql"] != nil && l.checkQuery() != nil && !bytes.Equal(l.checkQuery(), l.files["grade.sql"])
}

// learnPublicRows runs the students' check on one graded submission, because only its result shows which rows it has.
func (l *Lab) learnPublicRows(c *Class, g Grading, check func(file string) ([]verdict, error)) error {
	sample := c.sample()
	if !g.Feedback || !l.hasTwoQueries() || sample.Results == nil {
		return nil
	}
	verdicts, err := check(sample.File)
	if err != nil {
		return fmt.Errorf("run check.sql: %w", err)
	}
	c.check = verdicts[0].Handin
	return nil
}

// Hide keeps from the students' feedback the hidden criteria, and the rows of a query that their check does not return.
// The class must come from grading with Feedback. If the check failed, no row is shown, and [Class.Err] reports that.
func (l *Lab) Hide(c *Class) {
	for _, r := range c.sample().Results {
		i := slices.IndexFunc(l.criteria, func(c criteria.Criterion) bool { return c.Name == r.Criterion })
		isChecked := slices.ContainsFunc(c.check.Results, func(row Result) bool { return row.Criterion == r.Criterion })
		if i >= 0 && l.criteria[i].Hidden || i < 0 && l.hasTwoQueries() && !isChecked {
			c.hidden = append(c.hidden, r.Criterion)
		}
	}
	if c.check.Refused != "" {
		c.feedbackErr = fmt.Errorf("the feedback omits every row of grade.sql, because check.sql failed for %s: %s",
			plain(c.check.Student, 64), plain(c.check.Refused, 0))
	}
}

// feedbackFor returns what a student gets to read.
func (c *Class) feedbackFor(h *Handin) string {
	var text strings.Builder
	h.print(&text, c.hidden)
	return text.String()
}

// A FeedbackFolder gets a file for each student.
type FeedbackFolder struct {
	dir   string
	files ownFiles
}

// OpenFeedback rejects a folder among the submissions. It need not exist, but its parent must.
func (l *Lab) OpenFeedback(dir, submissions string, cache *Cache) (*FeedbackFolder, error) {
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return nil, fmt.Errorf("%s is not a folder; the feedback has a file for each student", dir)
	}
	inside, err := isInside(dir, submissions)
	if err != nil {
		return nil, fmt.Errorf("find the folder for feedback: %w", err)
	}
	if inside {
		return nil, fmt.Errorf("the feedback %s would be among the submissions; keep it outside %s", dir, submissions)
	}
	return &FeedbackFolder{dir, ownFiles{cache, "feedback " + l.Name}}, nil
}

// Write keeps the files that someone has edited, and reports them to log.
func (f *FeedbackFolder) Write(c *Class, log io.Writer) error {
	if err := os.MkdirAll(f.dir, 0o700); err != nil {
		return fmt.Errorf("write the feedback: %w", err)
	}
	var kept []string
	var failed []error
	taken := map[string]bool{}
	for _, h := range c.Handins {
		path := filepath.Join(f.dir, feedbackName(&h, taken))
		text := []byte(c.feedbackFor(&h))
		if old, _ := os.ReadFile(path); bytes.Equal(old, text) {
			continue
		}
		if f.files.mayWrite(path) {
			failed = append(failed, f.files.write(path, text))
		} else {
			kept = append(kept, path)
		}
	}
	if err := errors.Join(failed...); err != nil {
		return fmt.Errorf("write the feedback: %w", err)
	}
	section(log, "feedback that was edited, and is not updated until you move or delete it", kept)
	_, err := fmt.Fprintf(log, "\nWrote the feedback of %s to %s.\n", plural(float64(len(c.Handins)-len(kept)), "student"), f.dir)
	return err
}

// feedbackName returns a name that is safe and distinct on every file system. A student may have chosen their own.
func feedbackName(h *Handin, taken map[string]bool) string {
	name := h.Student
	if h.Uploader.ID != "" && h.Uploader.ID != h.Student {
		name = screen.Cut(name, 30) + "_" + h.Uploader.ID
	}
	isOther := func(r rune) bool { return !unicode.In(r, unicode.L, unicode.N, unicode.M) && r != '_' }
	name = strings.Join(append(strings.FieldsFunc(screen.Cut(norm.NFC.String(name), 56), isOther), "feedback"), "-")
	unique := name
	for n := 2; taken[strings.ToLower(unique)]; n++ {
		unique = fmt.Sprint(name, "-", n)
	}
	taken[strings.ToLower(unique)] = true
	return unique + ".txt"
}
