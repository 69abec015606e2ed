package batch

import (
	"go/build"
	"slices"
	"testing"
)

// A test cannot hide the host's time zone database. The import must be here, not in package main, so that programs
// that embed a cluster get it too.
func TestTimeZonesAreEmbedded(t *testing.T) {
	pkg, err := build.ImportDir(".", 0)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(pkg.Imports, "time/tzdata") {
		t.Error("without time/tzdata, spec.timeZone is rejected on a host that has no time zone database")
	}
}
