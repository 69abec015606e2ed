package shell

import (
	"slices"
	"strings"
	"unicode/utf8"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/pattern"
	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/coreutils"
)

// Package expand drops the empty field in a::b if IFS is a colon, and ignores the quotes in ${name:-"a b"}. This file
// splits the words that either could affect.

const blanks = " \t\n"

func (s *shell) needsOwnSplit(word *syntax.Word) bool {
	return slices.ContainsFunc(word.Parts, func(part syntax.WordPart) bool {
		switch part.(type) {
		case *syntax.ParamExp, *syntax.CmdSubst:
			return strings.Trim(s.get("IFS"), blanks) != "" || hasQuotedAlternative(part)
		}
		return false
	})
}

// hasQuotedAlternative recognizes ${name:-word} and ${name:+word} with quotes or escapes in the word.
func hasQuotedAlternative(part syntax.WordPart) bool {
	param, ok := part.(*syntax.ParamExp)
	if !ok || param.Exp == nil || param.Exp.Word == nil || !strings.ContainsAny(param.Exp.Op.String(), "-+") {
		return false
	}
	return slices.ContainsFunc(param.Exp.Word.Parts, func(part syntax.WordPart) bool {
		switch part := part.(type) {
		case *syntax.SglQuoted, *syntax.DblQuoted:
			return true
		case *syntax.Lit:
			return strings.Contains(part.Value, `\`)
		}
		return hasQuotedAlternative(part)
	})
}

// splitWord expands a word to fields.
func (s *shell) splitWord(word syntax.Word) []string {
	f := &splitter{shell: s}
	if !syntax.SplitBraces(&word) {
		f.addWord(&word)
		return f.fields
	}
	for result, err := range expand.BracesSeq(nil, &word) {
		s.check(err)
		f.addWord(result)
	}
	return f.fields
}

// splitter collects fields.
type splitter struct {
	shell  *shell
	fields []string

	text, glob strings.Builder // of the current field
	started    bool            // the current field exists, even if it is empty
	afterBlank bool            // a blank ended the last field, and forms one separator with a following colon
}

func (f *splitter) addWord(word *syntax.Word) {
	for i, part := range word.Parts {
		lit, ok := part.(*syntax.Lit)
		switch {
		case !ok:
			f.addPart(part)
		case i == 0 && strings.HasPrefix(lit.Value, "~") && strings.Contains(lit.Value, "/"):
			for piece, quoted := range f.shell.pieces(wordOf(lit)) {
				f.add(piece, quoted)
			}
		default:
			splitEscapes(f.shell.result(lit.Value, nil), func(piece string, escaped bool) bool {
				f.add(piece, escaped)
				return true
			})
		}
	}
	f.separate()
}

func wordOf(part syntax.WordPart) *syntax.Word { return &syntax.Word{Parts: []syntax.WordPart{part}} }

func (f *splitter) addPart(part syntax.WordPart) {
	s := f.shell
	switch part := part.(type) {
	case *syntax.Lit: // inside ${ }, where it is split too
		splitEscapes(s.result(part.Value, nil), func(piece string, escaped bool) bool {
			if escaped {
				f.add(piece, true)
			} else {
				f.split(piece)
			}
			return true
		})
	case *syntax.SglQuoted, *syntax.DblQuoted:
		for i, text := range s.quotedFields(part) {
			if i > 0 {
				f.endField()
			}
			f.add(text, true)
		}
	case *syntax.ParamExp:
		f.addParameter(part)
	default:
		f.split(s.literal(wordOf(part)))
	}
}

// quotedFields returns one field, or any number for "$@".
func (s *shell) quotedFields(part syntax.WordPart) (fields []string) {
	word := wordOf(part)
	for field, err := range expand.FieldsSeq(s.expander(word), word) {
		fields = append(fields, s.result(field, err))
	}
	return fields
}

func (f *splitter) addParameter(param *syntax.ParamExp) {
	s := f.shell
	if hasQuotedAlternative(param) {
		if s.usesAlternative(param) {
			for _, part := range param.Exp.Word.Parts {
				f.addPart(part)
			}
			return
		}
		if strings.HasSuffix(param.Exp.Op.String(), "+") {
			return
		}
		plain := *param
		plain.Exp = nil
		param = &plain
	}
	if param.Param.Value == "*" {
		list := *param
		list.Param = &syntax.Lit{Value: "@"}
		param = &list
	}
	separator, _ := utf8.DecodeRuneInString(s.get("IFS"))
	for i, element := range s.quotedFields(&syntax.DblQuoted{Parts: []syntax.WordPart{param}}) {
		switch {
		case i == 0:
		case s.bash && s.get("IFS") != "": // it joins the elements of a list before it splits them
			f.split(string(separator))
		default:
			f.separate()
		}
		f.split(element)
	}
}

// usesAlternative reports whether ${name:-word} or ${name:+word} expands to its word.
func (s *shell) usesAlternative(param *syntax.ParamExp) bool {
	op := param.Exp.Op.String()
	test := *param
	test.Exp = &syntax.Expansion{Op: syntax.AlternateUnset, Word: quotedWord("present")}
	if op[0] == ':' {
		test.Exp.Op = syntax.AlternateUnsetOrNull
	}
	present := s.literal(wordOf(&test)) != ""
	return present == strings.HasSuffix(op, "+")
}

// split adds the result of an unquoted expansion.
func (f *splitter) split(text string) {
	separators, set := f.shell.parameter("IFS")
	if !set {
		separators = blanks
	}
	for {
		i := strings.IndexAny(text, separators)
		if i < 0 {
			f.add(text, false)
			return
		}
		f.add(text[:i], false)
		separator, size := utf8.DecodeRuneInString(text[i:])
		text = text[i+size:]
		switch blank := strings.ContainsRune(blanks, separator); {
		case f.started:
			f.endField()
			f.afterBlank = blank
		case blank:
		case f.afterBlank:
			f.afterBlank = false
		default:
			f.endField()
		}
	}
}

func (f *splitter) add(text string, quoted bool) {
	f.started = f.started || quoted || text != ""
	f.text.WriteString(text)
	if quoted {
		text = coreutils.QuoteGlob(text)
	}
	f.glob.WriteString(text)
}

// separate ends the current field, if there is one.
func (f *splitter) separate() {
	if f.started {
		f.endField()
	}
	f.afterBlank = false
}

func (f *splitter) endField() {
	s := f.shell
	var names []string
	if glob := f.glob.String(); !s.has(noGlob) && pattern.HasMeta(glob, 0) {
		names = s.matchingFiles(coreutils.NormalizeGlob(s.p, glob))
	}
	if names == nil {
		names = []string{s.result(f.text.String(), nil)}
	}
	f.fields = append(f.fields, names...)
	f.text.Reset()
	f.glob.Reset()
	f.started = false
}
