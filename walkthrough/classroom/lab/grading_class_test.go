package lab

import (
	"fmt"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/submission"
)

func TestGradingCountsTheLatestSubmission(t *testing.T) {
	submitted := func(file string, cluster, revision int64) verdict {
		return verdict{Cluster: cluster, Revision: revision,
			Handin: Handin{Student: "ada", File: file, Results: []Result{}}}
	}
	for _, c := range []struct {
		name   string
		second verdict
		want   string
	}{
		{"later", submitted("ada-2", 1, 6), "[ada-2 with 0 notes]"},
		{"earlier", submitted("ada-2", 1, 4), "[ada with 0 notes]"},
		{"identical", submitted("ada-2", 1, 5), "[ada with 0 notes]"},
		{"other cluster", submitted("ada-2", 2, 6), "[ada with 1 notes ada-2 with 1 notes]"},
		{"other student's file", submitted("bob", 1, 6), "[ada with 1 notes bob with 2 notes]"},
	} {
		var class Class
		class.addLatest([]verdict{submitted("ada", 1, 5), c.second})
		class.annotate(true)
		var got []string
		for _, h := range class.Handins {
			got = append(got, fmt.Sprintf("%s with %d notes", h.File, len(h.Notes)))
		}
		expectText(t, c.name, got, c.want)
	}
	folders := Class{Handins: []Handin{submitted("repository", 0, 0).Handin}}
	folders.annotate(false)
	expectText(t, "a folder's name", folders.Handins[0].Notes, "[]")
	download := Class{Handins: []Handin{submitted("upload", 0, 0).Handin}}
	download.Handins[0].Uploader.ID = "17"
	download.annotate(true)
	expectText(t, "a file that an LMS named", download.Handins[0].Notes, "[]")
}

func TestGradingUsesTheMostCommonCriteria(t *testing.T) {
	for criteria, want := range map[string]string{
		"a a longer": "[a a]",
		"longer a a": "[a a]",
		"a longer":   "[longer]",
		"longer a":   "[longer]",
		"a b":        "[a]",
	} {
		class := Class{Handins: []Handin{{Refused: "damaged"}}}
		for name := range strings.FieldsSeq(criteria) {
			class.Handins = append(class.Handins, Handin{Results: []Result{{Criterion: name}}})
		}
		class.agree()
		var kept []string
		for _, h := range class.Handins {
			if h.Results != nil {
				kept = append(kept, h.Results[0].Criterion)
			}
		}
		expectText(t, criteria, kept, want)
		expectText(t, criteria, class.Err(), "could not grade 1 submission")
	}
}

func TestGradingSummary(t *testing.T) {
	seen := func(text string, times int) string {
		return strings.Repeat("{results: [{points: 1, seen: "+text+"}]}, ", times)
	}
	for _, c := range []struct{ handins, table, scaling string }{
		{"{student: ada, refused: damaged}", "ada: damaged", "<nil>"},
		{"{results: [{points: 2, passed: true}]}", "the median is 2.\n", "<nil>"},
		{"{results: [{}, {}]}", "Criterion 1 failed most often", "add up to 0 points"},
		{seen("b", 3) + seen("a", 2), "3 × b", "<nil>"},
		{seen("b", 2) + seen("a", 2) + seen("c", 2), "2 × a", "<nil>"},
	} {
		class := decodeFields(t, new(Class), "handins: ["+c.handins+"]")
		var table strings.Builder
		class.Table(&table)
		expectText(t, c.handins, table.String(), c.table)
		expectText(t, c.handins, class.Scale(100), c.scaling)
	}
}

func TestGradingReportsCopiesOnlyBeyondChance(t *testing.T) {
	for _, c := range []struct {
		value, want     string
		shared, version int64
	}{
		{`{"uid":"%d"}`, "[[ada bob]]", 3, 1},
		{`{"uid":"%d"}`, "[]", 2, 1},
		{`{"uid":"%d"}`, "[]", 3, 2},
		{`"node port %d"`, "[]", 3, 1},
	} {
		var shared marks
		for i := range c.shared {
			shared.add("kv", []any{submission.VersionColumn: c.version, submission.ValueColumn: fmt.Sprintf(c.value, i)})
		}
		class := Class{Handins: []Handin{{Student: "ada", Marks: shared}, {Student: "bob", Marks: shared}}}
		class.findCopies()
		expectText(t, fmt.Sprint(c), class.Copies, c.want)
	}
}

func TestGradingRecognizesTheVersionsOfEarlierReleases(t *testing.T) {
	l := &Lab{files: map[string][]byte{"task.md": nil, starterDir + ".DS_Store": nil, starterDir + "Thumbs.db": nil}}
	if l.editedSince(&start{Version: l.versionWith([]string{starterDir + "Thumbs.db"})}) {
		t.Error("an unchanged lab counts as edited")
	}
}
