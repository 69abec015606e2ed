package manual

import (
	"slices"
	"strings"
)

// The browser gets these rules with the index, and applies them in static/search.js.

// stopWords say nothing about a topic. An apostrophe ends a word, so "doesn't" is "doesn" and "t".
var stopWords = strings.Fields(`a about am an and any are as at be but by can could did didn do does doesn don for
	from has have how i if in into is isn it its just me my need of on or our s should so some t than that the their
	them then there they this to want was we what when where which will with won would you your`)

// suffixRules are applied in steps. In each, the first suffix that matches and leaves minStem letters is replaced.
var suffixRules = [][][2]string{
	{{"ss", "ss"}, {"us", "us"}, {"ies", "y"}, {"s", ""}},
	{{"ied", "y"}, {"ing", ""}, {"ed", ""}, {"ion", ""}, {"ly", ""}},
	{{"e", ""}},
	{{"at", ""}},
}

const minStem = 3

// terms returns the stems of a text's words, so that "grading" matches "grades".
func terms(text string) (stems []string) {
	for _, word := range keywords(text) {
		stems = append(stems, stem(word))
	}
	return stems
}

// phrases returns each pair of neighboring terms as a term, so that a phrase outranks its words in other places.
func phrases(stems []string) (pairs []string) {
	for i := 1; i < len(stems); i++ {
		pairs = append(pairs, stems[i-1]+" "+stems[i])
	}
	return pairs
}

func withPhrases(stems []string) []string { return slices.Concat(stems, phrases(stems)) }

// keywords returns a text's words in lower case, without stop words.
func keywords(text string) []string {
	separates := func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') }
	words := strings.FieldsFunc(strings.ToLower(text), separates)
	return slices.DeleteFunc(words, func(word string) bool { return slices.Contains(stopWords, word) })
}

func stem(word string) string {
	for _, step := range suffixRules {
		for _, rule := range step {
			if rest, found := strings.CutSuffix(word, rule[0]); found && len(rest) >= minStem {
				word = rest + rule[1]
				break
			}
		}
	}
	if n := len(word); n > minStem && word[n-1] == word[n-2] { // as in "running"
		return word[:n-1]
	}
	return word
}
