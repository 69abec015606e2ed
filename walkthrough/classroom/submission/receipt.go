// Package submission writes the file that a student submits for a lab, lesson, drill or scenario. Package lab grades it.
//
// A submission is the cluster's history as compressed rows, without the values of Secrets (submit.go). The file is
// named after its student (student.go), and replaces no file except an earlier submission (file.go).
//
// That is all that a lab needs. The checks of the other exercises send requests, which a grader that only reads a
// submission cannot repeat. Their history is therefore followed by a [Receipt] with the results that the student's
// machine saw. The grader compares it with a [Rubric], and repeats the checks that are queries.
//
// grading.go has the few things that the graders in the packages lab and manifestgrade share.
package submission

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/atomicfile"
)

// ReceiptRow names the row of a submission that holds the receipt as JSON.
const ReceiptRow = "receipt"

// Receipt is the state of an exercise. In a submission, it is untrusted.
type Receipt struct {
	Exercise string            `json:"exercise"` // as in the Rubric
	Student  string            `json:"student"`
	Start    int64             `json:"start"`           // the revision that the student's changes follow
	Now      int64             `json:"now"`             // the cluster's clock, in Unix seconds
	Names    map[string]string `json:"names,omitempty"` // what the exercise's words were replaced with
	Results  map[string]Result `json:"results"`         // by Check.Fact; empty if the exercise was not reached
	Hints    int               `json:"hints"`
	Solution bool              `json:"solution"` // the student viewed it before solving the exercise

	// Version is as in the Rubric, and empty for a drill. Release d4a9d98 wrote and reads only Checksum.
	Version  string   `json:"identity,omitempty"`
	Checksum string   `json:"version,omitempty"` // of a lesson's whole text
	Facts    []string `json:"facts,omitempty"`   // of a lesson's checks, in order, as the student's copy words them

	// NodeFiles names what the student changed on nodes, as NODE:PATH. The history lacks that, and the content may be
	// secret.
	NodeFiles []string `json:"nodeFiles,omitempty"`
}

// Result is the outcome of one check.
type Result struct {
	Passed bool   `json:"passed"`
	Seen   string `json:"seen,omitempty"`
	Broken bool   `json:"broken,omitempty"` // the check could not run, and Seen says why
}

// Rubric is the teacher's copy of an exercise's checks.
type Rubric struct {
	Name      string              // such as lesson-19 or drill-42
	Version   string              // identifies a lesson's setup, steps and checks, but not its prose
	Checksums []string            // of the texts that are known to have that version
	Names     map[string][]string // the words that differ between attempts, with their choices, if they are listed
	Checks    []Check
	// Strict fails a check that the history does not confirm. Otherwise that is only noted, because a query may
	// depend on something that submissions omit, such as Secret values.
	Strict bool
}

// Check is a condition of the exercise, with the words of its files.
type Check struct {
	Fact string
	SQL  string // must return a row; may be empty
}

// Work is a submission that lacks only the student's name.
type Work struct {
	History []byte // compressed, as a lab's submission is
	Receipt Receipt
}

// NewWork reads a cluster's history, as Write does, and hides Secret values in what the receipt's checks saw.
func NewWork(ctx context.Context, members []*sqlx.DB, r Receipt, given ...string) (*Work, error) {
	var history bytes.Buffer
	if err := Write(ctx, members, &history, given...); err != nil {
		return nil, err
	}
	newest, _, err := split(ctx, members)
	if err != nil {
		return nil, err
	}
	known, err := readKnown(ctx, newest, given)
	r.Results = maps.Clone(r.Results)
	for fact, result := range r.Results {
		result.Seen = known.Text(result.Seen)
		r.Results[fact] = result
	}
	return &Work{History: history.Bytes(), Receipt: r}, err
}

// File returns the contents of the submission file. A reader of gzip continues into the second stream.
func (w *Work) File(student string) []byte {
	r := w.Receipt
	r.Student = student
	text, _ := json.Marshal(r) // every field can be encoded, and writes to a buffer do not fail
	file := bytes.NewBuffer(bytes.Clone(w.History))
	packed := gzip.NewWriter(file)
	_ = json.NewEncoder(packed).Encode([]any{ReceiptRow, []string{string(text)}})
	_ = packed.Close()
	return file.Bytes()
}

func keptDir() (string, error) {
	dir, err := os.UserConfigDir()
	return filepath.Join(dir, "kuberow", "solved"), err
}

// Keep saves the work in the user's configuration directory, so that it can be submitted after its cluster is gone.
// kind is lesson or drill.
func (w *Work) Keep(kind string) error {
	dir, err := keptDir()
	if err != nil {
		return err
	}
	dir = filepath.Join(dir, kind)
	text, _ := json.Marshal(w) // every field can be encoded
	path := filepath.Join(dir, w.Receipt.Exercise+".json")
	return atomicfile.Write(path, text, atomicfile.Options{DirPerm: 0o700})
}

// Kept returns the saved work for an exercise, or the newest of its kind if the name is empty.
func Kept(kind, name string) (*Work, error) {
	dir, err := keptDir()
	if err != nil {
		return nil, err
	}
	dir = filepath.Join(dir, kind)
	if name == "" {
		name = newest(dir)
	}
	path := filepath.Join(dir, name+".json")
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("found no solved %s to submit; solve it, or submit unfinished work from its shell",
			strings.TrimSpace(kind+" "+strings.TrimPrefix(name, kind+"-")))
	}
	w := new(Work)
	if err == nil {
		err = json.Unmarshal(text, w)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return w, nil
}

func newest(dir string) (name string) {
	var latest time.Time
	entries, _ := os.ReadDir(dir) // without the directory, nothing was kept
	for _, e := range entries {
		stem, isWork := strings.CutSuffix(e.Name(), ".json")
		if info, err := e.Info(); isWork && err == nil && info.ModTime().After(latest) {
			name = stem
			latest = info.ModTime()
		}
	}
	return name
}
