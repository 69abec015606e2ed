// Package sqlshell implements kuberow sql, a small replacement for sqlite3.
//
// It reads statements from an argument, a terminal or a pipe, and prints their rows as a table, CSV or JSON.
// It opens cluster.db as any other process does, so it changes the cluster only through the proposal table,
// and it prints the outcome of each proposal.
package sqlshell
