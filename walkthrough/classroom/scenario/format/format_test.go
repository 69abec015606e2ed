package format

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

type files = map[string]string

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func folder(t *testing.T, content files) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "demo")
	for name, text := range content {
		check(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		check(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	return dir
}

func withDetails(details string) string {
	return `{"title": "T", "backend": {"imageid": "kubernetes-kubeadm-1node"}, "details": {` + details + `}}`
}

func load(t *testing.T, argument string) (*Scenario, error) {
	t.Helper()
	source, err := Open(t.Context(), argument)
	check(t, err)
	return source.Scenario(source.Dir)
}

func TestMistakesNameTheFileAndField(t *testing.T) {
	for _, c := range [][2]string{
		{"{\n\"title\": \"T\",\n}", ":3: invalid JSON"},
		{"", ":1: invalid JSON"},
		{"[]", ":1: top level: expected an object, got array"},
		{"{}", ": backend.imageid: missing"},
		{withDetails(`"steps": {}`), ":1: details.steps: expected an array, got object"},
		{withDetails(`"steps": [{"text": 1}]`), ":1: details.steps.text: expected a string, got number"},
		{withDetails(`"steps": [{}]`), ": details.steps[0].text: missing"},
		{withDetails(`"steps": [{"text": "a.md", "verify": "v.sh"}]`), ": details.steps[0].verify: v.sh is missing"},
		{withDetails(`"intro": {"text": "../outside"}`), ": details.intro.text: ../outside is outside the folder"},
		{withDetails(`"assets": {"host02": []}`), ": details.assets.host02: no such host"},
		{withDetails(`"assets": {"host01": [{}]}`), ": details.assets.host01[0].file: missing"},
		{withDetails(`"assets": {"host01": [{"file": "*", "chmod": "x;"}]}`), ": details.assets.host01[0].chmod: invalid"},
	} {
		_, err := load(t, folder(t, files{IndexFile: c[0], "a.md": "", "../outside": ""}))
		if want := "demo/index.json" + c[1]; !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", c[0], err, want)
		}
	}
}

func TestMisspelledCheckIsReported(t *testing.T) {
	s, err := load(t, folder(t, files{IndexFile: withDetails(`"steps": [{"text": "a", "verfy": "a"}]`), "a": ""}))
	check(t, err)
	if !strings.Contains(fmt.Sprint(s.Warnings), "details.steps[0].verfy: unknown field") {
		t.Errorf("got the warnings %q", s.Warnings)
	}
}

func TestEmptyCheckIsReported(t *testing.T) {
	s, err := load(t, folder(t, files{IndexFile: withDetails(`"steps": [{"text": "a", "verify": "a"}]`), "a": "\n"}))
	check(t, err)
	if !strings.Contains(fmt.Sprint(s.Warnings), "details.steps[0].verify: a is empty") {
		t.Errorf("got the warnings %q", s.Warnings)
	}
}

func TestAssets(t *testing.T) {
	for entry, want := range map[string][]string{
		`"file": "a.sh", "target": "~/"`:        {"/root/a.sh"},
		`"file": "*.json", "target": "/x"`:      {"/x/b.json"},
		`"file": "**/*.json", "target": "/x"`:   {"/x/app/c.json", "/x/b.json"},
		`"file": "app", "target": "../../../x"`: {"/x/app/c.json"},
		`"file": "../index.json"`:               nil,
	} {
		index := withDetails(`"assets": {"host01": [{` + entry + `}]}`)
		content := files{IndexFile: index, "assets/a.sh": "", "assets/b.json": "", "assets/app/c.json": ""}
		s, err := load(t, folder(t, content))
		check(t, err)
		var got []string
		for _, a := range s.Assets {
			got = append(got, a.Path)
		}
		if !slices.Equal(got, want) || (want == nil) != (s.Warnings != nil) {
			t.Errorf("%s: got %q and the warnings %q, want %q", entry, got, s.Warnings, want)
		}
	}
}

func TestIdentityIgnoresProseAndLineEndings(t *testing.T) {
	version := func(field, text, script string) *Scenario {
		index := withDetails(`"intro": {"text": "a.md", "` + field + `": "a.sh"}`)
		s, err := load(t, folder(t, files{IndexFile: index, "a.md": text, "a.sh": script}))
		check(t, err)
		return s
	}
	first := version("background", "one", "a\nb\n")
	reworded := version("courseData", "two", "\ufeffa\r\nb")
	if first.Identity() != reworded.Identity() || first.Checksum() == reworded.Checksum() {
		t.Error("new prose must change the checksum, and only that")
	}
	if first.Identity() == version("background", "one", "a\nc\n").Identity() {
		t.Error("a new script must change the identity")
	}
}

func TestCourse(t *testing.T) {
	index := withDetails(`"intro": {"background": "../shared.sh"}`)
	content := files{
		structureFile: `{"items": [{"path": "z", "title": "Z"}, {"path": "group"}, {"path": "."}, {"path": "gone"}]}`,
		"shared.sh":   "true", "z/index.json": index, "unlisted/index.json": index,
		"group/a/index.json": index, "group/a/assets/index.json": "",
	}
	for i := range 1001 { // more than a lesson may have
		content[fmt.Sprint("images/", i)] = ""
	}
	dir := folder(t, content)
	source, err := Open(t.Context(), dir)
	check(t, err)
	const want = "[{z Z <nil>} {group/a T <nil>} {gone  demo/structure.json: items[3].path: found no scenario in gone}]"
	if got := fmt.Sprint(source.List()); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	s, err := load(t, dir+"#z")
	check(t, err)
	if s.Name != "z" || s.Pages[0].Background.Source != "true" {
		t.Errorf("got %+v", s)
	}
	if _, err := Open(t.Context(), dir+"#images"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a folder without scenarios gives %v", err)
	}
}
