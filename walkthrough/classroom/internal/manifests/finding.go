package manifests

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
)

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

// NewFinding shortens a long subject or message.
func NewFinding(kind, subject, message string) Finding {
	return Finding{kind, screen.Cut(subject, maxMessage), screen.Cut(message, maxMessage)}
}

func (f Finding) String() string { return f.Type + ": " + f.Subject + ": " + f.Message }

// FoldSkipped returns one finding for many skipped files, with a few of the names for each reason.
func FoldSkipped(skipped []Finding) Finding {
	const named = 2
	files := map[string]bool{}
	byReason := map[string][]string{}
	for _, f := range skipped {
		reason, _, _ := strings.Cut(f.Message, ": ") // without a parser's error
		byReason[reason] = slices.Compact(append(byReason[reason], f.Subject))
		files[f.Subject] = true
	}
	var groups []string
	for _, reason := range slices.Sorted(maps.Keys(byReason)) {
		names := byReason[reason]
		list := strings.Join(names[:min(len(names), named)], ", ")
		if len(names) > named {
			list += fmt.Sprintf(" and %d more", len(names)-named)
		}
		groups = append(groups, list+" ("+reason+")")
	}
	subject := skipped[0].Subject
	if len(files) > 1 {
		subject = fmt.Sprint(len(files), " files")
	}
	return NewFinding(Skipped, subject, strings.Join(groups, "; "))
}
