// Package manifests turns students' repositories into Kubernetes objects, and applies them.
//
// [Roster.Find] divides a folder or archive among students, by file names alone. [Submission.Read] reads one student's
// files, and [Parse] finds the objects in them. Files can be ambiguous, so a [Set] has one or more plans, each of which
// a [Client] can apply to a cluster. If that cluster lacks an object, [Set.Explain] looks for it in what was not
// applied.
//
// The files are untrusted. Nothing in them is executed, and no name of a file decides the order of objects.
package manifests
