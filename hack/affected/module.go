package main

import (
	"encoding/json"
	"go/scanner"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	modulePath = "kuberow"
	binaryDir  = "."
	agentDir   = "docker/internal/agent/cmd"
	embedsDir  = "docker/internal/agent/embedded"
)

// module holds the packages of the root module by directory. All paths are relative to the repository, with slashes.
type module map[string]*pkg

type pkg struct {
	imports     []string // directories of packages that it imports, embeds or runs
	testImports []string // the same, for its tests
	embeds      []string // files
	reads       []string // prefixes of the paths outside its directory that its tests name
	tests       []string // the names of its test functions
	hasTests    bool
}

// listed is a package as go list describes it.
type listed struct {
	ImportPath                         string
	GoFiles, TestGoFiles, XTestGoFiles []string
	Imports, TestImports, XTestImports []string
	EmbedFiles                         []string
}

func loadModule() (module, error) {
	// With -e, a package that does not compile is still listed, and its test reports the error.
	const fields = "ImportPath,GoFiles,TestGoFiles,XTestGoFiles,Imports,TestImports,XTestImports,EmbedFiles"
	out, err := output("go", "list", "-e", "-json="+fields, "./...")
	if err != nil {
		return nil, err
	}
	m := module{}
	for decoder := json.NewDecoder(strings.NewReader(out)); decoder.More(); {
		var l listed
		if err := decoder.Decode(&l); err != nil {
			return nil, err
		}
		dir, _ := directory(l.ImportPath)
		m[dir], err = newPackage(dir, l)
		if err != nil {
			return nil, err
		}
	}
	return m, nil
}

func newPackage(dir string, l listed) (*pkg, error) {
	testFiles := slices.Concat(l.TestGoFiles, l.XTestGoFiles)
	p := &pkg{
		imports:     directories(l.Imports),
		testImports: directories(slices.Concat(l.TestImports, l.XTestImports)),
		hasTests:    len(testFiles) > 0,
	}
	for _, file := range l.EmbedFiles {
		p.embeds = append(p.embeds, path.Join(dir, file))
	}
	if dir == embedsDir {
		p.imports = append(p.imports, agentDir)
	}

	// Two dependencies are not imports. Both show in string literals: the variable that names the built binary, and
	// relative paths.
	literals, err := stringLiterals(dir, l.GoFiles)
	if err != nil {
		return nil, err
	}
	testLiterals, err := stringLiterals(dir, testFiles)
	if err != nil {
		return nil, err
	}
	p.tests, err = testNames(dir, testFiles)
	if err != nil {
		return nil, err
	}
	if isEndToEnd(dir) && slices.Contains(literals, "KUBEROW") {
		p.imports = append(p.imports, binaryDir)
	}
	if isEndToEnd(dir) && slices.Contains(testLiterals, "KUBEROW") {
		p.testImports = append(p.testImports, binaryDir)
	}
	for _, literal := range testLiterals {
		if prefix, ok := pathPrefix(dir, literal); ok {
			p.reads = append(p.reads, prefix)
		}
	}
	if dir == endToEndDir {
		inputs, err := scriptInputs()
		if err != nil {
			return nil, err
		}
		p.reads = append(p.reads, inputs...)
	}
	return p, nil
}

var testDeclaration = regexp.MustCompile(`\nfunc (Test\w*)\(`)

func testNames(dir string, files []string) ([]string, error) {
	var names []string
	for _, name := range files {
		source, err := os.ReadFile(path.Join(dir, name))
		if err != nil {
			return nil, err
		}
		for _, match := range testDeclaration.FindAllSubmatch(source, -1) {
			names = append(names, string(match[1]))
		}
	}
	return names, nil
}

var belowRoot = regexp.MustCompile(`\$\{?ROOT\}?/([\w./-]*)`)

// scriptInputs returns the paths in the repository that the end-to-end scripts name.
func scriptInputs() ([]string, error) {
	scripts, err := filepath.Glob(endToEndDir + "/testdata/script/*.txtar")
	if err != nil {
		return nil, err
	}
	var inputs []string
	for _, script := range scripts {
		text, err := os.ReadFile(script)
		if err != nil {
			return nil, err
		}
		for _, match := range belowRoot.FindAllSubmatch(text, -1) {
			inputs = append(inputs, string(match[1]))
		}
	}
	return inputs, nil
}

// pathPrefix resolves a literal such as "../docs/*.md" to what all the paths that it can stand for start with.
func pathPrefix(dir, literal string) (string, bool) {
	if literal != ".." && !strings.HasPrefix(literal, "../") {
		return "", false
	}
	// Many tests use ".." as an invalid name. In a top-level package, it would select them for every change.
	if literal == ".." && path.Dir(dir) == "." {
		return "", false
	}
	prefix := path.Join(dir, literal)
	if wildcard := strings.IndexAny(prefix, "*?[%"); wildcard >= 0 {
		prefix = prefix[:wildcard]
	}
	if prefix == "." {
		return "", true
	}
	return prefix, true
}

func stringLiterals(dir string, files []string) ([]string, error) {
	var literals []string
	for _, name := range files {
		source, err := os.ReadFile(path.Join(dir, name))
		if err != nil {
			return nil, err
		}
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile(name, -1, len(source)), source, nil, 0)
		for {
			_, kind, text := s.Scan()
			if kind == token.EOF {
				break
			}
			if value, err := strconv.Unquote(text); kind == token.STRING && err == nil {
				literals = append(literals, value)
			}
		}
	}
	return literals, nil
}

// directory returns false for a package of another module.
func directory(importPath string) (string, bool) {
	if importPath == modulePath {
		return ".", true
	}
	return strings.CutPrefix(importPath, modulePath+"/")
}

func directories(importPaths []string) []string {
	var dirs []string
	for _, importPath := range importPaths {
		if dir, ok := directory(importPath); ok {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

// owner returns the nearest package that contains a file.
func (m module) owner(file string) string {
	dir := path.Dir(file)
	for dir != "." && m[dir] == nil {
		dir = path.Dir(dir)
	}
	return dir
}

// inNestedModule reports whether there is a go.mod between a file and the root.
func inNestedModule(file string) bool {
	for dir := path.Dir(file); dir != "."; dir = path.Dir(dir) {
		if _, err := os.Stat(path.Join(dir, "go.mod")); err == nil {
			return true
		}
	}
	return false
}
