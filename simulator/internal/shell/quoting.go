package shell

import (
	"fmt"
	"iter"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/pattern"
	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/coreutils"
)

// Package expand does not tell which characters of a result were quoted. That matters in patterns, regular expressions
// and replacements, so this file expands those piece by piece.

// pieces expands a word, and yields each piece of its text with whether that was quoted or escaped.
func (s *shell) pieces(word *syntax.Word) iter.Seq2[string, bool] {
	return func(yield func(string, bool) bool) {
		if word == nil {
			return
		}
		for i, part := range word.Parts {
			single := &syntax.Word{Parts: word.Parts[i : i+1]}
			var more bool
			switch part := part.(type) {
			case *syntax.Lit:
				if i == 0 && strings.HasPrefix(part.Value, "~") && !strings.Contains(part.Value, `\`) {
					more = yield(s.literal(single), false)
				} else {
					more = splitEscapes(s.result(part.Value, nil), yield)
				}
			case *syntax.SglQuoted, *syntax.DblQuoted:
				more = yield(s.literal(single), true)
			default:
				more = yield(s.literal(single), false)
			}
			if !more {
				return
			}
		}
	}
}

func splitEscapes(text string, yield func(piece string, escaped bool) bool) bool {
	for {
		before, after, _ := strings.Cut(text, `\`)
		if after == "" {
			return yield(text, false)
		}
		_, size := utf8.DecodeRuneInString(after)
		if !yield(before, false) || !yield(after[:size], true) {
			return false
		}
		text = after[size:]
	}
}

func (s *shell) pattern(word *syntax.Word) string {
	var glob strings.Builder
	for piece, quoted := range s.pieces(word) {
		if quoted {
			piece = coreutils.QuoteGlob(piece)
		}
		glob.WriteString(piece)
	}
	return coreutils.NormalizeGlob(s.p, glob.String())
}

// replacementText expands the text in ${name/pattern/text}.
func (s *shell) replacementText(word *syntax.Word) string {
	var text strings.Builder
	for piece, quoted := range s.pieces(word) {
		if s.bash && !quoted && (strings.Contains(piece, "&") || strings.Contains(piece, `\\`)) {
			s.p.NotSimulated(`an unquoted & or \\ in a replacement`) // Bash 5.2 changed their meaning
		}
		text.WriteString(piece)
	}
	return text.String()
}

// regexpText expands the right side of =~. In bash, quoted parts match literally.
func (s *shell) regexpText(word *syntax.Word) string {
	if !s.bash {
		return s.literal(word)
	}
	var text strings.Builder
	for piece, quoted := range s.pieces(word) {
		s.p.Work(text.Len())
		switch {
		case !quoted:
		case !coreutils.EndsInBracket(text.String()):
			piece = regexp.QuoteMeta(piece)
		case strings.Contains(piece, "]"):
			s.p.NotSimulated("a quoted ] between brackets after =~")
		}
		text.WriteString(piece)
	}
	return text.String()
}

// hasBracketGlob recognizes a word without expansions whose brackets package expand may misread.
func hasBracketGlob(word *syntax.Word) bool {
	bracket := false
	for _, part := range word.Parts {
		switch part := part.(type) {
		case *syntax.Lit:
			if strings.Contains(part.Value, "{") {
				return false
			}
			bracket = bracket || strings.Contains(part.Value, "[")
		case *syntax.SglQuoted:
		case *syntax.DblQuoted:
			if (&syntax.Word{Parts: part.Parts}).Lit() == "" {
				return false
			}
		default:
			return false
		}
	}
	return bracket
}

// bracketGlob returns the files that such a word matches, or else its text.
func (s *shell) bracketGlob(word *syntax.Word) []string {
	if names := s.matchingFiles(s.pattern(word)); names != nil {
		return names
	}
	return []string{s.literal(word)}
}

func (s *shell) matchingFiles(glob string) (names []string) {
	if !s.has(noGlob) && pattern.HasMeta(glob, 0) {
		env := expand.ListEnviron("IFS=", "PWD="+s.p.Dir, "glob="+glob)
		config := &expand.Config{Env: env, ReadDir2: s.globDir, NullGlob: true}
		for name, err := range expand.FieldsSeq(config, &syntax.Word{Parts: []syntax.WordPart{marker("glob")}}) {
			names = append(names, s.result(name, err))
		}
	}
	return names
}

var dollarEscape = regexp.MustCompile(`(?s)\\([0-7]{1,3}|c\\\\?|.)`)

// adaptDollarQuotes corrects the escapes in $' ' that package expand would decode differently.
func (s *shell) adaptDollarQuotes(text string) string {
	return dollarEscape.ReplaceAllStringFunc(text, func(escape string) string {
		code, err := strconv.ParseUint(escape[1:], 8, 16)
		switch {
		case err == nil && code > 0xff && !s.bash:
			return fmt.Sprintf(`\x%02x`, code/8)
		case err == nil && code == 0 && !s.bash:
			return ""
		case err == nil:
			return fmt.Sprintf(`\x%02x`, byte(code))
		case !s.bash && strings.HasPrefix(escape, `\c\`):
			s.p.NotSimulated(`\c before a backslash outside bash`)
		case !s.bash && strings.Contains("ceEuU?", escape[1:]):
			return `\` + escape
		}
		return escape
	})
}

var braceUnquoter = strings.NewReplacer(`\\`, `\\`, `\}`, `}`)

// adaptQuotedDefaults removes the backslash of \} in "${name:-word}", which package expand would keep.
func adaptQuotedDefaults(parts []syntax.WordPart) {
	for _, part := range parts {
		param, ok := part.(*syntax.ParamExp)
		if !ok || param.Exp == nil || param.Exp.Word == nil {
			continue
		}
		for _, inner := range param.Exp.Word.Parts {
			if lit, ok := inner.(*syntax.Lit); ok {
				lit.Value = braceUnquoter.Replace(lit.Value)
			}
		}
		adaptQuotedDefaults(param.Exp.Word.Parts)
	}
}
