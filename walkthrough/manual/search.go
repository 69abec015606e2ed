package manual

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/manual/book"
)

// index has every term's weights worked out, so that a search only adds integers. A static site has no server, so
// static/search.js repeats that addition; a test compares the two.
type index struct {
	Results      []Result      `json:"results"` // one per section
	Definitions  []definition  `json:"definitions"`
	PageTerms    postings      `json:"pageTerms"`
	SectionTerms postings      `json:"sectionTerms"`
	StopWords    []string      `json:"stopWords"`
	SuffixRules  [][][2]string `json:"suffixRules"`
	MinStem      int           `json:"minStem"`
	MinPrefix    int           `json:"minPrefix"`
}

// postings maps a term to pairs of a document's position and the term's weight in it.
type postings map[string][][2]int

// Result is the section of a page that matches a query best.
type Result struct {
	Page    int    `json:"page"` // position in Manual.Pages
	Title   string `json:"title"`
	Heading string `json:"heading"`
	Link    string `json:"link"`
	Excerpt string `json:"excerpt"`
}

// How much a match counts in each place. A section's score includes those of its page.
const (
	labelWeight   = 200 // the page's name and title, and what the index page says about it
	pageWeight    = 130
	headingWeight = 50
	sectionWeight = 100
	phraseWeight  = 50 // for two words of the query that are also neighbors in a section
)

// importance scales the scores of a page. The guide answers the common questions, so it comes before the pages that
// have the details, and those come before the lessons, which use many terms in passing.
func (p *Page) importance() float64 {
	switch {
	case p.inGuide:
		return 1
	case p.isLesson():
		return 0.6
	}
	return 0.75
}

// field is one kind of text, such as the headings, with a document for each page or section.
type field struct {
	documents  [][]string
	importance []float64
}

func (f *field) add(p *Page, document []string) {
	f.documents = append(f.documents, document)
	f.importance = append(f.importance, p.importance())
}

func (m *Manual) buildIndex() *index {
	x := &index{
		PageTerms: postings{}, SectionTerms: postings{}, Definitions: m.definitions(),
		StopWords: stopWords, SuffixRules: suffixRules, MinStem: minStem, MinPrefix: minPrefix,
	}
	var labels, bodies, headings, sections, pairs field
	for i, p := range m.Pages {
		if p.Name == indexPage { // its sentences count for the pages that they describe
			labels.add(p, nil)
			bodies.add(p, nil)
			continue
		}
		searched := p
		if p.Name == book.Mystery { // a suspect's name must not lead to the question that it answers
			searched = p.forTerminal()
		}
		var body []string
		for _, s := range searched.Sections {
			headings.add(p, withPhrases(terms(s.Heading)))
			words := terms(s.Heading + " " + s.text)
			sections.add(p, words)
			pairs.add(p, phrases(words))
			body = append(body, words...)
			excerpt := screen.Cut(cmp.Or(s.lead, s.text), 160)
			x.Results = append(x.Results, Result{i, p.Title, s.Heading, p.File() + "#" + s.Anchor, excerpt})
		}
		labels.add(p, withPhrases(terms(p.Name+" "+p.Title+" "+p.summary)))
		bodies.add(p, body)
	}
	// Each field is weighed on its own, because a word that most pages use can still be rare in headings.
	x.PageTerms.add(labels, labelWeight)
	x.PageTerms.add(bodies, pageWeight)
	x.SectionTerms.add(headings, headingWeight)
	x.SectionTerms.add(sections, sectionWeight)
	x.SectionTerms.add(pairs, phraseWeight)
	return x
}

// add computes BM25 with its usual constants: a term weighs more if it is rare, repeated, or in a short document.
func (p postings) add(f field, scale float64) {
	documents := f.documents
	const saturation, lengthShare = 1.2, 0.75
	total := float64(len(documents))
	var meanLength float64
	counts := make([]map[string]float64, len(documents))
	containing := map[string]float64{}
	for i, document := range documents {
		meanLength += float64(len(document)) / total
		counts[i] = map[string]float64{}
		for _, term := range document {
			counts[i][term]++
		}
		for term := range counts[i] {
			containing[term]++
		}
	}
	for i, document := range documents {
		length := 1 - lengthShare + lengthShare*float64(len(document))/meanLength
		for term, count := range counts[i] {
			rarity := math.Log(1 + (total-containing[term]+0.5)/(containing[term]+0.5))
			weight := math.Ceil(scale * f.importance[i] * rarity * count / (count + saturation*length))
			p[term] = append(p[term], [2]int{i, int(weight)})
		}
	}
}

func (p postings) scores(query []string) map[int]int {
	sums := map[int]int{}
	for _, term := range query {
		for _, pair := range p[term] {
			sums[pair[0]] += pair[1]
		}
	}
	return sums
}

// unmentioned returns the words of a query that no page has.
func (x *index) unmentioned(query string) []string {
	return slices.DeleteFunc(keywords(query), func(word string) bool {
		return len(x.PageTerms[stem(word)]) > 0 || len(x.completions(stem(word))) > 0
	})
}

// minPrefix is the length from which the start of a word is specific enough to search for.
const minPrefix = 5

// completions returns the words that start with a term that no page has, such as crashloopbackoff for crashloop.
func (x *index) completions(term string) (words []string) {
	if len(term) < minPrefix || len(x.PageTerms[term]) > 0 {
		return nil
	}
	for word := range x.PageTerms {
		if strings.HasPrefix(word, term) && !strings.Contains(word, " ") {
			words = append(words, word)
		}
	}
	return words
}

// Search returns the pages that match any word of a query, best first. A page's score is its own plus that of its
// best section. A term of the glossary gets its definition first.
func (m *Manual) Search(query string) (found []Result) {
	x := m.index()
	wanted := withPhrases(terms(query))
	for _, term := range terms(query) {
		wanted = append(wanted, x.completions(term)...)
	}
	pages := x.PageTerms.scores(wanted)
	sections := x.SectionTerms.scores(wanted)
	scores := map[int]int{}
	for i, r := range x.Results {
		if pages[r.Page] > 0 {
			scores[i] = pages[r.Page] + sections[i]
		}
	}
	bestFirst := func(a, b int) int { return cmp.Or(scores[b]-scores[a], a-b) }
	listed := map[int]bool{}
	for _, i := range slices.SortedFunc(maps.Keys(scores), bestFirst) {
		if r := x.Results[i]; !listed[r.Page] {
			listed[r.Page] = true
			found = append(found, r)
		}
	}
	if d := x.define(query); d != nil {
		return x.promote(d, found)
	}
	return found
}
