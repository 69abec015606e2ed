package layout

import (
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"slices"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/go/packages"
)

const settingsPackage = "kuberow/server/settings"

func TestOnlyTheResolverAssignsToSettings(t *testing.T) {
	for _, at := range writesToSettings(t, repository) {
		t.Errorf("%s changes the settings, which only package settings may do", at)
	}
}

func TestAWriteToSettingsIsFound(t *testing.T) {
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":               {Data: []byte("module kuberow\ngo 1.26.0\n")},
		"server/settings/s.go": {Data: []byte("package settings\ntype Settings struct{ N int; List []int }")},
		"server/s.go": {Data: []byte(`package server
			import "kuberow/server/settings"
			type component struct{ config *settings.Settings }
			func f(c *component) *int {
				c.config = &settings.Settings{N: 1}
				c.config.N = 2
				c.config.List[0]++
				*c.config = settings.Settings{}
				return &c.config.N
			}`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	var lines []int
	for _, at := range writesToSettings(t, dir) {
		lines = append(lines, at.Line)
	}
	if want := []int{6, 7, 8, 9}; !slices.Equal(lines, want) {
		t.Errorf("found writes on the lines %v, want %v", lines, want)
	}
}

// writesToSettings returns the assignments to any part of a Settings, and the places that take a part's address.
func writesToSettings(t *testing.T, dir string) (found []token.Position) {
	t.Helper()
	mode := packages.NeedName | packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo
	loaded, err := packages.Load(&packages.Config{Context: t.Context(), Dir: dir, Mode: mode}, "./server/...")
	if err != nil || len(loaded) == 0 || packages.PrintErrors(loaded) > 0 {
		t.Fatalf("load the server's packages in %s: %v", dir, err)
	}
	for _, p := range loaded {
		if p.PkgPath == settingsPackage {
			continue
		}
		for _, file := range p.Syntax {
			for node := range ast.Preorder(file) {
				for _, target := range targetsOf(node) {
					if isPartOfSettings(p.TypesInfo, target) {
						found = append(found, p.Fset.Position(target.Pos()))
					}
				}
			}
		}
	}
	return found
}

func targetsOf(node ast.Node) []ast.Expr {
	switch node := node.(type) {
	case *ast.AssignStmt:
		return node.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{node.X}
	case *ast.UnaryExpr:
		if node.Op == token.AND {
			return []ast.Expr{node.X}
		}
	}
	return nil
}

func isPartOfSettings(info *types.Info, expr ast.Expr) bool {
	var whole ast.Expr
	switch expr := ast.Unparen(expr).(type) {
	case *ast.SelectorExpr:
		whole = expr.X
	case *ast.IndexExpr:
		whole = expr.X
	case *ast.StarExpr:
		whole = expr.X
	default:
		return false
	}
	name := types.TypeString(info.TypeOf(whole), nil)
	return name == "*"+settingsPackage+".Settings" || name == settingsPackage+".Settings" || isPartOfSettings(info, whole)
}
