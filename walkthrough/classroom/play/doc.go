// Package play runs a private cluster for a lesson, lab or drill ([Desk]), and a shell that uses only that cluster.
//
// The cluster runs in this process. The shell's kubectl, kuberow and sqlite3 are this binary under other names. Each
// sends one [Request] to the session's [Actions], and prints the [Reply]. Startup files can point kubectl at another
// cluster, so the shell applies its settings after them, and exits if it would still run another kubectl (shells.go).
package play
