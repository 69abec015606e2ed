package replay

import (
	"encoding/binary"
	"os"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"
)

const sampleRecording = `# kuberow recording, format 8
# Café
ignore order
$ client
ignore field a[*].b in PUT /a

> PUT /a
    x: 1
< 200 OK

| done
? 1
`

func TestRecordingsAsEditorsSaveThem(t *testing.T) {
	const text = sampleRecording + "-- input --\ndata\n"
	crlf := strings.ReplaceAll(text, "\n", "\r\n")
	wide, err := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\uFEFF"+crlf)))
	if err != nil {
		t.Fatal(err)
	}
	for _, raw := range []string{crlf, "\uFEFF" + text, string(wide), strings.ReplaceAll(text, "\n", " \t\n")} {
		d, err := parseDocument("r.txt", []byte(raw))
		if err != nil {
			t.Fatal(err)
		}
		if got := d.file.String(); got != sampleRecording || len(d.archive.Files) != 1 {
			t.Errorf("%q was read as %q with files %q", raw, got, d.archive.Files)
		}
	}
}

func TestInvalidRecordings(t *testing.T) {
	for text, want := range map[string]string{
		"# Caf\xe9\n":                       "Windows-1252",
		"ignore\n":                          `after "ignore"`,
		"ignore request /a\n":               "a method and a path",
		"ignore request GET /a?b\n":         "without a query",
		"# shell: fish\n":                   "must be bash",
		"# pod-simulation: some\n":          "must be full or ready",
		"$ a\n$ cat <<END\nx\n":             "line 2: the command is incomplete",
		"$ a \\\n":                          "ends in a backslash",
		"$ if a; fi\n":                      "not valid in a shell",
		format6 + "$ a \\\n  b\n":           "must fit on one line",
		"$ a\n\nignore order\n$ b\n":        "line 3: put",
		"# kuberow recording, format two\n": "invalid recording format",

		"# kuberow recording, format: 5\n$ a\n": `"# kuberow recording, format 5"`,
		"#Kuberow recording format2\n$ a\n":     `"# kuberow recording, format 2"`,
	} {
		if _, err := parseDocument("r.txt", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

// A recording that is accepted keeps its commands when it is written back.
func FuzzRecording(f *testing.F) {
	old, err := os.ReadFile("testdata/format1.txt")
	if err != nil {
		f.Fatal(err)
	}
	f.Add(old)
	f.Add([]byte("-- --"))
	f.Add([]byte(sampleRecording))
	f.Add([]byte(format5 + "$ cd a # b\n$ cat <<END\n$ a \\\n"))
	f.Add([]byte("$ cat <<END\n$ a\nEND\n! f() {\n}\n"))
	f.Add([]byte("# kubectl: 1.32 1.37\n$ a\n[1.32]\n> GET /\x1b -> 200\n< ADDED\n-- f --\n"))
	f.Fuzz(func(t *testing.T, raw []byte) {
		d, err := parseDocument("r.txt", raw)
		if err != nil {
			return
		}
		d.file.Assertions()
		if again, err := d.reparse(d.file); err != nil || !slices.Equal(again.commandLines(), d.commandLines()) {
			t.Fatalf("written back as %q: %v", d.file.String(), err)
		}
	})
}
