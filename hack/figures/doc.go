// Package figures writes the figures of the manual and the README from committed results.
//
// The programs test/measure and test/compare each turn a run into a small JSON file, which replaces
// the previous one. A page marks the place of its figures:
//
//	<!-- begin figures: NAME -->
//	<!-- end figures -->
//
// The template NAME in figures.tmpl writes the text between the markers. It depends on nothing but the results, so
// TestManualIsCurrent can check every block without measuring. After you change a template, run make generate.
//
// Every parameter named root is the repository's directory.
package figures

//go:generate go test -vet=off -run TestManualIsCurrent -update
