package main

import (
	"os"
	"strings"
)

// changedFiles lists the files that differ from the merge base with base, whether they are committed, uncommitted,
// untracked or deleted. A moved file is listed under both names.
func changedFiles(base string) ([]string, error) {
	if _, err := os.Stat(".git"); err != nil { // Git would describe an enclosing repository
		return nil, err
	}
	if base == "" {
		base = defaultBase()
	}
	ancestor, err := output("git", "merge-base", "HEAD", base)
	if err != nil {
		return nil, err
	}
	tracked, err := output("git", "diff", "--name-only", "--no-renames", "-z", strings.TrimSpace(ancestor), "--")
	if err != nil {
		return nil, err
	}
	untracked, err := output("git", "ls-files", "--others", "--exclude-standard", "-z")
	if err != nil {
		return nil, err
	}
	return strings.FieldsFunc(tracked+untracked, func(r rune) bool { return r == 0 }), nil
}

// defaultBase is main's upstream when main is checked out, because commits on main are then part of the change.
func defaultBase() string {
	names, err := output("git", "rev-parse", "--abbrev-ref", "HEAD", "main@{upstream}")
	branch, upstream, _ := strings.Cut(strings.TrimSpace(names), "\n")
	if err == nil && branch == "main" {
		return upstream
	}
	return "main"
}
