package ripple

// Summaries of the fields that [Compare] returns.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kuberow/api/encryption"
	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/inspect/redact"
)

// bookkeeping are fields that change with every other one, or say nothing to a person.
var bookkeeping = []string{"metadata.generation", "metadata.resourceVersion", "status.observedGeneration", "metadata.annotations[kubectl.kubernetes.io/last-applied-configuration]",
	"metadata.annotations[deployment.kubernetes.io/"}

// A phrase describes one change, in a long and a short form.
type phrase struct{ long, short string }

// A gist has a phrase for every change of a write, the most important first. Each summary is made from one.
type gist []phrase

func gistOf(fields []Field) (g gist) {
	times := map[phrase]int{}
	for _, f := range byMeaning(fields) {
		long, short := f.words()
		p := phrase{long, short}
		if times[p]++; times[p] == 1 {
			g = append(g, p)
		}
	}
	for i, p := range g {
		if n := times[p]; n > 1 {
			g[i] = phrase{fmt.Sprintf("%s ×%d", p.long, n), fmt.Sprintf("%s ×%d", p.short, n)}
		}
	}
	return g
}

// long names the first n changes, and counts the others: replicas 1 → 2, image a → b, 3 more.
func (g gist) long(n int) string {
	var words []string
	for _, p := range g[:min(n, len(g))] {
		words = append(words, p.long)
	}
	return strings.Join(words, ", ") + g.rest(n)
}

func (g gist) short() string {
	if len(g) == 0 {
		return ""
	}
	return g[0].short + g.rest(1)
}

func (g gist) rest(named int) string {
	if len(g) <= named {
		return ""
	}
	return fmt.Sprintf(", %d more", len(g)-named)
}

// earlierGone replaces the changes of a write that has nothing to be compared with.
const earlierGone = "earlier version compacted"

// byMeaning leaves out bookkeeping, and puts first what says most: what should be before what is, short paths before long ones.
// Of the fields that were added or removed together, it keeps the first.
func byMeaning(fields []Field) []Field {
	fields = slices.DeleteFunc(slices.Clone(fields), func(f Field) bool {
		return f.isDetail ||
			slices.ContainsFunc(bookkeeping, func(b string) bool { return strings.HasPrefix(f.Path, b) })
	})
	rank := func(f Field) int {
		n := strings.Count(f.Path, ".")
		if !strings.HasPrefix(f.Path, "spec.") && !strings.HasPrefix(f.Path, "data.") {
			n += 100
		}
		if f.isOwners {
			n += 200
		}
		if number().MatchString(f.Path) {
			n += 10
		}
		if f.isMove || incidental().MatchString(f.Path) || strings.HasPrefix(f.Path, "status.") && f.Was == "" && f.Now == "0" {
			n += 50
		}
		return n
	}
	slices.SortStableFunc(fields, func(a, b Field) int { return rank(a) - rank(b) })
	together := map[string]int{}
	for _, f := range fields {
		together[f.whole]++
	}
	var kept []Field
	for _, f := range fields {
		n := together[f.whole]
		if n == 1 && !strings.HasSuffix(f.whole, "]") { // a single value is better described by itself
			f.whole = ""
		}
		if n > 0 {
			kept = append(kept, f)
		}
		if f.whole != "" {
			together[f.whole] = 0
		}
	}
	return kept
}

// incidental matches the fields that accompany a change of status, but do not say what it was.
var incidental = lazyregexp.New(`^status\..*(Time|\]\.(message|reason|type|observedGeneration))$`)

// number is the place of an element that has no name: it says little.
var number = lazyregexp.New(`\[\d+\]$`)

// element divides a path that ends in brackets into the list or map and the key, without the position of a repeated key.
var element = lazyregexp.New(`^(.*)\[([^\[\]]+?)(?:#\d+)?\]$`)

var conditionStatus = lazyregexp.New(`conditions\[[^]]*\]\.status$`)

// words names the field and its values: replicas 2 → 5.
// What was added or removed is named as a whole: taints + dedicated.
func (f Field) words() (long, short string) {
	if f.isOwners {
		return "field owners " + orNone(f.Was) + " → " + orNone(f.Now), "field owners changed"
	}
	name := fieldName(cmp.Or(f.briefPath, f.Path))
	condition := conditionStatus().MatchString(f.Path)
	isText := condition || strings.HasSuffix(f.Path, "].value") // even if it is true
	isHidden := strings.Contains(f.Was+f.Now, redact.Hidden)
	original := f
	f = f.withSizes()
	f.Was, f.Now = brief(f.Was), brief(f.Now)
	switch spec := strings.HasPrefix(f.Path, "spec.") && !isText; {
	case f.isMove:
		name = fieldName(element().ReplaceAllString(f.briefPath, "$1"))
		return name + " reordered", name + " reordered"
	case f.whole != "" && !condition:
		return f.wholeWords()
	case keyPrefix().MatchString(f.Was) && keyPrefix().MatchString(f.Now): // any write changes a ciphertext
		return name + " encrypted again (not compared)", name + " not compared"
	case f.Was == notEncrypted && keyPrefix().MatchString(f.Now):
		return name + " encrypted (not compared)", name + " encrypted"
	case f.Now == notEncrypted && keyPrefix().MatchString(f.Was):
		return name + " decrypted (not compared)", name + " decrypted"
	case spec && f.Now == "true" && (f.Was == "" || f.Was == "false"):
		return name, name
	case spec && f.Was == "true" && (f.Now == "" || f.Now == "false") && slices.Contains(switches, f.Path):
		return "no longer " + name, "not " + name
	case f.Was == "" && isHidden:
		return name + " added", name + " added"
	case f.Was == "":
		return name + " " + f.Now, name + " " + f.Now
	case f.Now == "":
		return name + " removed", name + " removed"
	case isHidden:
		return name + " changed", name + " changed"
	case f.Was == longText || f.Now == longText:
		return name + " " + original.editedLine(), name + " changed"
	}
	return name + " " + f.Was + " → " + f.Now, name + " " + f.Now
}

// switches are off when they are absent. For other fields, the default may be true.
var switches = []string{"spec.paused", "spec.suspend", "spec.unschedulable"}

const longText = "(text)"

// brief replaces a value that would drown a summary, such as a script or a configuration file.
func brief(value string) string {
	if isMultiline(value) {
		return longText
	}
	return value
}

// wholeWords describes the map or list element that was added or removed with the field.
func (f Field) wholeWords() (long, short string) {
	sign, verb, value := " + ", " added", f.Now
	if f.Now == "" {
		sign, verb, value = " − ", " removed", f.Was
	}
	inner := strings.TrimPrefix(f.Path, f.whole)
	whole := strings.TrimSuffix(f.briefPath, inner)
	in := element().FindStringSubmatch(whole)
	if in == nil {
		return fieldName(whole) + verb, fieldName(whole) + verb
	}
	list := fieldName(in[1]) + sign
	if !number().MatchString(whole) {
		return list + in[2], list + in[2][strings.LastIndexByte(in[2], '/')+1:]
	}
	// An element without a name is known by its content.
	inner = strings.TrimPrefix(fieldName(position().ReplaceAllString(inner, "")), ".")
	long = list + strings.TrimSpace(inner+" "+value)
	return long, long
}

var position = lazyregexp.New(`\[\d+\]`)

// hideSecrets replaces the values of Secrets with numbered placeholders, so that those which changed still differ.
// Compare shows nothing of a Secret that is encrypted in either version.
func hideSecrets(key string, was, now []byte) (hiddenWas, hiddenNow []byte) {
	if encryption.IsCiphertext(was) || encryption.IsCiphertext(now) {
		return was, now
	}
	hide := redact.Numbered()
	return hide(key, was), hide(key, now)
}
