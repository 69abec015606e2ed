package redact

import (
	"compress/gzip"
	"encoding/base64"
	"io"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textfile"
)

const (
	gzipMagic = "\x1f\x8b\x08"
	// minBase64 is less than the length of the shortest Secret in base64.
	minBase64 = 32
)

var (
	// letterEscape matches the escapes of JSON and YAML that can stand for a letter, or for the NUL of UTF-16.
	letterEscape = lazyregexp.New(`\\([0xU]|u00[04-7])`)
	lineBreak    = lazyregexp.New(`^\r?\n[ \t]*`)
)

// mayHoldSecret is false for most text, which then need not be parsed. It looks through any depth of escaping.
func mayHoldSecret(text string) bool {
	if strings.Contains(text, "Secret") || strings.Contains(text, "\x00") || strings.HasPrefix(text, gzipMagic) {
		return true
	}
	start, _ := nextBase64(text)
	return start >= 0 || strings.Contains(text, `\`) && letterEscape().MatchString(text)
}

// binary handles text with NUL bytes. If it has a Secret, the result is UTF-8.
func (r *redactor) binary(raw string) string {
	if strings.Contains(raw, protobufSecret) {
		return r.hide(raw)
	}
	var readings []string
	if decoded, err := textfile.Decode("", []byte(raw)); err == nil {
		readings = []string{string(decoded)}
	} else {
		// Without its NULs, the ASCII in UTF-32 or in damaged UTF-16 is readable. Vim's swap files end lines with them.
		unmarked := strings.NewReplacer("\xff\xfe", "", "\xfe\xff", "").Replace(raw)
		readings = []string{strings.ReplaceAll(unmarked, "\x00", ""), strings.ReplaceAll(unmarked, "\x00", "\n")}
	}
	for _, text := range readings {
		if redacted := r.text(text); redacted != text {
			return redacted
		}
	}
	return raw
}

func (r *redactor) gzipped(raw string) string {
	in, err := gzip.NewReader(strings.NewReader(raw))
	if err != nil {
		return raw
	}
	text, _ := io.ReadAll(io.LimitReader(in, int64(maxWork-r.work)+1)) // a damaged stream is readable up to the damage
	if r.work += len(text); r.work > maxWork {
		return r.hide(raw)
	}
	redacted := r.text(string(text))
	if redacted == string(text) {
		return raw
	}
	var out strings.Builder
	w := gzip.NewWriter(&out)
	_, _ = io.WriteString(w, redacted) // a Builder does not fail
	_ = w.Close()
	return out.String()
}

// base64Runs redacts what is encoded anywhere in text. A run that changes is encoded again, on one line.
func (r *redactor) base64Runs(text string) string {
	var out strings.Builder
	for {
		start, end := nextBase64(text)
		if start < 0 {
			return out.String() + text
		}
		run := text[start:end]
		plain := decodeBase64(strings.Join(strings.Fields(run), ""))
		if redacted := r.text(plain); redacted != plain {
			run = base64.StdEncoding.EncodeToString([]byte(redacted))
		}
		out.WriteString(text[:start] + run)
		text = text[end:]
	}
}

// nextBase64 finds the first run of base64 that encodes text or gzip, unlike a digest or a path. Without one, it
// returns -1.
func nextBase64(text string) (start, end int) {
	for start+minBase64 <= len(text) {
		end = base64End(text, start)
		if end-start >= minBase64 && !isDigest(text[start:end]) && startsReadably(decodeBase64(text[start:start+minBase64])) {
			return start, wrappedEnd(text, start, end)
		}
		switch rest := text[end:]; { // the letters of an escape are not part of the next run
		case strings.HasPrefix(rest, `\u`):
			start = end + len(`\u0000`)
		case len(rest) > 1 && rest[0] == '\\' && rest[1] != '\\':
			start = end + len(`\n`)
		default:
			start = end + 1
		}
	}
	return -1, -1
}

// isDigest reports whether a run has only lowercase hexadecimal digits and slashes, as in a container's ID. They
// encode no word of a Secret or a key.
func isDigest(run string) bool { return strings.TrimLeft(run, "0123456789abcdef/") == "" }

func base64End(text string, i int) int {
	for i < len(text) && inBase64Alphabet[text[i]] {
		i++
	}
	return i
}

var inBase64Alphabet = func() (table [256]bool) {
	for _, c := range "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/" {
		table[c] = true
	}
	return table
}()

// wrappedEnd extends a run over its padding, and over more lines if it has the width of PEM or of the base64 command.
func wrappedEnd(text string, start, end int) int {
	for width := end - start; (width == 64 || width == 76) && end-start == width; {
		next := end + len(lineBreak().FindString(text[end:]))
		nextEnd := base64End(text, next)
		rest := text[nextEnd:]
		isKey := strings.HasPrefix(rest, ":")
		wholeGroups := (nextEnd-next)%4 == 0 || strings.HasPrefix(rest, "=")
		if nextEnd == next || isKey || !wholeGroups {
			break
		}
		start = next
		end = nextEnd
	}
	return len(text) - len(strings.TrimPrefix(strings.TrimPrefix(text[end:], "="), "="))
}

func decodeBase64(run string) string {
	plain, _ := base64.RawStdEncoding.DecodeString(strings.TrimRight(run, "=")) // a truncated run still has a start
	return string(plain)
}

// startsReadably allows for a byte order mark, and for a character that is cut off.
func startsReadably(head string) bool {
	return strings.HasPrefix(head, gzipMagic) || strings.HasPrefix(head, "\xff\xfe") ||
		strings.HasPrefix(head, "\xfe\xff") || len(strings.ToValidUTF8(head, "")) >= len(head)-3
}
