package recording

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// passesWithOwnMasks is the verdict of a replay.
func passesWithOwnMasks(f *File, run *Run) bool {
	passes, _ := f.PassesWithOwnMasks(run)
	return passes || len(f.Compare(run)) == 0
}

// A file that masks any subset of the values must have the verdict of one that masks none.
func TestMasksDoNotDecideAVerdict(t *testing.T) {
	names := []string{"COMPASS", "CACHE_BYPASS", "DB_PASSWORD", "DB_PASSWORD_PROD", "COLOR"}
	script := func(values []string) string {
		var variables []string
		for i, name := range names {
			variables = append(variables, fmt.Sprintf("{name: %s, value: %s}", name, values[i]))
		}
		return "PUT pods/p > {env: [" + strings.Join(variables, ", ") + "]}; print " + strings.Join(values, " and ")
	}
	random := rand.New(rand.NewPCG(1, 4))
	for range 20 {
		var values []string
		for i := range names {
			values = append(values, fmt.Sprintf("Quince%d-%d", i, random.Uint32()))
		}
		run := session(t, script(values))
		f := merged(t, newFile, script(values))
		hasher := &masker{run: run, salt: f.salt}
		text := f.String()
		for _, value := range values {
			text = strings.ReplaceAll(text, hasher.secret(value), value)
			if random.IntN(2) == 0 {
				text = strings.ReplaceAll(text, value, hasher.secret(value))
			}
		}
		if !passesWithOwnMasks(parse(t, text), run) {
			t.Errorf("the same values fail:\n%s", text)
		}
		changed := random.IntN(len(values))
		values[changed] = "Medlar"
		if passesWithOwnMasks(parse(t, text), session(t, script(values))) {
			t.Errorf("another %s passes:\n%s", names[changed], text)
		}
	}
}

func TestMasksInsideTextsAreCheckedByTheirHashes(t *testing.T) {
	const header = "# kuberow recording, format 6\nignore request * *\n$ client\n| "
	for _, c := range []struct{ before, value, requests string }{
		{"bypass=", "ab", ""},
		{"overpass: ", "far away", `PUT configmaps/c > {data: {secret.txt: "overpass: far away here"}}; `},
		{"existing", "Secret", installs(t, "Secret")},
	} {
		f := parse(t, header+c.before+hashedSecret(c.value)+" here")
		for printed, want := range map[string]bool{c.value: true, "Other": false} {
			if passesWithOwnMasks(f, session(t, c.requests+"print "+c.before+printed+" here")) != want {
				t.Errorf("%s%s: passing must be %t", c.before, printed, want)
			}
		}
	}
}

func TestWordOfAReleaseStaysInOtherWords(t *testing.T) {
	text := merged(t, newFile, installs(t, "Quince")+"print existingQuince, Quince and -pQuince").String()
	if !strings.Contains(text, "existingQuince") || strings.Count(text, "Quince") != 1 {
		t.Errorf("got\n%s", text)
	}
}
