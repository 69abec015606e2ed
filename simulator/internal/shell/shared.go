package shell

import (
	"slices"
	"sync"

	"mvdan.cc/sh/v3/syntax"
)

const (
	maxSharedTrees = 64
	maxSharedText  = 4096
)

type treeKey struct {
	text string
	bash bool
}

// sharedTrees lets the replicas of a pod keep one syntax tree for the loop that they all run. Each still parses the
// text and is charged for it, so no script can observe the sharing. A tree is never modified after prepare.
var sharedTrees = struct {
	sync.Mutex
	byText map[treeKey][]*syntax.Stmt
}{byText: map[treeKey][]*syntax.Stmt{}}

// share returns stmts, or an earlier tree for the same text.
func (s *shell) share(text string, stmts []*syntax.Stmt) []*syntax.Stmt {
	if len(text) > maxSharedText || !slices.ContainsFunc(stmts, isCompound) {
		return stmts
	}
	sharedTrees.Lock()
	defer sharedTrees.Unlock()
	trees := sharedTrees.byText
	key := treeKey{text, s.bash}
	if trees[key] == nil {
		if len(trees) == maxSharedTrees {
			clear(trees)
		}
		trees[key] = stmts
	}
	return trees[key]
}

func isCompound(stmt *syntax.Stmt) bool {
	_, simple := stmt.Cmd.(*syntax.CallExpr)
	return !simple
}
