package wire

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"kuberow/internal/base/lazyregexp"
)

// The one normaliser: what differs from run to run is replaced by a name in
// angle brackets. A gap after a replaced word keeps the columns where they were.
//
//	<uid:2>, <ip:1>, <suffix:3>   the second uid, and so on: one number is one thing
//	<rv>, <rv+1>                  resourceVersions, from the oldest
//	<t>, <t+3s>                   times, from the first
//	<age>, and any other          something

type rule struct {
	pattern *regexp.Regexp
	with    string
}

// Names gives the values of a run their names. The zero value leaves out the numbers.
type Names struct {
	numbers  map[string]map[string]int // by class and value
	last     map[string]int            // number of each class
	versions []int
	times    []time.Time
	learning bool
}

// NewNames counts on where a text ends.
func NewNames(text string) *Names {
	n := &Names{numbers: map[string]map[string]int{}, last: map[string]int{}}
	for _, m := range name().FindAllStringSubmatch(text, -1) {
		number, _ := strconv.Atoi(m[2])
		n.last[m[1]] = max(n.last[m[1]], number)
	}
	return n
}

// name is what stands for a value: its class, and a number, or the distance from the first.
var name = lazyregexp.New(`<([a-zA-Z]+)(?::(\d+)|\+(\d+)s?)?>`)

var numbered = map[string]bool{"uid": true, "ip": true, "suffix": true}

// Learn looks for the versions and times of a text. They are counted from the oldest, so all texts are learnt before the first is replaced.
func (n *Names) Learn(text string) {
	n.learning = true
	n.Replace(text)
	n.learning = false
	slices.Sort(n.versions)
	n.versions = slices.Compact(n.versions)
	slices.SortFunc(n.times, time.Time.Compare)
}

// call names a value.
func (n *Names) call(class, value string) string {
	switch {
	case n.numbers == nil:
	case class == "rv":
		version, _ := strconv.Atoi(value)
		if n.learning {
			n.versions = append(n.versions, version)
		} else if i, _ := slices.BinarySearch(n.versions, version); i > 0 {
			return fmt.Sprintf("<rv+%d>", i)
		}
	case class == "t":
		at, err := time.Parse(time.RFC3339, value)
		if err == nil && n.learning {
			n.times = append(n.times, at)
		} else if err == nil && len(n.times) > 0 && at.Sub(n.times[0]) >= time.Second {
			return fmt.Sprintf("<t+%ds>", int(at.Sub(n.times[0]).Seconds()))
		}
	case numbered[class] && !n.learning:
		if n.numbers[class] == nil {
			n.numbers[class] = map[string]int{}
		}
		if n.numbers[class][value] == 0 {
			n.last[class]++
			n.numbers[class][value] = n.last[class]
		}
		return fmt.Sprintf("<%s:%d>", class, n.numbers[class][value])
	}
	return "<" + class + ">"
}

// rules are compiled when a transcript wants them: every start of kuberow would take a millisecond longer.
var rules = sync.OnceValue(func() []rule {
	return []rule{
		{regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`), "<uid>"},
		{regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)`), "<t>"},
		{regexp.MustCompile(`\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(\.\d+)? [+-]\d{4}( \w+)?`), "<t>"},
		{regexp.MustCompile(`(Mon|Tue|Wed|Thu|Fri|Sat|Sun), \d\d \w{3} \d{4} \d\d:\d\d:\d\d [+-]\d{4}`), "<t>"},
		{regexp.MustCompile(`[EWI]\d{4} \d\d:\d\d:\d\d\.\d+ +\d+ `), "<klog> "},
		{regexp.MustCompile(`\.go:\d+\]`), ".go]"},
		{regexp.MustCompile(`(?m)^<klog> (reflector|websocket|v2)\.go\].*\n`), ""}, // how a stream ends depends on who is quicker
		{regexp.MustCompile(`http://wire:\w+@[\w.:]+`), "<proxy>"},                 // Proxy.Kubeconfig
		{regexp.MustCompile(`https?://(127\.0\.0\.1|localhost|\[::1\]):\d+`), "<server>"},
		{regexp.MustCompile(`(127\.0\.0\.1|\[::1\]):\d{4,5}\b`), "<address>"},
		{regexp.MustCompile(`\b10\.\d+\.\d+\.\d+\b`), "<ip>"},
		{regexp.MustCompile(`simulated://[0-9a-f]{64}`), "simulated://<id>"},
		{regexp.MustCompile(`(X509SHA256=)[0-9a-f]{64}`), "$1<hash>"},
		{regexp.MustCompile(`eyJ[\w-]+\.[\w-]+\.[\w-]+`), "<token>"},
		{regexp.MustCompile(`LS0t[A-Za-z0-9+/=]{40,}`), "<pem>"},
		{regexp.MustCompile(`-----BEGIN [A-Z ]+-----[\s\S]*?-----END [A-Z ]+-----`), "<pem>"},
		{regexp.MustCompile(`\b(LIVE|MERGED)-\d+\b`), "$1"},
		{regexp.MustCompile(`(debugger|-edit|kubectl-edit|kubectl-diff)-[a-z0-9]{5,10}\b`), "$1-<suffix>"},
		{regexp.MustCompile(`([a-z0-9])-[bcdfghjklmnpqrstvwxz2456789]{5}\b`), "$1-<suffix>"},
		{regexp.MustCompile(`kube-api-access-\w{5}`), "kube-api-access-<suffix>"},
		{regexp.MustCompile(`(^|[^a-z0-9.-])node-\d+\b`), "$1<node>"},
		{regexp.MustCompile(`:3\d{4}/`), ":<nodePort>/"},
		{regexp.MustCompile(`(NodePort: +(<unset>|\S+) +)3\d{4}/`), "$1<nodePort>/"},
		{regexp.MustCompile(`(nodePort"?: )3\d{4}`), "$1<nodePort>"},
		{regexp.MustCompile(`(Resource Version: +)\d+`), "$1<rv>"},
		{regexp.MustCompile(`(resourceVersion\\?"?[:=]? ?\\?"?)[1-9]\d*`), "$1<rv>"},
		{regexp.MustCompile(`(continue\\?"?[:=] ?\\?"?)[A-Za-z0-9_-]{16,}`), "$1<continue>"},
		{regexp.MustCompile(`(hash=)[0-9A-F]{32,}`), "$1<hash>"},
		{regexp.MustCompile(`(timeoutSeconds=)\d{3}\b`), "$1<n>"},
		{regexp.MustCompile(`\(x\d+ over (\d+[smhdy]|<invalid>|<unknown>)+\)`), ""},
	}
})

// age is apart from the rules: Go has no look-behind, and words such as "8d" in
// the middle of a name must stay.
var age = lazyregexp.New(`(?m)(^|[ \t(])((?:\d{1,2}m|\d+[shdy]){1,2}|<invalid>|<unknown>)($|[ \t)\n])`)

// selectors are the terms of a selector in a query. Clients build them from a
// map, in no certain order.
var selectors = lazyregexp.New(`fieldSelector=[^& ]+%2C[^& ]+`)

func sortTerms(query string) string {
	name, terms, _ := strings.Cut(query, "=")
	list := strings.Split(terms, "%2C")
	slices.Sort(list)
	return name + "=" + strings.Join(list, "%2C")
}

// Replace makes two runs of one command comparable.
func (n *Names) Replace(text string) string {
	text = n.replaceKeepingColumns(n.replaceExceptAges(text), rule{age(), "$1<age>$3"})
	return n.replaceKeepingColumns(text, rule{age(), "$1<age>$3"}) // neighbours share a space
}

func (n *Names) replaceExceptAges(text string) string {
	for _, r := range rules() {
		text = n.replaceKeepingColumns(text, r)
	}
	return selectors().ReplaceAllStringFunc(text, sortTerms)
}

// reveal replaces numbered UIDs, addresses and suffixes with their values. Secrets stay masked.
func (n *Names) reveal(text string) string {
	for class, numbers := range n.numbers {
		for value, number := range numbers {
			text = strings.ReplaceAll(text, fmt.Sprintf("<%s:%d>", class, number), value)
		}
	}
	return text
}

// named is what a match becomes: the text that the rule keeps of it, around the name.
func (n *Names) named(match, expanded string) string {
	at := name().FindStringSubmatchIndex(expanded)
	if at == nil {
		return expanded
	}
	before, after := expanded[:at[0]], expanded[at[1]:]
	return before + n.call(expanded[at[2]:at[3]], strings.TrimSuffix(strings.TrimPrefix(match, before), after)) + after
}

// replaceKeepingColumns is ReplaceAllString that widens or narrows the gap
// after a replaced word by what the word's length changed.
func (n *Names) replaceKeepingColumns(text string, r rule) string {
	var b strings.Builder
	at := 0
	for _, m := range r.pattern.FindAllStringSubmatchIndex(text, -1) {
		b.WriteString(text[at:m[0]])
		word := n.named(text[m[0]:m[1]], string(r.pattern.ExpandString(nil, r.with, text, m)))
		b.WriteString(word)
		at = m[1]
		rest := text[at:]
		gap := len(rest) - len(strings.TrimLeft(rest, " "))
		if strings.HasSuffix(word, " ") {
			gap++
		}
		if gap >= 2 && gap < len(rest) {
			want := gap + (m[1] - m[0]) - len(word)
			for ; want > gap; want-- {
				b.WriteByte(' ')
			}
			for ; want < gap && gap > 1 && at < len(text) && text[at] == ' '; gap-- {
				at++
			}
		}
	}
	b.WriteString(text[at:])
	return b.String()
}
