package endstate

import (
	"strings"
	"testing"
)

func TestGoldenFileRejectsARandomValue(t *testing.T) {
	fixed := referenceOf(t, `operator a/x {"port": "8080"}`)
	random := referenceOf(t, `operator a/x {"port": "$"}`)
	differences := savedGolden(t, fixed).Compare(goldenOf(random))
	wantLines(t, differences, `a/x port: <varies> instead of "8080"`)
	differences = savedGolden(t, random).Compare(goldenOf(fixed))
	wantLines(t, differences)

	sometimes := NewReference([]*Snapshot{play(t, `operator a/x {"port": "8080"}`), play(t, `operator a/x {}`)})
	differences = savedGolden(t, random).Compare(goldenOf(sometimes))
	wantLines(t, differences, `a/x port: <optional> instead of <varies>`)
}

func TestGoldenFileNoticesADeletedObjectOfTheSetup(t *testing.T) {
	deleting := referenceOf(t, `setup a/x {}`, `operator a/x`)
	differences := savedGolden(t, referenceOf(t, `setup a/x {}`)).Compare(goldenOf(deleting))
	wantLines(t, differences, "a/x: should not exist")
}

func TestInvalidGoldenFiles(t *testing.T) {
	for text, want := range map[string]string{
		"format: 5":                      "cannot read format 5",
		"format: 4\nsalt: [1]":           "salt must be a string",
		"format: 2\na/x: {v.<type>: 1}":  "a/x: v.<type> must be a string",
		"format: 3\na/x: {v.<limit>: a}": "a/x: v.<limit> must be",
		"a/x: 1":                         "a/x: expected one line per field",
		"a/x: {spec: {size: 1}}":         "a/x: spec has nested values",
		"a/x: {size: 1}\na/x: {size: 2}": "a/x",
	} {
		if _, err := ParseGolden([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestOnlyARuleNarrowsAWildcard(t *testing.T) {
	empty := goldenOf(referenceOf(t, `operator a/x {"v": ""}`))
	for rule, want := range map[string]string{"": "", "v.<pattern>: <varies>": "empty"} {
		golden, err := ParseGolden([]byte("format: 2\na/x:\n  v: <varies>\n  " + rule))
		must(t, err)
		differences := golden.Compare(empty)
		wantMention(t, rule, differences, want)
	}
}

func TestRulesApplyBeforeACleanup(t *testing.T) {
	suite := func(second string) *Golden {
		checkpoint := referenceOf(t, `operator a/x {"v": "$"}`, `operator a/y {"v": "`+second+`"}`)
		golden := goldenOf(referenceOf(t))
		golden.Add(Checkpoints{{}: {checkpoint}}, golden.ignored)
		return golden
	}
	text, err := suite("$").Marshal()
	must(t, err)
	golden, err := ParseGolden(text)
	must(t, err)
	for second, want := range map[string]string{"$": "", "other$": "differs from that in a/x v (before the cleanup)"} {
		differences := golden.Compare(suite(second))
		wantMention(t, second, differences, want)
	}
}

func TestGoldenFileMayLackTheGeneratedLabelsOfAJob(t *testing.T) {
	got := goldenOf(referenceOf(t, `operator jobs/default/j {"metadata": {"labels": {"app": "a", "tier": "b",
		"job-name": "j", "batch.kubernetes.io/controller-uid": "uid-1"}}}`))
	saved := savedGolden(t, referenceOf(t, `operator jobs/default/j {"metadata": {"labels": {"app": "a"}}}`))
	for _, saved.FirstFormat = range []bool{false, true} {
		differences := saved.Compare(got)
		wantLines(t, differences, `jobs/default/j metadata.labels.tier: "b" instead of unset`)
	}
}

func TestOnlyALimitRejectsMoreWords(t *testing.T) {
	longer := goldenOf(referenceOf(t, `operator a/x {"v": "$ failed"}`))
	for rule, want := range map[string]string{"": "", "v.<limit>: has at most 1 word": "has 2 words"} {
		golden, err := ParseGolden([]byte("format: 3\na/x:\n  v: <varies>\n  v.<pattern>: <varies>\n  " + rule))
		must(t, err)
		wantMention(t, rule, golden.Compare(longer), want)
	}
}

func TestPasswordMayGainASpace(t *testing.T) {
	run := func(password string) *Snapshot {
		return play(t, writeValue("configmaps/n/config", "user: app\npassword: "+password+"\n"))
	}
	ref := NewReference([]*Snapshot{run("k3!Vq#8zLw;2"), run("P(7m^xT1&bYe"), run("9d@Hs*4Gn,Rc")})
	spaced := run("u5 J%f 0Za?i")
	wantLines(t, ref.Differences(spaced))
	wantLines(t, savedGolden(t, ref).Compare(goldenOf(NewReference([]*Snapshot{spaced}))))
}
