package redact

import (
	"encoding/base64"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// PrivateKey is the name that a Replacer gets for a key that is recognized by its form.
const PrivateKey = "a private key"

var (
	// keyMaterial tells a key whose lines were joined from a script that only names the markers.
	keyMaterial = lazyregexp.New(`[A-Za-z0-9+/]{32}`)
	// cutKey matches a key without its end marker, as in a message that was shortened.
	cutKey = lazyregexp.New(`-----BEGIN [A-Z ]*PRIVATE KEY-----` +
		`(?:(?:\s|\\+[rn])+(?:[A-Za-z0-9+/=]{16,}|(?:Proc-Type|DEK-Info): [\w,-]+))+`)
)

// privateKeys returns the keys in PEM, and the runs of base64 that contain one.
func privateKeys(text string) (found []span) {
	if strings.Contains(text, "PRIVATE KEY-----") {
		found = pemKeys(text)
	}
	for done := 0; ; {
		start, end := nextBase64(text[done:])
		if start < 0 {
			return found
		}
		if holdsPrivateKey(text[done+start : done+end]) {
			found = append(found, span{PrivateKey, done + start, done + end})
		}
		done += end
	}
}

func pemKeys(text string) (found []span) {
	for _, at := range privateKey().FindAllStringIndex(text, -1) {
		if block := text[at[0]:at[1]]; pemKey().MatchString(block) || keyMaterial().MatchString(block) {
			found = append(found, span{PrivateKey, at[0], at[1]})
		}
	}
	complete := found
	for _, at := range cutKey().FindAllStringIndex(text, -1) {
		if _, isComplete := slices.BinarySearchFunc(complete, at[0], compareStart); !isComplete {
			found = append(found, span{PrivateKey, at[0], at[1]})
		}
	}
	return found
}

func compareStart(s span, start int) int { return s.start - start }

// holdsPrivateKey looks through the same encodings as for a class file.
func holdsPrivateKey(text string) bool { return sensitiveText(text) == PrivateKey }

// isEncodedKey reports whether all of a text is base64 that contains a key.
func isEncodedKey(text string) bool {
	if base64End(text, 0) < minBase64 { // the search would go through all of the text
		return false
	}
	start, end := nextBase64(text)
	return start == 0 && end == len(text) && holdsPrivateKey(text)
}

// encoded replaces base64 with base64, because a field of bytes could not be decoded otherwise.
func (replace Replacer) encoded(name, value string) string {
	if with := replace(name, value); with != value {
		return base64.StdEncoding.EncodeToString([]byte(with))
	}
	return value
}
