// Package manifestgrade grades one student's repository of manifests, by applying it to an isolated cluster.
//
// Package lab runs a lab's setup once ([Lab.SetUp]), and then calls [Task.Grade] for each student, in a process that
// grades nothing else meanwhile. That has five stages, for each part of the lab (parts.go):
//
//  1. Package manifests finds the objects in the files. If they can be applied in several ways, each plan gets a trial,
//     and the best one counts (judge.go).
//  2. A trial applies its plan to a copy of the lab's cluster (cluster.go), runs the lab's steps (steps.go), and judges
//     the criteria (run.go). The cluster is deterministic, so another run can look at what these must not see, such as
//     the commands of hidden criteria.
//  3. One such run finds the containers that do not stay up, whose readiness earns no points (lasting.go).
//     A cluster in which nothing is about to happen needs none (rest.go).
//  4. A result that rests on a guess is marked as undecided (marks.go). The simulator reports its guesses (guesses.go).
//     To find what rests on a container that did not run, the grader tries the opposite outcome (suppose.go).
//  5. The feedback explains the failures (feedback.go, causes.go, ports.go). It changes no points and no marks.
package manifestgrade
