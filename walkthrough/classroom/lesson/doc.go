// Package lesson runs interactive lessons: a question, a guess, guided commands, and an exercise that is checked
// against the cluster's database. docs/writing-lessons.md describes the format.
//
// A [Lesson] is parsed from a README.md and a lesson.yaml. An [Attempt] is one student's cluster and position in it.
// Each command in the student's shell sends a request (actions.go), and prints the reply: the next step (step.go),
// the checks that changed (check.go) or help. A [Session] owns the terminal, and saves and resumes attempts.
// Saved work outlives a change of the prose, because it refers to the lesson's identity (identity.go).
// [Test] runs a lesson's sample answers through the same code.
package lesson
