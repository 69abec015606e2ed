package manual

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"kuberow/internal/base/screen"
)

// questions returns pairs of a question and the pages that answer it. They are model-labelled, and were used to tune
// the weights and the wording of the pages, so they overstate how well the search serves a new reader.
func questions(t *testing.T) (all [][]string) {
	t.Helper()
	text, err := os.ReadFile("testdata/questions.tsv")
	check(t, err)
	for line := range strings.Lines(string(text)) {
		all = append(all, strings.Split(strings.TrimSpace(line), "\t"))
	}
	return all
}

func TestSearchAnswersQuestions(t *testing.T) {
	m := load(t)
	all := questions(t)
	answered := 0
	for _, q := range all {
		found := m.Search(q[0])
		if len(found) == 0 {
			t.Logf("%q finds nothing, want one of: %s", q[0], q[1])
		} else if first := m.Pages[found[0].Page].Name; !slices.Contains(strings.Fields(q[1]), first) {
			t.Logf("%q finds %s, want one of: %s", q[0], first, q[1])
		} else {
			answered++
		}
	}
	t.Logf("the first result answers %d of %d questions", answered, len(all))
	const percent = 65 // leaves room for edits to the pages
	if answered*100 < percent*len(all) {
		t.Errorf("want at least %d%%", percent)
	}
}

func TestSearchDefinesATermFirst(t *testing.T) {
	m := load(t)
	asked := map[string]string{
		"finalizers": "finalizer", "generation": "generation",
		"What is a resource version?": "resourceVersion", "network policies": "NetworkPolicy",
	}
	for _, d := range m.definitions() {
		asked[d.Result.Heading] = d.Result.Heading
	}
	for query, term := range asked {
		if first := m.Search(query)[0]; first.Title != "Glossary" || first.Heading != term {
			t.Errorf("%q finds %+v, want the definition of %s", query, first, term)
		}
	}
	for query, lesson := range map[string]string{"finalizer": "lesson-5", "generation": "lesson-10"} {
		if second := m.Pages[m.Search(query)[1].Page]; second.Name != lesson {
			t.Errorf("the second result for %s is %s, want %s", query, second.Name, lesson)
		}
	}
	for _, query := range []string{"", "generate", "remove a finalizer"} {
		if d := m.index().define(query); d != nil {
			t.Errorf("%q is taken for the term %s", query, d.Result.Heading)
		}
	}
}

func TestSearchLeadsFromADefinitionToItsSection(t *testing.T) {
	m := load(t)
	for query, link := range map[string]string{
		"managedFields":  "5-conflicts.html#who-owns-a-field",
		"managed fields": "5-conflicts.html#who-owns-a-field",
		"bookmarks":      "4-watches.html#compaction-and-410-gone",
	} {
		if second := m.Search(query)[1]; second.Link != link {
			t.Errorf("the second result for %s is %s, want %s", query, second.Link, link)
		}
	}
}

func TestSearchCompletesAnUnknownWord(t *testing.T) {
	m := load(t)
	want := m.Search("CrashLoopBackOff")
	if got := m.Search("crashloop"); len(got) == 0 || !slices.Contains(want, got[0]) {
		t.Errorf("crashloop finds %v, want one of %v first", got, want)
	}
	if unknown := m.index().unmentioned("crashloop crashloopy"); !slices.Equal(unknown, []string{"crashloopy"}) {
		t.Errorf("the unmentioned words are %q", unknown)
	}
}

func TestSearchDoesNotSolveTheMystery(t *testing.T) {
	m := load(t)
	for _, suspect := range []string{"ana", "ben", "cleo", "dan"} {
		for _, r := range m.Search(suspect) {
			if strings.HasPrefix(r.Link, "9-mystery.html#who-s") {
				t.Errorf("a search for %s finds %q", suspect, r.Heading)
			}
		}
	}
}

func TestBrowserRanksAsGoDoes(t *testing.T) {
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("node is not installed")
	}
	m := load(t)
	site, err := m.Site(Edition{})
	check(t, err)
	queries := []string{"", "the", "constructor __proto__", "Running POLICIES, denied", "größe --data-dir"}
	queries = append(queries, "finalizers", "What is a resource version?", "tombstone", "managedFields", "crashloop")
	for _, q := range questions(t) {
		queries = append(queries, q[0])
	}
	encoded, err := json.Marshal(queries)
	check(t, err)
	node := exec.CommandContext(t.Context(), "node")
	node.Stdin = strings.NewReader(fmt.Sprintf(`%s
		function useIndex(index) { console.log(JSON.stringify(%s.map(query => searchManual(index, query)))); }
		%s`, site["search.js"], encoded, site["search-index.js"]))
	node.Stderr = t.Output()
	out, err := node.Output()
	check(t, err)
	var got [][]Result
	check(t, json.Unmarshal(out, &got))
	for i, query := range queries {
		if want := m.Search(query); !slices.Equal(got[i], want) {
			t.Errorf("%q: the script finds %v, want %v", query, got[i], want)
		}
	}
}

func TestSearchRanking(t *testing.T) {
	const index = "# Index\n\n## Guide\n\n### Basics\n\n- [B](b.md)\n\n" +
		"## Topics\n\n- [A](a.md)\n- [C](c.md): Masonry.\n"
	m, err := Load(fstest.MapFS{
		"docs/README.md": {Data: []byte(index)},
		"docs/a.md":      {Data: []byte("# A\n\n## Red walls, green doors\n\nTall chimney, short fence.\n")},
		"docs/b.md":      {Data: []byte("# B\n\n## Garden\n\nLong lawn, old trees, deep pond, short fence.\n")},
		"docs/c.md":      {Data: []byte("# C\n\n## Chimney\n\nBricks.\n\n## Green walls, red doors\n\nOak gate.\n")},

		"walkthrough/lessons/01-x/README.md": {Data: []byte("# D\n\n## Yard\n\nOak gate, one path, two sheds.\n")},
	})
	check(t, err)
	for query, want := range map[string]string{
		"red doors":   "c.html#green-walls-red-doors", // a phrase
		"green doors": "a.html#red-walls-green-doors",
		"chimney":     "c.html#chimney",               // a heading
		"masonry":     "c.html#c",                     // the index page's summary
		"short fence": "b.html#garden",                // the guide before a topic
		"oak gate":    "c.html#green-walls-red-doors", // a topic before a lesson
	} {
		if got := m.Search(query)[0].Link; got != want {
			t.Errorf("%q finds %s, want %s", query, got, want)
		}
	}
}

func TestPhraseInTextOutranksScatteredWords(t *testing.T) {
	m, err := Load(fstest.MapFS{
		"docs/README.md": {Data: []byte("# Index\n")},
		"docs/x.md":      {Data: []byte("# X\n\nRed walls, green doors.\n")},
		"docs/y.md":      {Data: []byte("# Y\n\nGreen walls, red doors.\n")},
	})
	check(t, err)
	for query, want := range map[string]string{"green doors": "X", "red doors": "Y"} {
		if got := m.Search(query)[0].Title; got != want {
			t.Errorf("%q finds %s, want %s", query, got, want)
		}
	}
}

func TestSearchShowsItsBestSection(t *testing.T) {
	m, err := Load(fstest.MapFS{
		"docs/README.md": {Data: []byte("# Index\n")},
		"docs/a.md":      {Data: []byte("# A\n\nIntro.\n\n## Red doors\n\nPaint.\n\n### Knobs\n\nBrass.\n\n## Roofs\n\nTiles.\n")},
	})
	check(t, err)
	const section = "Red doors\n\nPaint.\n\nKnobs\n\nBrass.\n\n"
	if got := m.Matches("paint", screen.Screen{}); got != "  a                     A: Red doors\n\n"+section {
		t.Errorf("the search shows %q", got)
	}
	if got := m.Matches("paint nosuch", screen.Screen{}); !strings.HasSuffix(got, "\"nosuch\".\n\n"+section) {
		t.Errorf("with an unknown word, the search shows %q", got)
	}
	if got := m.Matches("intro nosuch", screen.Screen{}); !strings.HasSuffix(got, "\nNo page mentions \"nosuch\".\n") {
		t.Errorf("with an unknown word and no section, the search shows %q", got)
	}
	for topic, want := range map[string]string{
		"a Red doors": section, "a#red-doors": section, "a roofs": "Roofs\n\nTiles.\n\n", "a doors": "", "b roofs": "",
	} {
		if got := m.SectionText(topic, screen.Screen{}); got != want {
			t.Errorf("%q shows %q, want %q", topic, got, want)
		}
	}
}
