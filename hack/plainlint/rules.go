package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

const (
	unrelatedInit      = "the condition does not test what this statement assigns; move it to its own line"
	parallelAssignment = "these assignments do not depend on each other; give each its own line"
)

type finding struct {
	pos     token.Pos
	message string
}

// check applies both rules to a file. The header of a for loop is exempt, because it has no other line to use.
func check(file *ast.File) []finding {
	var findings []finding
	checkInit := func(init ast.Stmt, conditions ...ast.Node) {
		if init != nil && !tested(init, conditions) {
			findings = append(findings, finding{init.Pos(), unrelatedInit})
		}
	}
	checkList := func(statements []ast.Stmt) {
		for _, statement := range statements {
			if assignment, ok := statement.(*ast.AssignStmt); ok && separable(assignment) {
				findings = append(findings, finding{assignment.Pos(), parallelAssignment})
			}
		}
	}
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.IfStmt:
			checkInit(node.Init, node.Cond)
		case *ast.SwitchStmt:
			checkInit(node.Init, switchConditions(node)...)
		case *ast.TypeSwitchStmt:
			checkInit(node.Init, node.Assign)
		case *ast.BlockStmt:
			checkList(node.List)
		case *ast.CaseClause:
			checkList(node.Body)
		case *ast.CommClause:
			checkList(node.Body)
		}
		return true
	})
	return findings
}

func switchConditions(statement *ast.SwitchStmt) []ast.Node {
	var conditions []ast.Node
	if statement.Tag != nil {
		conditions = append(conditions, statement.Tag)
	}
	for _, clause := range statement.Body.List {
		for _, value := range clause.(*ast.CaseClause).List {
			conditions = append(conditions, value)
		}
	}
	return conditions
}

// tested reports whether the conditions read what init assigns. Of the results of one call, reading one is enough,
// as in "if n, err := f(); err != nil". Separate values must all be read, as in "if got, want := f(), 1; got != want".
func tested(init ast.Stmt, conditions []ast.Node) bool {
	isRead := func(target ast.Expr) bool {
		return slices.ContainsFunc(conditions, func(condition ast.Node) bool { return reads(condition, target) })
	}
	switch init := init.(type) {
	case *ast.IncDecStmt:
		return isRead(init.X)
	case *ast.AssignStmt:
		if len(init.Rhs) == 1 {
			return slices.ContainsFunc(init.Lhs, isRead)
		}
		return !slices.ContainsFunc(init.Lhs, func(target ast.Expr) bool { return !isRead(target) })
	}
	return false
}

// separable reports whether an assignment has several values, and none needs the old value of an earlier target.
// A swap, such as "a, b = b, a", is one thought.
func separable(assignment *ast.AssignStmt) bool {
	if len(assignment.Rhs) < 2 {
		return false
	}
	for i, target := range assignment.Lhs {
		for _, later := range assignment.Rhs[i+1:] {
			if reads(later, target) {
				return false
			}
		}
	}
	return true
}

// reads reports whether target is written out anywhere in node. It compares text, so it needs no type information.
func reads(node ast.Node, target ast.Expr) bool {
	want := types.ExprString(target)
	found := false
	ast.Inspect(node, func(node ast.Node) bool {
		expression, ok := node.(ast.Expr)
		if ok && types.ExprString(expression) == want {
			found = true
		}
		if selector, ok := node.(*ast.SelectorExpr); ok { // the field in x.name is not the variable name
			found = found || reads(selector.X, target)
			return false
		}
		return !found
	})
	return found
}
