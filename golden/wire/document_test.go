package wire

import (
	"encoding/binary"
	"io"
	"os"
	"strings"
	"testing"
	"unicode/utf16"
)

const sampleRecording = `# kuberow recording, format 2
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

func TestFormat1WithBinaryOutput(t *testing.T) {
	d, err := parseDocument("r.txt", []byte("$ client\n| k8s\x00\xff\n"))
	if err != nil {
		t.Fatal(err)
	}
	s, output := observe(io.Discard, "print k8s\x00\xff")
	c := newComparison()
	recorded := d.file.Steps[0].Recordings[anyVersion]
	c.hold(matcher{}, recorded, 1, s.run(c.values, matcher{}, output, 0))
	if len(c.differences) > 0 || len(recorded.Output) != 1 {
		t.Errorf("output %q: %v", recorded.Output, c.differences)
	}
}

func TestInvalidRecordings(t *testing.T) {
	for text, want := range map[string]string{
		"# Caf\xe9\n":                "Windows-1252",
		"ignore\n":                   `after "ignore"`,
		"ignore request /a\n":        "a method and a path",
		"ignore request GET /a?b\n":  "without a query",
		"$ a\n\nignore order\n$ b\n": "line 3: put",
		formatHeader + "two\n":       "invalid recording format",

		"# kuberow recording, format: 5\n$ a\n": `"# kuberow recording, format 5"`,
		"#Kuberow recording format2\n$ a\n":     `"# kuberow recording, format 2"`,
	} {
		if _, err := parseDocument("r.txt", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

// A recording that is accepted can be compared and reported safely, and keeps its commands when it is written back.
func FuzzRecording(f *testing.F) {
	old, err := os.ReadFile("testdata/format1.txt")
	if err != nil {
		f.Fatal(err)
	}
	f.Add(old)
	f.Add([]byte("-- --"))
	f.Add([]byte(sampleRecording))
	f.Add([]byte("# kubectl: 1.32 1.37\n$ a\n[1.32]\n> GET /\x1b -> 200\n< ADDED\n-- f --\n"))
	s, output := observe(io.Discard, `PUT /a {"x":2}; print done`)
	f.Fuzz(func(t *testing.T, raw []byte) {
		d, err := parseDocument("r.txt", raw)
		if err != nil {
			return
		}
		if again, err := Parse(d.file.String()); err != nil || len(again.Steps) != len(d.file.Steps) {
			t.Fatalf("written back as %q: %v", d.file.String(), err)
		}
		c := newComparison()
		for _, step := range d.file.Steps {
			for _, r := range step.Recordings {
				m := matcher{strict: d.file.style().strict, ignore: step.ignore}
				c.hold(m, r, step.Line, s.run(c.values, m, output, 0))
			}
		}
		var report strings.Builder
		c.print("r.txt", &report)
		if strings.ContainsAny(report.String(), "\x1b\r\u009b") {
			t.Errorf("unescaped control character in %q", &report)
		}
	})
}
