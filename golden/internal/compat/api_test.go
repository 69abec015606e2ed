//go:build compat

package compat

import (
	"go/types"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

func TestGoAPI(t *testing.T) {
	for _, change := range incompatibleChanges(t, *releaseDir, currentDir) {
		// An error message and the current schema version. Programs refer to both by name.
		if !strings.HasPrefix(change, "./sqlstore.Damaged: value changed ") &&
			!strings.HasPrefix(change, "./sqlstore.SchemaVersion: value changed ") {
			t.Error(change)
		}
	}
}

func TestChangeBehindAliasIsFound(t *testing.T) {
	released := module(t, map[string]string{
		"p/p.go": "package p\ntype Kept struct{ A int }\ntype Changed struct{ A, B int }\nfunc F(Kept) {}",
	})
	current := module(t, map[string]string{
		"internal/q/q.go": "package q\ntype Kept struct{ A int }\ntype Changed struct{ A int }",
		"p/p.go":          `package p; import "kuberow/internal/q"; type (Kept = q.Kept; Changed = q.Changed); func F(Kept) {}`,
	})
	got := incompatibleChanges(t, released, current)
	want := []string{"./p.Changed.B: removed"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// module writes files into a new module, which is named kuberow unless files has a go.mod.
func module(t *testing.T, files map[string]string) string {
	t.Helper()
	tree := fstest.MapFS{"go.mod": {Data: []byte("module kuberow\ngo 1.26.0\n")}}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, tree); err != nil {
		t.Fatal(err)
	}
	return dir
}

func incompatibleChanges(t *testing.T, releasedDir, currentDir string) (messages []string) {
	t.Helper()
	released := publicPackages(t, releasedDir)
	current := publicPackages(t, currentDir)
	for path, pkg := range current {
		if released[path] == nil {
			messages = append(messages, path+": new packages belong under an internal folder")
			continue
		}
		undoMoves(released[path], pkg)
	}
	report := apidiff.ModuleChanges(
		&apidiff.Module{Path: "kuberow", Packages: slices.Collect(maps.Values(released))},
		&apidiff.Module{Path: "kuberow", Packages: slices.Collect(maps.Values(current))})
	for _, change := range report.Changes {
		if !change.Compatible {
			messages = append(messages, change.Message)
		}
	}
	slices.Sort(messages)
	return messages
}

func publicPackages(t *testing.T, dir string) map[string]*types.Package {
	t.Helper()
	config := &packages.Config{Context: t.Context(), Dir: dir, Mode: packages.NeedName | packages.NeedTypes}
	loaded, err := packages.Load(config, "./...")
	if err != nil || len(loaded) == 0 || packages.PrintErrors(loaded) > 0 {
		t.Fatalf("load the packages in %s: %v", dir, err)
	}
	public := map[string]*types.Package{}
	for _, p := range loaded {
		if p.Name != "main" && !strings.Contains(p.PkgPath+"/", "/internal/") {
			public[p.PkgPath] = p.Types
		}
		if path, moved := movedInternal[p.PkgPath]; moved {
			relocate(p.Types, types.NewPackage(path, p.Name))
		}
	}
	return public
}

// movedInternal has the released paths of internal packages whose types appear in public signatures. Other modules
// cannot import either path, so they do not notice the move. They matter for RELEASED=d4a9d98 and earlier.
var movedInternal = map[string]string{
	"kuberow/internal/network/netmodel":    "kuberow/internal/netmodel",
	"kuberow/internal/server/settings":     "kuberow/internal/server", // FlagError
	"kuberow/internal/base/screen":         "kuberow/internal/screen",
	"kuberow/internal/simulation/etcddata": "kuberow/internal/etcddata",
	"kuberow/internal/simulation/nodeos":   "kuberow/internal/nodeos",
	"kuberow/internal/simulation/podstore": "kuberow/internal/podstore",

	// Only those releases have this package. Its type Skipped is now declared where it is used.
	"kuberow/walkthrough/internal/archive": "kuberow/walkthrough/lab",
}

func relocate(from, to *types.Package) {
	for _, name := range from.Scope().Names() {
		if obj, ok := from.Scope().Lookup(name).(*types.TypeName); ok {
			*obj = *types.NewTypeName(obj.Pos(), to, name, obj.Type())
		}
	}
}

// undoMoves attributes each type that has moved behind an alias to the package it was released in. Otherwise apidiff
// reports the move itself as a break, and does not compare the type's fields and methods.
func undoMoves(released, current *types.Package) {
	for _, name := range released.Scope().Names() {
		was, _ := released.Scope().Lookup(name).(*types.TypeName)
		now, _ := current.Scope().Lookup(name).(*types.TypeName)
		if was == nil || now == nil || was.IsAlias() || !now.IsAlias() {
			continue
		}
		if moved, ok := types.Unalias(now.Type()).(*types.Named); ok {
			*moved.Obj() = *types.NewTypeName(now.Pos(), current, name, moved.Origin())
		}
	}
}
