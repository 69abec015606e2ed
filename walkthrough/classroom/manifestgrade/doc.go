// Package manifestgrade grades one student's repository of manifests, by applying it to an isolated cluster.
//
// Package lab runs a lab's setup once ([Lab.SetUp]), and then calls [Task.Grade] in a process of its own for each
// student. That has four stages:
//
//  1. Package manifests finds the objects in the files. If they can be applied in several ways, each plan gets a trial,
//     and the best one counts (judge.go).
//  2. A trial applies its plan to a copy of the lab's cluster (cluster.go), runs the lab's steps (steps.go), and judges
//     the criteria (run.go). The commands of hidden criteria get a second run of the same deterministic cluster.
//  3. A result that depends on a guess is marked for the teacher's review (marks.go). The simulator reports its guesses
//     (guesses.go). To test one of its own, the grader runs another trial (suppose.go).
//  4. The feedback explains the failures (feedback.go, ports.go). It changes no points and no marks.
package manifestgrade
