//go:build !linux

package sqlstore

// fileSystemType is known only on Linux.
func fileSystemType(string) string { return "" }
