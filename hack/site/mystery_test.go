package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kuberow/walkthrough/manual"
	"kuberow/walkthrough/manual/book"
)

func rowsOf(t *testing.T, file, query string) [][]string {
	t.Helper()
	output, err := queryFile(t.Context(), file, query)
	check(t, err)
	return book.ParseTable(output)[1:]
}

func writeDatabase(t *testing.T, content []byte) string {
	file := filepath.Join(t.TempDir(), book.MysteryDatabase)
	check(t, os.WriteFile(file, content, 0o600))
	return file
}

func builtinMystery(t *testing.T) (file string, queries []book.Step) {
	m, err := manual.Load(os.DirFS(repository))
	check(t, err)
	database, err := m.MysteryDatabase()
	check(t, err)
	return writeDatabase(t, database), queriesOf(t, m.Page(book.Mystery))
}

const peoplesWrites = " FROM request WHERE user NOT LIKE 'system:%' ORDER BY revision"

func TestOnlyTheSolutionClosesTheCase(t *testing.T) {
	file, queries := builtinMystery(t)
	solution := book.ParseTable(queries[len(queries)-2].Output)[1]
	accusation := queries[len(queries)-1].Text
	var accepted []string
	for _, write := range rowsOf(t, file, "SELECT revision, user"+peoplesWrites) {
		query := strings.NewReplacer("= 0", "= "+write[0], "NAME", strings.ToUpper(write[1])).Replace(accusation)
		if rowsOf(t, file, query)[0][0] == "Case closed." {
			accepted = append(accepted, write...)
		}
	}
	if !slices.Equal(accepted, solution) {
		t.Errorf("the accusation accepts %q, want %q", accepted, solution)
	}
	nameOnly := strings.NewReplacer(" AND revision = 0", "", "NAME", solution[1]).Replace(accusation)
	if rowsOf(t, file, nameOnly)[0][0] == "Case closed." {
		t.Error("a name alone closes the case")
	}
	if rows := rowsOf(t, file, "SELECT user FROM request WHERE impersonator <> ''"); len(rows) > 0 {
		t.Errorf("these users were impersonated: %q", rows)
	}
}

func TestMysteryMatchesItsScript(t *testing.T) {
	database, err := stageMystery(t.Context(), program(t, "KUBEROW"))
	check(t, err)
	builtin, _ := builtinMystery(t)
	const query = "SELECT user, impersonator, verb, key" + peoplesWrites
	staged := flatten(rowsOf(t, writeDatabase(t, database), query))
	if got := flatten(rowsOf(t, builtin, query)); got != staged {
		t.Errorf("%s has the writes\n%sbut the script makes\n%s", book.MysteryArchive, got, staged)
	}
}
