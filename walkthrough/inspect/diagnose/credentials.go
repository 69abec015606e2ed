package diagnose

import (
	"slices"

	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/inspect/redact"
)

// Credentials also occur outside Secrets. These patterns find the usual forms, and cannot find all.
const credentialWords = `(?i:pass(?:word|wd|phrase)?|pwd|_pw|credentials?|secret|token|` +
	`(?:api|access|secret|private)[_-]?key)`

var (
	credentialName = lazyregexp.New(credentialWords + `$`)
	urlPassword    = lazyregexp.New(`(://[^\s:/@"]*:)[^\s/"]+@`)
	assignment     = lazyregexp.New(`(` + credentialWords + `=)[^\s&;"]+`)
	// The stored end of a log can begin inside a token, which leaves only its length to recognize it by.
	token = lazyregexp.New(`eyJ[\w.-]{16,}|[\w.-]{128,}`)
)

// hideCredentials replaces the passwords and tokens in a text.
func hideCredentials(text string) string {
	text = urlPassword().ReplaceAllString(text, "${1}"+redact.Hidden+"@")
	text = assignment().ReplaceAllString(text, "${1}"+redact.Hidden)
	return token().ReplaceAllLiteralString(text, redact.Hidden)
}

// isCredential reports whether a field is a string with a name such as password, or the value of such a variable.
func isCredential(object map[string]any, field string) bool {
	_, isString := object[field].(string)
	name := field
	if field == "value" {
		name, _ = object["name"].(string)
	}
	return isString && credentialName().MatchString(name)
}

func hasCredential(value any) bool {
	object, _ := value.(map[string]any)
	for field, inner := range object {
		if isCredential(object, field) || hasCredential(inner) {
			return true
		}
	}
	list, _ := value.([]any)
	return slices.ContainsFunc(list, hasCredential)
}
