// Package layout has only tests: of the layers and their guides, of who assigns to the server's settings, and of the
// versions that the modules share. They link almost nothing of kuberow, and make vet runs them first.
package layout
