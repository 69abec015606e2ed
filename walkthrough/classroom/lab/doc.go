// Package lab runs, submits, grades and tests labs: graded exercises on a private cluster.
//
// A lab is a folder (source.go) whose object names differ for each student (attempt.go). Its setup ends by writing
// a marker object, which records the student and the lab's version (marker.go). A submission is the cluster's history
// as rows (handin.go), and one SQL query over that history grades it.
//
//	Student  start.go, starter.go, check.go, handin.go
//	Author   new.go, try.go, pack.go
//	Grader   collect.go, grade.go, judge.go, report.go, export.go, gradebook.go, decisions.go, inspect.go, receipt.go
//
// A lab can instead be answered with a repository of manifests, which package manifestgrade grades (manifests.go).
//
// Submissions are untrusted, and are only read. They contain no schema or statements: their rows are validated and
// loaded into a new database (receive.go), in a separate process with time and memory limits.
package lab
