package redact

import (
	"context"
	"strconv"
)

// A file for sharing hides the credentials outside Secrets too. The cluster's owner sees them, as in kubectl.

func isForSharing(ctx context.Context) bool {
	_, found := ctx.Value(knownKey{}).(*Known)
	return found
}

// SharedValue replaces the credentials and known values in an encoded object, if the context comes from WithKnown.
func SharedValue(ctx context.Context, value []byte, replace Replacer) []byte {
	if len(value) == 0 || !isForSharing(ctx) {
		return value
	}
	return KnownIn(ctx).CredentialsInJSON(value, replace)
}

// SharedText hides the known values and the credentials in a text, if the context comes from WithKnown.
func SharedText(ctx context.Context, text string) string {
	if !isForSharing(ctx) {
		return text
	}
	return CredentialsInText(KnownIn(ctx).Message(text), Hide)
}

// NumberedCredentials is a Replacer that numbers values as Numbered does, so that a comparison still finds a change.
func NumberedCredentials() Replacer {
	numbers := map[string]int{}
	return func(_, value string) string {
		if numbers[value] == 0 {
			numbers[value] = len(numbers) + 1
		}
		return Hidden + "#" + strconv.Itoa(numbers[value])
	}
}
