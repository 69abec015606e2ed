// Package ripple tells what a command line caused: every row, who wrote it, and
// which row that one answered.
//
// # Purpose
//
// The file knows for each write which change it reacted to (table request in schema.sql). A ripple is
// all that has one origin. Read gives its rows, Fold makes lines of them that a person can
// take in at a glance, Print draws those in a terminal; the summary of a ripple is one sentence.
//
// # Why this shape
//
// Time runs down, and each writer has a column of its own, always in the same order. So work runs to the
// right, from you by way of the controllers to the nodes, and news comes back to the left. Rows that did the same for the
// same reason are one line with a count. All rows are counted: the last line tells of those that have none.
//
// # Invariants
//
//   - Every edge is a recorded cause: the cause of each row of a line is a row of the line's Up (visible.go).
//   - Lines are in the order of their first rows, and the writes of one object are in order (fold.go).
//   - A summary of repeated rounds has no spec write whose effect is drawn (rounds.go).
//
// # What can be lost
//
// Compaction deletes old rows, and with them parts of old ripples.
package ripple
