//go:build compat

package test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"kuberow/test/e2e"
)

// breaksFile describes the fields of an intendedBreak.
const breaksFile = "testdata/breaks.yaml"

type intendedBreak struct{ Page, Example, Prints, Instead, Row string }

func intendedBreaks(t *testing.T) (breaks []intendedBreak) {
	e2e.Must(t, yaml.UnmarshalStrict([]byte(readPage(t, breaksFile)), &breaks))
	return breaks
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func (b intendedBreak) covers(failed failedExample) bool {
	output := oneLine(failed.output)
	if b.Prints == "" && output != "" {
		return false
	}
	return strings.Contains(oneLine(failed.code), oneLine(b.Example)) && strings.Contains(output, oneLine(b.Prints))
}

// unexpectedResults follows a page. It reports the failed examples that no break covers, and the breaks of the page
// that cover no example.
func unexpectedResults(r *reader, page string, breaks []intendedBreak, follow func(*reader)) (results []string) {
	breaks = slices.DeleteFunc(slices.Clone(breaks), func(b intendedBreak) bool { return b.Page != page })
	happened := map[intendedBreak]bool{}
	r.onFailure = func(r *reader, failed failedExample) {
		i := slices.IndexFunc(breaks, func(b intendedBreak) bool { return b.covers(failed) })
		if i < 0 {
			results = append(results, fmt.Sprintf("%s\n%s\nIf that is intended, add to %s:\n%s",
				failed.code, failed, breaksFile, entryFor(page, failed)))
			return
		}
		happened[breaks[i]] = true
		if breaks[i].Instead == "" {
			return
		}
		upgraded := *r
		upgraded.onFailure = func(_ *reader, failed failedExample) {
			results = append(results, fmt.Sprintf("the replacement %s\n%s", failed.code, failed))
		}
		upgraded.block("sh", strings.TrimSpace(breaks[i].Instead))
	}
	follow(r)
	for _, b := range breaks {
		if !happened[b] {
			results = append(results, fmt.Sprintf("%s lists %q, but no such example fails with %q",
				breaksFile, b.Example, b.Prints))
		}
	}
	return results
}

func entryFor(page string, failed failedExample) string {
	return fmt.Sprintf("- page: %s\n  example: %q\n  prints: A PART OF THE OUTPUT\n  row: A PART OF ITS ROW IN docs/upgrading.md",
		page, oneLine(failed.code))
}

// rowProblem returns why a break's quotation does not identify a row that was added to the page on upgrading.
func rowProblem(b intendedBreak, released, current string) string {
	count := func(page string) (rows int) {
		for line := range strings.Lines(page) {
			if strings.HasPrefix(line, "|") && strings.Contains(line, oneLine(b.Row)) {
				rows++
			}
		}
		return rows
	}
	switch rows := count(current); {
	case rows != 1:
		return fmt.Sprintf("%d rows contain %q, want one", rows, b.Row)
	case count(released) > 0:
		return fmt.Sprintf("the row with %q describes an earlier upgrade", b.Row)
	}
	return ""
}

func TestReleasedManualsBreaksAreDocumented(t *testing.T) {
	manual := releasedManual(t)
	pages := releasedPages(t, manual)
	released := readReleased(t, manual, "docs/upgrading.md")
	current := readPage(t, "../docs/upgrading.md")
	for _, b := range intendedBreaks(t) {
		if pages[b.Page] == nil || b.Example == "" {
			t.Errorf("%s: %+v must name an example, and a page that has examples", breaksFile, b)
		}
		if problem := rowProblem(b, released, current); problem != "" {
			t.Errorf("%s: %s: docs/upgrading.md: %s", breaksFile, b.Example, problem)
		}
	}
}

func TestReleasedManualsMissingRowsAreFound(t *testing.T) {
	const (
		released = "| SQL | Use the old view. |\n"
		current  = "Use prose.\n| Scripts | Use the new flag. |\n" + released
	)
	for row, want := range map[string]string{
		"Use the new flag": "",
		"Use another flag": "0 rows",
		"Use prose":        "0 rows",
		"Use the":          "2 rows",
		"":                 "2 rows",
		"the old view":     "the row with",
	} {
		got := rowProblem(intendedBreak{Row: row}, released, current)
		if !strings.HasPrefix(got, want) || (got == "") != (want == "") {
			t.Errorf("%q: got %q, want %q", row, got, want)
		}
	}
}

func TestReleasedManualsBreaksAreFound(t *testing.T) {
	needBinary(t)
	const (
		page     = "docs/page.md"
		works    = "```console\n$ echo pod/web-5fc9f4bf66-2qk4z at 70\npod/web-7c985b798d-4tgkf at 162\n```\n"
		reworded = "```console\n$ echo 3 created\n2 created\n```\n"
		removed  = "```sh\nkuberow version --gone && echo >file\n```\n```sh\ncat file\n```\n"
		server   = "```sh\nkuberow serve --gone\n```\n"
		query    = "```sql\nSELECT gone\n```\n"
	)
	message := intendedBreak{Page: page, Example: "echo 3", Prints: "3 created"}
	gone := func(instead string) intendedBreak {
		return intendedBreak{Page: page, Example: "--gone", Prints: "unknown flag", Instead: instead}
	}
	for name, c := range map[string]struct {
		text   string
		listed intendedBreak
		want   []string // the start of each result
	}{
		"other names and revisions": {text: works},
		"another message":           {text: reworded, want: []string{"echo 3 created\nthe page shows"}},
		"a removed flag":            {text: removed, want: []string{"kuberow version --gone", "cat file\nfailed"}},
		"a rejected server":         {text: server, want: []string{"kuberow serve --gone\ndid not start"}},
		"a failed query":            {text: query, want: []string{"SELECT gone\nfailed"}},
		"a listed message":          {text: works + reworded, listed: message},
		"a listed server":           {text: server, listed: gone("")},
		"a replacement":             {text: removed, listed: gone("echo >file")},
		"a failed replacement":      {text: server, listed: gone("exit 1"), want: []string{"the replacement exit 1"}},
		"a listed example works":    {text: works, listed: message, want: []string{breaksFile + " lists"}},
		"listed for another page": {text: reworded, want: []string{"echo 3"},
			listed: intendedBreak{Page: "README.md", Example: "echo 3", Prints: "3 created"}},
		"listed with other output": {text: reworded, want: []string{"echo 3", breaksFile + " lists"},
			listed: intendedBreak{Page: page, Example: "echo 3", Prints: "4 created"}},
		"listed without output": {text: reworded, want: []string{"echo 3", breaksFile + " lists"},
			listed: intendedBreak{Page: page, Example: "echo 3"}},
	} {
		t.Run(name, func(t *testing.T) {
			follow := func(r *reader) { r.follow(c.text, r.block) }
			got := unexpectedResults(newReleasedReader(t), page, []intendedBreak{c.listed}, follow)
			if !slices.EqualFunc(got, c.want, strings.HasPrefix) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
