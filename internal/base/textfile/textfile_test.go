package textfile

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
)

func encodeUTF16(order binary.AppendByteOrder, text string) string {
	var raw []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		raw = order.AppendUint16(raw, unit)
	}
	return string(raw)
}

func TestEncodings(t *testing.T) {
	const want = "# Café 🚀 \n\na\rb \uFFFD\nlast"
	crlf := strings.ReplaceAll(want, "\n", "\r\n")
	for name, raw := range map[string]string{
		"UTF-8":                want,
		"BOM":                  "\uFEFF" + want,
		"BOM added twice":      "\uFEFF\uFEFF" + want,
		"CRLF":                 crlf,
		"CRLF converted twice": strings.ReplaceAll(want, "\n", "\r\r\n"),
		"UTF-16LE":             encodeUTF16(binary.LittleEndian, "\uFEFF"+crlf),
		"UTF-16BE":             encodeUTF16(binary.BigEndian, "\uFEFF"+crlf),
	} {
		got, err := Decode("f", []byte(raw))
		if err != nil || string(got) != want {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
		stream := NewReader("f", iotest.OneByteReader(strings.NewReader(raw)))
		if err := iotest.TestReader(stream, []byte(want)); err != nil {
			t.Errorf("%s as a stream: %v", name, err)
		}
	}
}

func TestEdgeCases(t *testing.T) {
	long := strings.Repeat("x", chunkSize-1)
	for raw, want := range map[string]string{
		"": "", "x": "x", "\xff\xfe": "", "\uFEFF": "", "a\rb\r": "a\nb\n", long + "\r\n": long + "\n",
	} {
		if got, err := Decode("f", []byte(raw)); err != nil || string(got) != want {
			t.Errorf("%.20q: got %.20q, %v", raw, got, err)
		}
	}
}

func TestErrorsNameTheFileAndTheRemedy(t *testing.T) {
	for raw, want := range map[string]string{
		"one\ncaf\xe9\n":                "f: line 2: invalid text",
		"\uFEFFcaf\xe9\n":               "f: line 1: invalid text",
		"\xff\xfea\x00\n\x00b":          "f: line 2: invalid text",
		"cut off \xc3":                  "f: line 1: invalid text",
		"\xff\xfe\x3d\xd8":              "f: line 1: invalid text",
		"\xff\xfe\x00\x00a\x00\x00\x00": "f: line 1: found a NUL",
		"a\x00b\x00":                    "f: line 1: found a NUL",
		"\x00a\x00b":                    "f: line 1: found a NUL",
		"a\nSQLite format 3\x00":        "f: line 2: found a NUL",
	} {
		_, err := Decode("f", []byte(raw))
		if err == nil || !strings.HasPrefix(err.Error(), want) || !strings.HasSuffix(err.Error(), "save it as UTF-8") {
			t.Errorf("%q: got %v, want %q", raw, err, want)
		}
	}
	if _, err := Read(filepath.Join(t.TempDir(), "missing")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("missing file: got %v", err)
	}
}

// The texts span several buffers, and have the U+FFFD that a decoder would also put in place of damage.
func TestIntactTextIsReadAndDamagedTextIsRejected(t *testing.T) {
	formats := []struct {
		encode func(string) string
		damage []string
	}{
		{func(s string) string { return s }, []string{"\x00", "\xe9", "\xf0\x9f", "\xed\xa0\x80"}},
		{
			func(s string) string { return encodeUTF16(binary.LittleEndian, s) },
			[]string{"\x00\x00", "\x3d\xd8", "\x80\xde"},
		},
		{
			func(s string) string { return encodeUTF16(binary.BigEndian, s) },
			[]string{"\x00\x00", "\xd8\x3d", "\xde\x80"},
		},
	}
	alphabet := []rune("ab \né日🚀\uFFFDýｘ")
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		text := make([]rune, r.IntN(1<<r.IntN(17)))
		for i := range text {
			text[i] = alphabet[r.IntN(len(alphabet))]
		}
		format := formats[r.IntN(len(formats))]
		ending := []string{"\n", "\r\n"}[r.IntN(2)]
		encode := func(part []rune) string { return format.encode(strings.ReplaceAll(string(part), "\n", ending)) }
		cut := r.IntN(len(text) + 1)
		before := encode(slices.Concat([]rune{'\uFEFF'}, text[:cut]))
		after := encode(text[cut:])
		if got, err := Decode("f", []byte(before+after)); err != nil || string(got) != string(text) {
			t.Fatalf("seed %d: the text changed: %v", seed, err)
		}
		for _, damage := range format.damage {
			if _, err := Decode("f", []byte(before+damage+after)); err == nil {
				t.Fatalf("seed %d: %q was accepted", seed, damage)
			}
		}
	}
}

func TestReaderDoesNotWaitForTheNextLine(t *testing.T) {
	r, w := io.Pipe()
	defer w.Close()
	in := NewReader("stdin", io.MultiReader(strings.NewReader("SELECT 1;\r\n"), r))
	if line, err := bufio.NewReader(in).ReadString('\n'); err != nil || line != "SELECT 1;\n" {
		t.Errorf("got %q, %v", line, err)
	}
}

func TestTrimLines(t *testing.T) {
	if got := string(TrimLines([]byte("  a \t\n \nb "))); got != "  a\n\nb" {
		t.Errorf("got %q", got)
	}
}
