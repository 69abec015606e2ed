package shell

import (
	"io"

	"kuberow/simulator/internal/kernel"
)

// Estimates of what the shell's data occupies, in bytes.
const (
	entryCost  = 64   // a variable, function, alias or trap, without its text
	fieldCost  = 16   // a string in a slice, without its text
	frameCost  = 1024 // the stack of one nested statement
	syntaxCost = 32   // the tree for one byte of source
	expandCost = 16   // one byte that may be split into fields
)

func size(fields []string) int {
	n := 0
	for _, field := range fields {
		n += fieldCost + len(field)
	}
	return n
}

func (s *shell) alloc(n int) {
	s.p.Alloc(n)
	s.memory += n
}

// borrow charges memory until the current statement ends.
func (s *shell) borrow(n int) {
	s.alloc(n)
	s.scratch += n
}

// release returns what was borrowed since s.scratch had the value mark.
func (s *shell) release(mark int) {
	s.alloc(mark - s.scratch)
	s.scratch = mark
}

func (s *shell) tooDeep() {
	s.p.Abort(kernel.ReasonNesting, "nested too deeply: the simulated shell allows %d levels", kernel.MaxDepth)
}

// scratchWriter borrows cost bytes for each byte written.
type scratchWriter struct {
	shell *shell
	to    io.Writer
	cost  int
}

func (w scratchWriter) Write(b []byte) (int, error) {
	w.shell.borrow(len(b) * w.cost)
	w.shell.globs.add(string(b), 1)
	return w.to.Write(b)
}
