// Package lessons holds the lessons of kuberow lesson, one a folder. docs/writing-lessons.md says how one is written.
//
// Purpose: they are text, for people and for walkthrough/classroom/lesson; this file only puts them into the binary.
package lessons

import "embed"

// Files has a folder for each lesson.
//
//go:embed [0-9]*
var Files embed.FS
