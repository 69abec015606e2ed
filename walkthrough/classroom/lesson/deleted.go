package lesson

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// replaceDeleted chooses other objects for the names that the remaining steps need, and returns Markdown that says so.
//
// A step can refer to a deleted object on purpose. A name is therefore replaced only if its object was deleted by or
// after the student's stray write at the revision stray (0 for none), or if the current command uses it and failed.
func (a *Attempt) replaceDeleted(ctx context.Context, stray int64, failed bool) (notice string, err error) {
	words := a.names.Words()
	for _, word := range slices.Sorted(maps.Keys(words)) {
		if a.Names[word].Query == "" || !a.stillNeeds(word) {
			continue
		}
		old := words[word]
		deleted, err := a.deletedAt(ctx, old)
		if err != nil {
			return "", err
		}
		byStudent := stray > 0 && deleted >= stray
		blocks := failed && deleted > 0 && strings.Contains(a.command().line, word)
		if !byStudent && !blocks {
			continue
		}
		others := a.names.Words()
		delete(others, word)
		names := a.Names.Restore(others, a.Desk.Databases()...)
		replacement := names.ReplaceContext(ctx, word)
		if _, found := names.Words()[word]; !found || replacement == old {
			notice += fmt.Sprintf("The lesson needs `%s`, which was deleted and has no replacement. ", old)
			continue
		}
		a.names = names
		notice += fmt.Sprintf("`%s` was deleted, so the lesson uses `%s` instead. ", old, replacement)
	}
	if notice == "" {
		return "", nil
	}
	return strings.TrimSpace(notice) + offerReset, nil
}

// stillNeeds reports whether the current command or a later one has a word.
func (a *Attempt) stillNeeds(word string) bool {
	var commands []command
	for _, s := range a.steps {
		commands = append(commands, s.commands...)
	}
	return slices.ContainsFunc(commands[a.completed():], func(c command) bool { return strings.Contains(c.line, word) })
}

// deletedAt returns the revision at which the last object with a name was deleted, or 0 if one exists or none did.
func (a *Attempt) deletedAt(ctx context.Context, name string) (revision int64, err error) {
	err = a.Desk.Database().GetContext(ctx, &revision, `
		SELECT coalesce(max(mod_revision), 0) FROM kv
		WHERE version = 0 AND substr(key, -length(?1) - 1) = '/' || ?1
			AND NOT EXISTS (SELECT * FROM live WHERE name = ?1)`, name)
	return revision, err
}
