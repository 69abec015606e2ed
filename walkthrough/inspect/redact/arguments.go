package redact

// A flag's value can be the next argument: --password X means --password=X.

import (
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

var (
	flagName = lazyregexp.New(`^--?[A-Za-z][\w.-]*`)
	// switchName matches a flag that takes no value, such as psql's --no-password.
	switchName = lazyregexp.New(`^--?(?:no|without|skip|ask|prompt|allow|enable|disable)-`)
	// otherFlag matches an argument that is not the value of the preceding one.
	otherFlag = lazyregexp.New(`^--?(?:[A-Za-z][\w.-]*)?(?:=|$)`)
	// argumentGap matches what separates arguments in a YAML list in brackets, in one with dashes, or in a shell.
	argumentGap = lazyregexp.New(`^(?:((?:\\?["'])?,\s*)|["']?[ \t]*\r?\n\s*-[ \t]+|(?:[ \t]|\\\r?\n)+)`)
	// shellSyntax matches a pipe, a redirection, a comment or a substitution.
	shellSyntax = lazyregexp.New("^(?:[|<>()#`]|\\d>)")
)

// proseWords follow a flag in a message, as in "the --password flag is required".
var proseWords = []string{
	"flag", "option", "argument", "is", "was", "must", "requires", "cannot", "and", "or", "to", "for", "with", "instead",
}

// separatesArguments is false for most texts, which are one word. Every gap between arguments has a comma, a quote or
// white space.
func separatesArguments(text string) bool {
	for i := range len(text) {
		if c := text[i]; c <= ' ' || c == ',' || c == '"' || c == '\'' {
			return true
		}
	}
	return false
}

func takesCredential(flag string) bool {
	return IsCredentialName(flag) && flagName().FindString(flag) == flag && !switchName().MatchString(flag)
}

// argument replaces an item of a list if the preceding one is a credential's flag.
func (replace Replacer) argument(previous, value string) string {
	if !takesCredential(previous) || otherFlag().MatchString(value) {
		return value
	}
	return replace.literal(lastWord(previous), value)
}

// textAt returns an item of a list, or "" if there is no such string.
func textAt(items []any, i int) string {
	if i < 0 || i >= len(items) {
		return ""
	}
	text, _ := items[i].(string)
	return text
}

// flagValues returns the arguments that follow a credential's flag in a text.
func flagValues(text string) (found []span) {
	for next := 0; ; {
		skipped := strings.IndexByte(text[next:], '-')
		if skipped < 0 {
			return found
		}
		start := next + skipped
		next = start + 1
		if start > 0 && !strings.Contains(" \t\n\"'[,=", text[start-1:start]) {
			continue
		}
		flag := flagName().FindString(text[start:])
		if !takesCredential(flag) {
			continue
		}
		next = start + len(flag)
		if from, to := nextArgument(text[next:]); from < to {
			found = append(found, span{lastWord(flag), next + from, next + to})
			next += to
		}
	}
}

// nextArgument takes the text after a flag, and returns the offsets of its value. They are equal if it has none.
func nextArgument(text string) (start, end int) {
	gap := argumentGap().FindStringSubmatch(text)
	if gap == nil {
		return 0, 0
	}
	rest := text[len(gap[0]):]
	start, end = attachedValue(rest, gap[1] != "")
	value := rest[start:end]
	isQuoted := start > 0
	if otherFlag().MatchString(value) || !isQuoted && slices.Contains(proseWords, value) {
		return 0, 0
	}
	return len(gap[0]) + start, len(gap[0]) + end
}

// attachedValue returns the offsets of the value at the start of a text, without its quotes.
func attachedValue(text string, inBrackets bool) (start, end int) {
	at := assignedValue().FindStringSubmatchIndex(text)
	if at == nil || shellSyntax().MatchString(text) {
		return 0, 0
	}
	start = max(at[2], at[4], at[6]) // only one group has matched
	end = max(at[3], at[5], at[7])
	if cut := strings.IndexAny(text[:end], ",]"); cut >= 0 && inBrackets && start == 0 {
		end = len(strings.TrimSuffix(text[:cut], "'"))
	}
	return start, end
}
