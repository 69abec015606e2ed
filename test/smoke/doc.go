// Package smoke tests a built binary on the system that runs the test: the quick start, a restart after a kill, a lab
// and a lesson. It needs only the binary that KUBEROW names, so it also runs on macOS, on Windows and under Wine
// (make test-windows).
package smoke
