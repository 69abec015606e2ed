package class

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/archive"
)

// Teachers repeat their command to resume a class. So an argument is compared with what it held the last time, and not
// with the stored assignment, which the teacher may have corrected or deleted on their page since.

// origin is a row of the table assignment_origin.
type origin struct {
	Place    string
	Checksum string
	Exam     bool
}

func (o origin) store(tx *sqlx.Tx, assignment int64) error {
	_, err := tx.Exec(`INSERT INTO assignment_origin VALUES (?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET checksum = excluded.checksum, exam = exam OR excluded.exam`,
		assignment, o.Place, o.Checksum, o.Exam)
	return err
}

func (c Config) assignRequests(ctx context.Context) (requests []assignRequest, err error) {
	for i, text := range slices.Concat(c.Assign, c.Exams) {
		a, err := parseAssignment(ctx, text)
		if err != nil {
			return nil, err
		}
		for _, other := range requests {
			if a.hasNameOf(other.assignment) && a.checksum != other.assignment.checksum {
				return nil, fmt.Errorf("%s and %s would both be the %s %s; rename one of them",
					other.argument, archive.Redact(text), a.Kind, a.Name)
			}
		}
		request := assignRequest{assignment: a, argument: archive.Redact(text)}
		request.origin = origin{Place: placeOf(text), Checksum: a.checksum, Exam: i >= len(c.Assign)}
		if request.origin.Exam {
			request.form = settingsForm{Exam: new(true)}
			request.firstMinutes = c.ExamMinutes
		}
		requests = append(requests, request)
	}
	return requests, nil
}

func placeOf(argument string) string {
	_, missing := os.Stat(argument)
	if absolute, err := filepath.Abs(argument); err == nil && missing == nil {
		argument = absolute
	}
	return fmt.Sprintf("%x", sha256.Sum256([]byte(argument)))
}

// assignArguments changes nothing if a name clashes. It leaves exams for Serve, because they need an engine.
func (h *hub) assignArguments(requests []assignRequest) error {
	for i := range requests {
		if err := h.omitRepeated(&requests[i]); err != nil {
			return err
		}
	}
	for _, request := range requests {
		if old := h.replacedBy(request.assignment); request.form.Exam != nil || old != nil && old.Exam {
			h.exams = append(h.exams, request)
		} else if _, err := h.assign(request); err != nil {
			return err
		}
	}
	return nil
}

// omitRepeated reduces a request to what the teacher has changed since they last gave its argument.
func (h *hub) omitRepeated(request *assignRequest) error {
	a := request.assignment
	old := h.replacedBy(a)
	if old == nil {
		return nil
	}
	var earlier []origin
	err := h.db.Select(&earlier, `SELECT place, checksum, exam FROM assignment_origin WHERE assignment = ?`, old.ID)
	if err != nil {
		return err
	}
	if !old.Exam && slices.ContainsFunc(earlier, func(o origin) bool { return o.Exam }) { // undone on the page
		request.form = settingsForm{}
		request.firstMinutes = nil
	}
	samePlace := slices.IndexFunc(earlier, func(o origin) bool { return o.Place == request.origin.Place })
	if samePlace >= 0 { // so that undoing an edit is an edit, whatever another place holds
		earlier = earlier[samePlace : samePlace+1]
	}
	repeated := slices.ContainsFunc(earlier, func(o origin) bool { return o.Checksum == a.checksum })
	switch {
	case old.Deleted:
		h.log.Printf("%s is ignored, because %q was deleted; assign it on the teacher's page to restore it",
			request.argument, old.Title)
	case a.checksum == old.checksum:
	case repeated:
		h.log.Printf("%s has not changed, so the later correction of %q stays", request.argument, old.Title)
	case len(earlier) == 0: // an earlier hub did not record which of the two is newer
		h.log.Printf("%s differs from %q, which stays because it may be a correction; "+
			"to replace it, upload the files or edit them again", request.argument, old.Title)
	case samePlace < 0 && !a.hasTitleOf(old):
		return fmt.Errorf("%s would replace %q, which is also named %s; rename it, or upload it as a correction",
			request.argument, old.Title, old.Name)
	default:
		return nil
	}
	request.assignment = new(*old)
	return nil
}

// editorFile matches the swap and backup files that appear when a teacher opens a file.
var editorFile = regexp.MustCompile(`~$|^\..+\.(sw[a-p]|kate-swp)$|^\.?#|\.(bak|orig|rej|save)$`)

// checksumOf does not depend on how the files were packed, or on what a file manager or an editor left among them.
func checksumOf(files map[string][]byte) string {
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		base := path.Base(name)
		if archive.IsSystemFile(name) || editorFile.MatchString(base) && !mentions(files, base) {
			continue
		}
		_, _ = fmt.Fprintf(sum, "%q %x\n", name, sha256.Sum256(files[name]))
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}

func mentions(files map[string][]byte, word string) bool {
	for _, text := range files {
		if bytes.Contains(text, []byte(word)) {
			return true
		}
	}
	return false
}
