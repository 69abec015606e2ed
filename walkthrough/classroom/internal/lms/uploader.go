// Package lms understands the file names and gradebooks of learning management systems: Moodle, Canvas,
// Blackboard, Brightspace, ILIAS, Gradescope and GitHub Classroom.
package lms

import (
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// Uploader is the account that uploaded a file, according to the file's name in a download.
type Uploader struct {
	System string `json:"system"`
	Name   string `json:"name"`
	ID     string `json:"id"`
	Late   bool   `json:"late,omitempty"`
}

const (
	moodle      = "Moodle"
	canvas      = "Canvas"
	blackboard  = "Blackboard"
	brightspace = "Brightspace"
	ilias       = "ILIAS"
	github      = "GitHub Classroom"
	gradescope  = "Gradescope"
)

var (
	moodleName = lazyregexp.New(`^([^_]+)_(\d+)_assignsubmission_`)  // full name, participant ID
	canvasName = lazyregexp.New(`^([^\s_]+)_((?i)LATE_)?(\d+)_\d+_`) // lastfirst, user ID, attachment ID

	// With anonymous grading, an ID of five letters and digits replaces the name and the user ID.
	anonymousCanvasName = lazyregexp.New(`^(LATE_)?(anon_[A-Za-z0-9]{5})_\d+_`)
	// The assignment and the username can both contain underscores, so together they are the ID.
	blackboardName = lazyregexp.New(`^(.+?_[^_]+)_attempt_\d{4}(?:-\d\d){5}_`)
	// User ID, assignment ID, a name that may begin with the username, and a date in the teacher's language
	brightspaceName = lazyregexp.New(`^(\d+)-\d+ - (.+?) ?- ([^-]*\d{4}.*)`)
	// A folder: last name, first name, login and user ID
	iliasName = lazyregexp.New(`(?:^|/)[^_/]+_[^_/]+_([^/]+)_(\d+)/`)
)

// UploaderOf parses a slash-separated path within a download. It returns the zero value for other paths.
// The outermost match counts, because the student chose the names below it.
func UploaderOf(path string) Uploader {
	for part := range strings.SplitSeq(path, "/") {
		if m := brightspaceName().FindStringSubmatch(part); m != nil {
			return Uploader{System: brightspace, Name: m[2], ID: m[1]}
		}
		if m := moodleName().FindStringSubmatch(part); m != nil {
			return Uploader{System: moodle, Name: m[1], ID: m[2]}
		}
		if m := anonymousCanvasName().FindStringSubmatch(part); m != nil {
			return Uploader{System: canvas, Name: m[2], ID: m[2], Late: m[1] != ""}
		}
		// Blackboard's week_1_4711_attempt_DATE begins as a file of Canvas does.
		if m := canvasName().FindStringSubmatch(part); m != nil && !strings.HasPrefix(part[len(m[0]):], "attempt_2") {
			return Uploader{System: canvas, Name: m[1], ID: m[3], Late: m[2] != ""}
		}
		if m := blackboardName().FindStringSubmatch(part); m != nil {
			return Uploader{System: blackboard, Name: m[1][strings.LastIndex(m[1], "_")+1:], ID: m[1]}
		}
	}
	// This comes last, because a teacher's own folder can have the same shape.
	if m := iliasName().FindStringSubmatch(path); m != nil {
		return Uploader{System: ilias, Name: m[1], ID: m[2]}
	}
	return Uploader{}
}

// UploadedName returns the name of a file in a download without the prefix that the LMS added. It returns "" if the
// name has no prefix, or is that of an account's folder.
func UploadedName(name string) string {
	switch UploaderOf(name).System {
	case moodle:
		_, uploaded, _ := strings.Cut(name, "_assignsubmission_file_")
		return uploaded
	case canvas:
		if prefix := anonymousCanvasName().FindString(name); prefix != "" {
			return name[len(prefix):]
		}
		return canvasName().ReplaceAllString(name, "")
	case blackboard:
		return blackboardName().ReplaceAllString(name, "")
	}
	return ""
}

// canvasCopy matches the number or UUID that Canvas puts before the extensions of a name that was uploaded before.
var canvasCopy = lazyregexp.New(`-(?:\d+|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})((?:\.\w+)*)$`)

// WithoutCopySuffix returns a file's name without what the LMS adds to a resubmission, as in web-1.yaml.
// The student may also have chosen such a name.
func (u Uploader) WithoutCopySuffix(name string) string {
	if u.System != canvas {
		return name
	}
	return canvasCopy().ReplaceAllString(name, "$1")
}
