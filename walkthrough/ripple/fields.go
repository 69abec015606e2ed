package ripple

// Summaries of the fields that [Compare] returns.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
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
		if number.MatchString(f.Path) {
			n += 10
		}
		if f.isMove || incidental.MatchString(f.Path) || strings.HasPrefix(f.Path, "status.") && f.Was == "" && f.Now == "0" {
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
var incidental = regexp.MustCompile(`^status\..*(Time|\]\.(message|reason|type|observedGeneration))$`)

// number is the place of an element that has no name: it says little.
var number = regexp.MustCompile(`\[\d+\]$`)

// element is a path into a list: what the list is called, and the element, without the position of a repeated key.
var element = regexp.MustCompile(`(\w+)\[([^\[\]]+?)(?:#\d+)?\][^\[\]]*$`)

// words names the field by its last part: replicas 2 → 5.
// What was added or removed is named as a whole: taints + dedicated.
func (f Field) words() (long, short string) {
	name := f.Path[strings.LastIndexByte(f.Path, '.')+1:]
	in := element.FindStringSubmatch(f.Path)
	// An environment variable and a condition are known by their names, and true is text in them.
	condition := in != nil && in[1] == "conditions" && strings.HasSuffix(f.Path, "].status")
	named := condition || in != nil && strings.HasSuffix(f.Path, "].value")
	if named || in != nil && strings.HasSuffix(f.Path, "]") { // a label has dots in it
		name = in[2]
	}
	if in != nil && number.MatchString(f.Path) {
		name = in[1]
	}
	f.Was, f.Now = brief(f.Was), brief(f.Now)
	switch spec := strings.HasPrefix(f.Path, "spec.") && !named; {
	case f.isMove && in != nil:
		return in[1] + " reordered", in[1] + " reordered"
	case f.whole != "" && !condition:
		return f.wholeWords(name)
	case keyPrefix.MatchString(f.Was) && keyPrefix.MatchString(f.Now): // any write changes a ciphertext
		return name + " encrypted again (not compared)", name + " not compared"
	case f.Was == notEncrypted && keyPrefix.MatchString(f.Now):
		return name + " encrypted (not compared)", name + " encrypted"
	case f.Now == notEncrypted && keyPrefix.MatchString(f.Was):
		return name + " decrypted (not compared)", name + " decrypted"
	case spec && f.Now == "true" && (f.Was == "" || f.Was == "false"):
		return name, name
	case spec && f.Was == "true" && (f.Now == "" || f.Now == "false") && slices.Contains(switches, f.Path):
		return "no longer " + name, "not " + name
	case f.Was == "":
		return name + " " + f.Now, name + " " + f.Now
	case f.Now == "":
		return name + " removed", name + " removed"
	case f.Was == longText || f.Now == longText:
		return name + " changed", name + " changed"
	}
	return name + " " + f.Was + " → " + f.Now, name + " " + f.Now
}

// switches are off when they are absent. For other fields, the default may be true.
var switches = []string{"spec.paused", "spec.suspend", "spec.unschedulable"}

const longText = "(text)"

// brief replaces a value that would drown a summary, such as a script or a configuration file.
func brief(value string) string {
	if strings.Contains(strings.TrimSpace(value), "\n") {
		return longText
	}
	return value
}

// wholeWords describes the map or list element that was added or removed with the field, whose own name is given.
func (f Field) wholeWords(name string) (long, short string) {
	sign, verb, value := " + ", " added", f.Now
	if f.Now == "" {
		sign, verb, value = " − ", " removed", f.Was
	}
	in := element.FindStringSubmatch(f.whole)
	switch {
	case in == nil || !strings.HasSuffix(f.whole, "]"):
		long = f.whole[strings.LastIndexByte(f.whole, '.')+1:] + verb
	case !number.MatchString(f.whole):
		return in[1] + sign + in[2], in[1] + sign + in[2][strings.LastIndexByte(in[2], '/')+1:]
	case f.Path == f.whole || number.MatchString(f.Path): // an element without a name is known by its content
		long = in[1] + sign + value
	default:
		long = in[1] + sign + name + " " + value
	}
	return long, long
}
