package optest

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kuberow/golden/internal/endstate"
)

var anyHash = regexp.MustCompile(`<\w+\s+[0-9a-f]{12}>`)

// A secretCase is a Secret with a constant password, and a URL that has constant text around a random part.
type secretCase struct{ password, host, kind string }

// check returns the differences, and the file's text afterward.
func (c secretCase) check(t *testing.T, path string, update bool) (details, text string) {
	t.Helper()
	var runs []*result
	for _, random := range []string{"bbbbb", "ccccc", "ddddd"} {
		encode := func(value string) string { return base64.StdEncoding.EncodeToString([]byte(value)) }
		value := fmt.Appendf(nil, `{"metadata": {"name": "s"}, "type": %q, "data": {"password": %q, "url": %q}}`,
			c.kind, encode(c.password), encode(random+"@"+c.host))
		history, err := endstate.Decode([]endstate.Row{
			{Key: "s", Object: "secrets/n/s", Value: value, Author: endstate.Operator},
		})
		if err != nil {
			t.Fatal(err)
		}
		runs = append(runs, &result{state: endstate.New(history)})
	}
	test := &test{
		Options:  Options{Golden: path, Update: update, Progress: &strings.Builder{}},
		template: &template{}, ignored: matcher(nil), reference: newReference(runs),
	}
	if err := test.checkGolden(); err != nil {
		t.Fatal(err)
	}
	for _, res := range test.results {
		details += strings.Join(res.details, "\n")
	}
	saved, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return details, string(saved)
}

// wantVerdicts checks that the file passes, and that it fails if either hashed text changes.
func (c secretCase) wantVerdicts(t *testing.T, path string) {
	t.Helper()
	if details, _ := c.check(t, path, false); details != "" {
		t.Errorf("%v differs from its own file: %s", c, details)
	}
	for field, planted := range map[string]secretCase{
		"data.password": {c.password + "x", c.host, c.kind},
		"data.url":      {c.password, c.host + "x", c.kind},
	} {
		details, _ := planted.check(t, path, false)
		if !strings.Contains(details, field) || anyHash.MatchString(details) {
			t.Errorf("%v must fail at %s, without a hash in the report: %q", planted, field, details)
		}
	}
}

func TestGoldenFilesAreSalted(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 5 {
		c := secretCase{fmt.Sprint("pw", random.Uint32()), fmt.Sprint("db", random.Uint32()), "Opaque"}
		path := filepath.Join(t.TempDir(), "state.yaml")
		_, first := c.check(t, path, true)
		_, other := c.check(t, path+"2", true)
		hashes := anyHash.FindAllString(first, -1)
		if len(hashes) != 2 || strings.Contains(other, hashes[0]) || strings.Contains(other, hashes[1]) {
			t.Errorf("two files must not share a hash:\n%s\n%s", first, other)
		}
		c.wantVerdicts(t, path)
		c.kind = "example.com/other"
		if _, got := c.check(t, path, true); got != strings.Replace(first, "Opaque", c.kind, 1) {
			t.Errorf("an update of the type changed more:\n%s\n%s", first, got)
		}
	}
}

func TestUpdateSaltsAFileThatPasses(t *testing.T) {
	c := secretCase{"hunter2", "db", "Opaque"}
	password := sha256.Sum256([]byte("aHVudGVyMg=="))
	url := sha256.Sum256([]byte("@db"))
	for _, format := range []string{"2", "3", `"3"`} {
		path := filepath.Join(t.TempDir(), "state.yaml")
		unsalted := fmt.Sprintf("%s\nformat: %s\nsecrets/n/s:\n  data.password: <sha256\n    %.6x> # a note\n"+
			"  data.url: <varies>\n  data.url.<pattern>: <sha256 %.6x>\n  type: <varies>\n",
			goldenHeader, format, password, url)
		writeFile(t, path, unsalted)
		c.wantVerdicts(t, path)
		if !hasText(path, unsalted) {
			t.Error("a test without --update changed the file")
		}
		_, salted := c.check(t, path, true)
		keepsEdits := strings.Contains(salted, "# a note") && strings.Contains(salted, "type: <varies>")
		if strings.Contains(salted, "<sha256") || !keepsEdits {
			t.Errorf("the update must replace the hashes, and nothing else:\n%s", salted)
		}
		c.wantVerdicts(t, path)
		if _, again := c.check(t, path, true); again != salted {
			t.Errorf("a second update changed the file:\n%s", again)
		}
	}
}
