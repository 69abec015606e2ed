// Command plainlint reports Go statements that put two thoughts on one line. make lint runs it on new files:
//
//	go run ./hack/plainlint FILE...
//
// It exits with status 1 if it has findings, and 2 if a file cannot be parsed.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os"
)

func main() {
	os.Exit(run(os.Args[1:], os.Stderr))
}

func run(paths []string, out io.Writer) (status int) {
	if len(paths) == 0 {
		fmt.Fprintln(out, "usage: plainlint FILE...")
		return 2
	}
	files := token.NewFileSet()
	for _, path := range paths {
		file, err := parser.ParseFile(files, path, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			fmt.Fprintln(out, err)
			status = 2
			continue
		}
		if ast.IsGenerated(file) {
			continue
		}
		for _, found := range check(file) {
			fmt.Fprintf(out, "%s: %s\n", files.Position(found.pos), found.message)
			status = max(status, 1)
		}
	}
	return status
}
