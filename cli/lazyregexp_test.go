package cli

import (
	"testing"

	"kuberow/internal/base/lazyregexp"
)

// The command line links every package of the product.
func TestLazyPatternsCompile(t *testing.T) {
	if lazyregexp.CompileAll() == 0 {
		t.Error("no package has a lazy pattern")
	}
}
