package endstate

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func randomText(noise *rand.Rand, alphabet string, length int) string {
	text := make([]byte, length)
	for i := range text {
		text[i] = alphabet[noise.IntN(len(alphabet))]
	}
	return string(text)
}

const (
	hexDigits     = "0123456789abcdef"
	alphanumerics = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
)

var passwordKinds = []func(*rand.Rand) string{
	func(r *rand.Rand) string { return randomText(r, hexDigits, 24) },
	func(r *rand.Rand) string { return randomText(r, alphanumerics, 12) },
	func(r *rand.Rand) string { return randomText(r, alphanumerics+"+/", 43) + "=" },
	func(r *rand.Rand) string { return randomText(r, alphanumerics+"!#%&()*,-.:;?@_~", 20) },
	func(r *rand.Rand) string {
		hex := func(n int) string { return randomText(r, hexDigits, n) }
		return fmt.Sprintf("%s-%s-4%s-a%s-%s", hex(8), hex(4), hex(3), hex(3), hex(12))
	},
}

// Each takes a password and a number of workers.
var configFormats = []string{
	"cookie = %s\nworkers = %d\n",
	"workers: %[2]d\npassword: %[1]s\n",
	`{"password": "%s", "workers": %d}`,
	"postgres://app:%s@db/shop?workers=%d",
}

func writeValue(object, text string) string {
	if resourceOf(object) == "secrets" {
		text = base64.StdEncoding.EncodeToString([]byte(text))
	}
	return fmt.Sprintf(`operator %s {"data": {"v": %q}}`, object, text)
}

// A database is a generated operator. It stores a password, copies it to a configuration file, and updates that file.
type database struct {
	password       func() string
	format, config string
}

const passwordSecret = "secrets/n/password"

func newDatabase(seed uint64) database {
	random := rand.New(rand.NewPCG(seed, 0))
	kind := passwordKinds[random.IntN(len(passwordKinds))]
	return database{
		password: func() string { return kind(random) },
		format:   configFormats[random.IntN(len(configFormats))],
		config:   []string{"configmaps/n/config", "secrets/n/config"}[random.IntN(2)],
	}
}

// writes takes steps of the form s:PASSWORD for the Secret and WORKERS:PASSWORD for the file. a and b are random.
func (d database) writes(steps string) (all []string) {
	passwords := map[string]string{"a": d.password(), "b": d.password(), "pending": "pending"}
	passwords["error"] = passwords["a"] + " (the generator failed, so this is a default)"
	for step := range strings.FieldsSeq(steps) {
		password := passwords[step[2:]]
		if step[0] == 's' {
			all = append(all, writeValue(passwordSecret, password))
		} else {
			all = append(all, writeValue(d.config, fmt.Sprintf(d.format, password, step[0]-'0')))
		}
	}
	return all
}

func (d database) reference(t *testing.T, steps string) *Reference {
	var runs []*Snapshot
	for range 3 {
		runs = append(runs, play(t, d.writes(steps)...))
	}
	return NewReference(runs)
}

// wantMention checks that the differences contain a text, or that there are none if it is empty.
func wantMention(t *testing.T, context string, differences []Difference, want string) {
	t.Helper()
	got := strings.Join(lines(differences), "\n")
	if !strings.Contains(got, want) || want == "" && got != "" {
		t.Errorf("%s: got %q, want %q", context, got, want)
	}
}

const cleanSteps = "s:a 1:a 2:a"

func TestGeneratedPasswords(t *testing.T) {
	for seed := range uint64(40) {
		d := newDatabase(seed)
		ref := d.reference(t, cleanSteps)
		golden := savedGolden(t, ref)
		for name, c := range map[string]struct{ steps, faulted, golden string }{
			"clean":            {steps: cleanSteps},
			"state skipped":    {steps: "2:a s:a"},
			"filled in later":  {steps: "s: s:pending s:a 2:a"},
			"empty":            {"s: 2:", "password data.v: empty", "password data.v: empty"},
			"empty in a file":  {"s:a 2:", d.config, d.config},
			"copies disagree":  {"s:a 2:b", "differs from that in", "differs from that in"},
			"error appended":   {"s:error 2:error", "has at most", "has at most"},
			"lost update":      {"s:a 1:a", d.config + " data.v: ", d.config + " data.v: "},
			"overwritten":      {"s:a 1:a s:b 2:b", "password data.v: " + overwritten, ""},
			"file overwritten": {"s:b 1:a 2:b", "config data.v: " + overwritten, ""},
		} {
			context := fmt.Sprintf("seed %d: %s", seed, name)
			changed := d.reference(t, c.steps)
			wantMention(t, context, ref.Differences(changed.runs[0]), c.faulted)
			differences := golden.Compare(goldenOf(changed))
			wantMention(t, context+" in a golden file", differences, c.golden)
		}
	}
}

func TestGeneratedUpgrades(t *testing.T) {
	for seed := range uint64(40) {
		d := newDatabase(seed)
		ref := d.reference(t, cleanSteps)
		for steps, want := range map[string]string{
			"s:a 1:a s:a 2:a": "",
			"s:a 2:a 3:a":     "",
			"s: 2: s:a 2:a":   "",
			"s:a 1:a s:b":     "password data.v: " + overwritten,
			"s:a 1:a s:":      "password data.v: " + overwritten,
			"s:a 1:a 2:b":     "config data.v: " + overwritten,
			"s:a 2:a 3:b":     "config data.v: " + overwritten,
		} {
			writes := d.writes(steps) // the first two are the old release's
			got := ref.Overwritten(play(t, writes[:2]...), play(t, writes...))
			wantMention(t, fmt.Sprintf("seed %d: %s", seed, steps), got, want)
		}
	}
}

func TestSecretTextIsNeverShown(t *testing.T) {
	d := newDatabase(1)
	d.config = "secrets/n/config"
	ref := d.reference(t, cleanSteps)
	file, err := goldenOf(ref).Marshal()
	must(t, err)
	differences := ref.Differences(play(t, d.writes("s:a 1:a")...))
	if shown := fmt.Sprint(string(file), differences, ref.Varying()); strings.Contains(shown, "workers") {
		t.Error(shown)
	}
}

func TestWhatAFaultMayChange(t *testing.T) {
	status := func(name, id string) string { return `operator a/` + name + ` {"status": {"id": "` + id + `"}}` }
	spec := func(field, value string) string { return `operator a/x {"spec": {"` + field + `": "` + value + `"}}` }
	for name, c := range map[string]struct{ clean, faulted []string }{
		"ID of a reconcile": {
			[]string{status("x", "$"), status("y", "$")},
			[]string{status("x", "fffff"), status("y", "fffff"), status("y", "ggggg")}},
		"rotated key": {
			[]string{spec("key", "old$"), spec("key", "new$")},
			[]string{spec("key", "oldfffff"), spec("key", "newfffff"), spec("key", "newggggg")}},
		"checksum": {[]string{spec("hash", "$")}, []string{spec("hash", "fffff"), spec("hash", "ggggg")}},
	} {
		wantMention(t, name, referenceOf(t, c.clean...).Differences(play(t, c.faulted...)), "")
	}
}

func TestDisagreementsAreListedAndKeepTheirType(t *testing.T) {
	ref := NewReference([]*Snapshot{
		play(t, `operator a/x {"ready": "False", "n": 1, "id": "bbbbb", "error": "e"}`, `operator b/rare {}`),
		play(t, `operator a/x {"ready": "True", "n": 2, "id": "ccccc"}`),
		play(t, `operator a/x {"ready": "True", "n": 2.5, "id": "ddddd"}`),
	})
	wantLines(t, ref.Varying(), "a/x n: 1 or 2 or 2.5", `a/x ready: "False" or "True"`,
		"a/x error: set in only some runs", "b/rare: exists in only some runs", "a/x id: random")
	wrong := referenceOf(t, `operator a/x {"ready": true, "n": "1", "id": {}}`)
	want := []string{
		"a/x id: {} instead of any string", `a/x n: "1" instead of any number`, "a/x ready: true instead of any string",
	}
	wantLines(t, ref.Differences(wrong.runs[0]), want...)
	differences := savedGolden(t, ref).Compare(goldenOf(wrong))
	wantLines(t, differences, want...)
}

func TestWhatTheClusterPutsInASecret(t *testing.T) {
	encoded := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	test := func(author, token string) *Reference {
		return referenceOf(t, `operator secrets/n/t {}`,
			fmt.Sprintf(`%s secrets/n/t {"type": %q, "data": {"token": %q}}`, author, tokenType, encoded(token)),
			writeValue("secrets/n/kubeconfig", "token: "+token))
	}
	for author, want := range map[string]int{"server": 0, "operator": 2} {
		differences := savedGolden(t, test(author, "one")).Compare(goldenOf(test(author, "two")))
		if len(differences) != want {
			t.Errorf("a token from the %s: got %q", author, lines(differences))
		}
	}

	older, err := ParseGolden([]byte("format: 2\nsecrets/n/url: {data.v: " + hash(encoded("10.96.0.7:80")) + "}"))
	must(t, err)
	service := []string{`server services/n/s {"spec": {"clusterIPs": ["10.96.0.7"]}}`}
	for url, want := range map[string]string{"10.96.0.7:80": "", "10.96.0.7:81": "data.v"} {
		writes := append(slices.Clone(service), writeValue("secrets/n/url", url))
		differences := older.Compare(goldenOf(referenceOf(t, writes...)))
		wantMention(t, url, differences, want)
	}
}
