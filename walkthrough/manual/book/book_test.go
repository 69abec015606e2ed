package book

import (
	"reflect"
	"strings"
	"testing"
)

func TestSteps(t *testing.T) {
	chapter := "```console\n$ a \\\n  b\nit's out\n$ c '\n  d'\n```\n\n```sh\nnot run\n```\n\n" +
		"```sql\n-- in x.db\nSELECT 1;\n```\n\n```text\n1\n```\n\n## On real Kubernetes\n\n<!-- do: restart -->\n"
	got, err := Steps(chapter)
	if err != nil {
		t.Fatal(err)
	}
	want := []Step{
		{Command, "a \\\n  b", "it's out\n", strings.Index(chapter, "it's"), false},
		{Command, "c '\n  d'", "", strings.Index(chapter, "```\n"), false},
		{Query, "-- in x.db\nSELECT 1;", "1\n", strings.Index(chapter, "1\n"), false},
		{Action, "restart", "", strings.Index(chapter, "<!--"), true},
	}
	if !reflect.DeepEqual(got, want) || got[2].Database() != "x.db" {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestIncompleteStepsAreRejected(t *testing.T) {
	for _, chapter := range []string{"```sql\nSELECT 1;\n```\n\nProse\n\n```text\n1\n```\n", "```console\nls\n```\n"} {
		if _, err := Steps(chapter); err == nil {
			t.Errorf("accepted %q", chapter)
		}
	}
}

func TestTablesSurviveFormatting(t *testing.T) {
	rows := [][]string{{"a", "long name", "c"}, {"é  →", "", "--"}, {"", "1", ""}}
	if got := ParseTable(FormatTable(rows)); !reflect.DeepEqual(got, rows) {
		t.Errorf("got %q, want %q", got, rows)
	}
}

func TestACommandContinuesWhileAQuoteIsOpen(t *testing.T) {
	for block, want := range map[string]string{
		"$ sql \"SELECT\n  'a'\"\nout\n": "sql \"SELECT\n  'a'\"",
		"$ echo '{\n}'\nout\n":           "echo '{\n}'",
		"$ grep '^\"a'\nout\n":           `grep '^"a'`,
		"$ echo \"it's\"\nout\n":         `echo "it's"`,
	} {
		if steps := Commands(block); len(steps) != 1 || steps[0].Text != want || steps[0].Output != "out\n" {
			t.Errorf("%q: got %+v", block, steps)
		}
	}
}
