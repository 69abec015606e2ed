// Package releasebench has only benchmarks, which compare the working tree with the last release on Linux.
// make bench-release builds both, and runs them.
package releasebench
