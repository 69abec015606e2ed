// Package lms understands the file names and gradebooks of learning management systems such as Moodle and Canvas.
package lms

import (
	"regexp"
	"strings"
)

// Uploader is the account that uploaded a file, according to the file's name in a download.
type Uploader struct {
	System string `json:"system"`
	Name   string `json:"name"`
	ID     string `json:"id"`
	Late   bool   `json:"late,omitempty"`
}

const (
	moodle = "Moodle"
	canvas = "Canvas"
)

var (
	moodleName = regexp.MustCompile(`^([^_]+)_(\d+)_assignsubmission_`)  // full name, participant ID
	canvasName = regexp.MustCompile(`^([^\s_]+)_((?i)LATE_)?(\d+)_\d+_`) // lastfirst, user ID, attachment ID
)

// UploaderOf parses a slash-separated path within a download. It returns the zero value for other paths.
// The outermost match counts, because the student chose the names below it.
func UploaderOf(path string) Uploader {
	for part := range strings.SplitSeq(path, "/") {
		if m := moodleName.FindStringSubmatch(part); m != nil {
			return Uploader{System: moodle, Name: m[1], ID: m[2]}
		}
		if m := canvasName.FindStringSubmatch(part); m != nil {
			return Uploader{System: canvas, Name: m[1], ID: m[3], Late: m[2] != ""}
		}
	}
	return Uploader{}
}
