//go:build !unix

package pager

// inputPending cannot tell: a Windows console also queues events that are not text, such as the release of Enter.
func inputPending(int) bool { return false }
