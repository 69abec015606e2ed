package redact

// A Secret's value may be copied into a ConfigMap, a variable, an argument or an annotation.
// Unlike a message, such text configures a program, so what only resembles a value must stay as it is.

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textmask"
)

// copyName is the name that a Replacer gets for a known value.
const copyName = "a Secret's value"

// copyFields are the fields in which Credentials hides known values.
var copyFields = []string{"data", "env", "command", "args", "annotations"}

var (
	// plainWord matches a value that other words and numbers contain by chance, such as admin.
	plainWord = lazyregexp.New(`^(?:[A-Za-z]{1,9}|\d{1,9})$`)
	// randomSetting matches the value of a setting that may be a key, whatever its name is.
	randomSetting = lazyregexp.New(`^\S{16,}$|^\S*(?:\d[A-Za-z]|[A-Za-z]\d)\S*$`)
	shortFlag     = lazyregexp.New(`(?:^|\s)-[A-Za-z]$`)
	hostAndPort   = lazyregexp.New(`^(?:[a-z]+://)?([a-z\d.-]+)(?::\d+)?/?$`)
	serviceHost   = lazyregexp.New(`\.svc(?:\.|$)`)
	publicPEM     = lazyregexp.New(`^(?:\s*-----BEGIN (?:CERTIFICATE|PUBLIC KEY)-----[^-]*-----END [A-Z ]*-----)+\s*$`)
)

// AddSecret makes Credentials hide the copies of one entry of a Secret.
func (k *Known) AddSecret(key, value string) {
	k.AddName(key)
	k.AddName("hidden") // as in the placeholders
	if textmask.IsOrdinary(key, strings.TrimSpace(value)) || publicPEM().MatchString(value) {
		return
	}
	for _, part := range copiedParts(key, value) {
		addSpellings(&k.copies, part, Hidden)
	}
}

// AddName keeps the name of an object, key or image visible, even if it is also a Secret's value.
func (k *Known) AddName(name string) { k.names.Keep(name) }

// HasCopies reports whether Credentials has any value to look for.
func (k *Known) HasCopies() bool { return k != nil && !k.copies.Empty() }

// copiedParts is like textmask.Parts, without what other files share with a Secret's file.
func copiedParts(key, value string) (parts []string) {
	const shortestSetting = 8
	isLine := map[string]bool{}
	for _, line := range textmask.LongLines(value) {
		isLine[line] = true
	}
	isFile := strings.Contains(strings.TrimSpace(value), "\n")
	for _, part := range textmask.Parts(value) {
		switch {
		case key == "release" && strings.HasPrefix(part, "H4sI"): // a Helm release is large, and its values follow
		case isLoginURL(part): // its password is hidden anyway, and its host is needed for a diagnosis
		case isFile && isLine[part] && lineSetting().MatchString(part) && !keyMaterial().MatchString(part):
			setting := strings.Trim(withoutComment(part[len(lineSetting().FindString(part)):]), `"',`)
			if len(setting) >= shortestSetting && randomSetting().MatchString(setting) && !isLoginURL(setting) {
				parts = append(parts, setting)
			}
		default:
			parts = append(parts, part)
		}
	}
	return parts
}

// isLoginURL reports whether a text is a URL whose only possible credential is a password that inText hides.
func isLoginURL(text string) bool {
	text = strings.TrimSpace(text)
	return !strings.ContainsAny(text, " \n\"?") && urlPassword().MatchString(text) && CredentialsInText(text, Hide) != text
}

// CopiesInText hides the values that were added with AddSecret.
func (k *Known) CopiesInText(text string) string {
	if copies := k.copiesIn(text); copies != nil {
		return Replacer(Hide).inText(text, copies)
	}
	return text
}

// IsPlainWord reports whether a value is a short word or number, such as debug or 8080.
func IsPlainWord(value string) bool { return plainWord().MatchString(value) }

// copiesIn returns the places of known values, in order.
func (k *Known) copiesIn(text string) (found []span) {
	if !k.HasCopies() {
		return nil
	}
	matches := slices.Concat(k.copies.Find(text), k.copies.FindEscaped(text), k.copies.FindEncoded(text))
	if len(matches) == 0 {
		return nil
	}
	names := k.names.Find(text)
	for _, m := range matches {
		if m.Value != Hidden && !isInName(m, names) && !k.isAddress(m.Value) && !isChance(text, m) {
			found = append(found, span{copyName, m.Start, m.End})
		}
	}
	slices.SortFunc(found, func(a, b span) int { return cmp.Or(a.start-b.start, b.end-a.end) })
	return found
}

// isInName takes names that are in order and do not overlap.
func isInName(m textmask.Match, names []textmask.Match) bool {
	i, _ := slices.BinarySearchFunc(names, m.End, func(name textmask.Match, end int) int { return name.End - end })
	return i < len(names) && names[i].Start <= m.Start
}

// isAddress reports whether a value only refers to a Service, as db.shop:5432 does.
func (k *Known) isAddress(value string) bool {
	address := hostAndPort().FindStringSubmatch(value)
	if address == nil {
		return false
	}
	isUnknown := func(label string) bool { return !k.names.Has(label) }
	return serviceHost().MatchString(address[1]) || !slices.ContainsFunc(strings.Split(address[1], "."), isUnknown)
}

// isChance reports whether a plain word is only a part of a longer word, or of a setting's name.
func isChance(text string, m textmask.Match) bool {
	if text[m.Start:m.End] != m.Value || !plainWord().MatchString(m.Value) {
		return false
	}
	before := text[:m.Start]
	followsFlag := shortFlag().MatchString(before[max(0, len(before)-3):]) // as in mysql -pPASSWORD
	continuesWord := before != "" && textmask.IsAlphanumeric(before[len(before)-1]) && !followsFlag
	if continuesWord || m.End < len(text) && textmask.IsAlphanumeric(text[m.End]) {
		return true
	}
	const longestName = 256
	line := max(0, m.Start-longestName)
	line += strings.LastIndexByte(text[line:m.Start], '\n') + 1
	at := lineSetting().FindStringSubmatchIndex(text[line:])
	return at != nil && line+at[4] <= m.Start && m.End <= line+at[5]
}

// MayHoldCopies reports whether a JSON object may have one of the fields in which Credentials hides known values, at
// any depth of escaping.
func MayHoldCopies(value []byte) bool {
	has := func(field string) bool { return bytes.Contains(value, []byte(`"`+field)) }
	return slices.ContainsFunc(copyFields, has) || has("binaryData") || bytes.Contains(value, []byte(`\u00`))
}
