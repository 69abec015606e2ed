package endstate

import (
	"regexp"
	"slices"
	"strings"
)

// The first format of golden files has no empty values, no order of named items, and no objects with random names. It
// has placeholders for everything that looks like a timestamp or a UUID, and for some fields by their name alone.

var (
	uuid        = regexp.MustCompile(`<uid of deleted [^>]*>+|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	placeholder = regexp.MustCompile(`<assigned>|<cluster CA>|<name>|<namespace>|<key>|-\*`)
	blurred     = regexp.MustCompile(`<uid>|<time>|<assigned>`)
	randomPart  = regexp.MustCompile(`<name>|<namespace>|<uid|\*.*\*`)

	// The server adds these whatever a client sends, so their absence from a file hides nothing.
	implied = regexp.MustCompile(`\[` + tokenVolume + `\*\]|(ontainers\[[^\]]*\]\.resources|spec\.securityContext|` +
		`emplate\.metadata|^spec\.podSelector|^status\.loadBalancer|\.lastState|Statuses\[[^\]]*\]\.resources)$`)

	// An empty rule or selector matches everything, whereas a missing one matches nothing.
	matchesAll = regexp.MustCompile(`(\[\d+\]|[sS]elector)$`)
)

// blur replaces values by their looks.
func blur(text string) string {
	return timestamp.ReplaceAllString(uuid.ReplaceAllString(text, "<uid>"), anyTime)
}

func compareLegacy(want, got objects) (differences, unknown []Difference) {
	got = align(want, got)
	for _, d := range compare(want, got) {
		isEmpty := slices.Contains([]any{emptyObject, emptyList, null}, d.got)
		switch {
		case d.Field == "":
			deleted := d.Text == unexpected && got[d.Object].fields()[deletedField] != nil
			if deleted || randomPart.MatchString(d.Object) || stageSuffix.MatchString(d.Object) {
				unknown = append(unknown, d)
				continue
			}
		case d.want == nil && implied.MatchString(d.Field), isBookkeeping(resourceOf(d.Object), d.Field):
			continue
		case d.want == nil && d.got == emptyObject && matchesAll.MatchString(d.Field):
			d.Text = "{}, which the file's format cannot tell from unset; if that is right, run the test with --update"
		case d.want == nil && isEmpty, notRecorded(d):
			unknown = append(unknown, d)
			continue
		}
		differences = append(differences, d)
	}
	return differences, unknown
}

// notRecorded reports whether a field may differ only because of the first format's placeholders.
func notRecorded(d Difference) bool {
	if d.want == nil || d.got == nil {
		renamed := placeholder.MatchString(d.Field) || blurred.MatchString(blur(d.Field))
		return renamed || strings.HasSuffix(d.Field, orderField)
	}
	want, _ := d.want.(string)
	got, isText := d.got.(string)
	switch {
	case want == assigned:
		return got != "None"
	case d.got == varies:
		return blurred.MatchString(want)
	case got == assigned:
		return true
	case !isText || want == "":
		return false
	}
	literals := placeholder.Split(blur(got), -1)
	for i, literal := range literals {
		literals[i] = regexp.QuoteMeta(literal)
	}
	return regexp.MustCompile(`(?s)^` + strings.Join(literals, ".+") + `$`).MatchString(want)
}
