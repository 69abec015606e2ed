package diagnose

import (
	"slices"

	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/inspect/redact"
)

// The stored end of a log can begin or end inside a token, which leaves only its start or length to recognize it by.
var cutToken = lazyregexp.New(`eyJ[\w.-]{16,}|[\w.-]{128,}`)

// hideCredentials replaces the passwords and tokens in a text.
func hideCredentials(text string) string {
	return cutToken().ReplaceAllLiteralString(redact.CredentialsInText(text, redact.Hide), redact.Hidden)
}

func hasCredential(value any) bool {
	object, _ := value.(map[string]any)
	for field, inner := range object {
		if redact.IsCredential(object, field) || hasCredential(inner) {
			return true
		}
	}
	list, _ := value.([]any)
	return slices.ContainsFunc(list, hasCredential)
}
