// Crosscheck type-checks the program in the current directory for other platforms:
//
//	go run ./hack/crosscheck darwin/arm64 windows/amd64
//
// go build and go vet first compile every dependency for the platform. This reads only their declarations.
package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/tools/go/packages"
)

func main() {
	log.SetFlags(0)
	dir, err := os.Getwd()
	if err != nil {
		log.Fatal(err)
	}
	for _, platform := range os.Args[1:] {
		if err := check(dir, platform); err != nil {
			log.Fatalf("%s: %v", platform, err)
		}
		fmt.Println(platform, "type-checks")
	}
}

func check(dir, platform string) error {
	system, arch, _ := strings.Cut(platform, "/")
	config := &packages.Config{
		Mode: packages.NeedImports | packages.NeedDeps | packages.NeedTypes | packages.NeedSyntax | packages.NeedModule,
		Dir:  dir,
		Env:  append(os.Environ(), "GOOS="+system, "GOARCH="+arch, "CGO_ENABLED=0"),
		ParseFile: func(files *token.FileSet, name string, source []byte) (*ast.File, error) {
			file, err := parser.ParseFile(files, name, source, parser.SkipObjectResolution)
			if err == nil && !strings.HasPrefix(name, dir+string(filepath.Separator)) {
				dropBodies(file)
			}
			return file, err
		},
	}
	program, err := packages.Load(config, ".")
	if err != nil {
		return err
	}
	var problems []error
	for p := range packages.Postorder(program) {
		ours := p.Module != nil && p.Module.Main
		for _, problem := range p.Errors {
			if ours || problem.Kind != packages.TypeError { // without its bodies, a dependency has unused imports
				problems = append(problems, problem)
			}
		}
	}
	return errors.Join(problems...)
}

func dropBodies(file *ast.File) {
	for _, declaration := range file.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok {
			function.Body = nil
		}
	}
}
