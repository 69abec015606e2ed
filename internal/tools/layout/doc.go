// Package layout has only tests: of the imports between layers, and of the versions that the modules share. They
// compile almost nothing of kuberow, so make vet runs them first.
package layout
