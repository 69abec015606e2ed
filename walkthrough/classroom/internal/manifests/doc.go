// Package manifests turns students' repositories into Kubernetes objects, and applies them.
//
// [Roster.Find] divides a folder or archive among students, by file names alone. [Submission.Read] reads one student's
// files, and [Parse] finds the objects in them. Files can be ambiguous, so a [Set] has one or more plans, each of which
// a [Client] can apply to a cluster. Each definition that is rejected gets the place and the cause of its mistakes.
//
// The files are untrusted. Nothing in them is executed, and no name of a file decides the order of objects.
package manifests
