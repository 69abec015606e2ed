package manifests

import "kuberow/internal/base/screen"

// A Finding tells the student and the teacher what happened to a part of a submission.
type Finding struct {
	Type    string `json:"type"`
	Subject string `json:"subject"` // a file, an object or an image
	Message string `json:"message"`
}

// The types of findings.
const (
	Rejected = "rejected"
	Conflict = "conflict"
	Failing  = "failing"
	Assumed  = "assumed"
	NotRun   = "not run"
	Skipped  = "skipped"
)

// Types lists the types of findings, most important first.
var Types = []string{Rejected, Conflict, Failing, Assumed, NotRun, Skipped}

// maxMessage bounds a message, which may quote a whole manifest.
const maxMessage = 600

func newFinding(kind, subject, message string) Finding {
	return Finding{kind, screen.Cut(subject, maxMessage), screen.Cut(message, maxMessage)}
}

func (f Finding) String() string { return f.Type + ": " + f.Subject + ": " + f.Message }
