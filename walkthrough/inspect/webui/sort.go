package webui

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"kuberow/sqlstore"
)

// sortKey orders the cells of one column: by number, and then by text.
type sortKey struct {
	number float64
	text   string
}

// sortRows orders rows by a column's cells, which are texts or the Unix times of ages. Equal rows keep their order.
func sortRows(rows []sqlstore.KV, cell func(sqlstore.KV) any, now int64, descending bool) {
	texts := make([]string, len(rows))
	for i, kv := range rows {
		switch value := cell(kv).(type) {
		case int64:
			texts[i] = fmt.Sprintf("%ds", max(0, now-value))
		case string:
			texts[i] = value
		case agedText:
			texts[i] = value.text
		}
	}
	keys := make(map[int64]sortKey, len(rows))
	for i, key := range sortKeys(texts) {
		keys[rows[i].ID] = key
	}
	slices.SortStableFunc(rows, func(a, b sqlstore.KV) int {
		first := keys[a.ID]
		second := keys[b.ID]
		if descending {
			first, second = second, first
		}
		return cmp.Or(cmp.Compare(first.number, second.number), strings.Compare(first.text, second.text))
	})
}

// sortKeys decides for the whole column, because 5m is a duration next to 30s, and a quantity next to 2.
func sortKeys(texts []string) []sortKey {
	for _, parse := range []func(string) (float64, bool){parseQuantity, parseDuration} {
		if keys, ok := numericKeys(texts, parse); ok {
			return keys
		}
	}
	keys := make([]sortKey, len(texts))
	for i, text := range texts {
		keys[i].text = wholeNumber.ReplaceAllStringFunc(text, padNumber)
	}
	return keys
}

// numericKeys fails unless every cell is a number or has no value. Those without a value come first.
func numericKeys(texts []string, parse func(string) (float64, bool)) (keys []sortKey, ok bool) {
	for _, text := range texts {
		number, parsed := parse(text)
		switch {
		case parsed:
			keys = append(keys, sortKey{number: number})
		case text == "" || strings.HasPrefix(text, "<"): // such as <none>
			keys = append(keys, sortKey{number: math.Inf(-1), text: text})
		default:
			return nil, false
		}
	}
	return keys, true
}

// wholeNumber matches the numbers in web-10, 2/3 and 10.0.0.7, but not the digits in a generated name.
var wholeNumber = regexp.MustCompile(`\b\d+\b`)

// padNumber makes numbers sort as texts do.
func padNumber(digits string) string { return fmt.Sprintf("%020s", digits) }

// shortQuantity has no exponent, because parsing a name such as 1e999999999 would compute that power.
var shortQuantity = regexp.MustCompile(`^-?[\d.]+[A-Za-z]*$`)

func parseQuantity(text string) (float64, bool) {
	if !shortQuantity.MatchString(text) {
		return 0, false
	}
	quantity, err := resource.ParseQuantity(text)
	return quantity.AsApproximateFloat64(), err == nil
}

var (
	durationPart = regexp.MustCompile(`(\d+)([smhdy])`)
	unitSeconds  = map[string]float64{"s": 1, "m": 60, "h": 3600, "d": 24 * 3600, "y": 365 * 24 * 3600}
)

// parseDuration reads a duration as kubectl prints it, such as 2d5h.
func parseDuration(text string) (seconds float64, ok bool) {
	matched := 0
	for _, part := range durationPart.FindAllStringSubmatch(text, -1) {
		count, _ := strconv.ParseFloat(part[1], 64) // too many digits give infinity
		seconds += count * unitSeconds[part[2]]
		matched += len(part[0])
	}
	return seconds, text != "" && matched == len(text)
}
