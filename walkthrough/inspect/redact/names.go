package redact

import (
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

var credentialWords = []string{
	"pass", "password", "passwd", "passphrase", "pwd", "_pw", "masterauth", "credential", "credentials", "secret", "token",
	"apikey", "api_key", "api-key", "accesskey", "access_key", "access-key",
	"secretkey", "secret_key", "secret-key", "privatekey", "private_key", "private-key",
}

// ordinaryWords only happen to end in a credential's word, unlike PGPASS and requirepass.
var ordinaryWords = []string{"bypass", "compass", "encompass", "overpass", "surpass", "trespass", "underpass"}

// locationWords turn a name such as PASSWORD_FILE into that of the place where a credential is.
var locationWords = []string{"name", "file", "path", "url"}

var (
	camelHump = lazyregexp.New(`[A-Z][a-z]`)
	nameWord  = lazyregexp.New(`[A-Z]?[a-z]+|[A-Z]+`)
)

// wordsOf splits a name at separators, digits and changes of case, and returns its words in lowercase.
func wordsOf(name string) []string {
	words := nameWord().FindAllString(camelHump().ReplaceAllString(name, " $0"), -1)
	for i, word := range words {
		words[i] = strings.ToLower(word)
	}
	return words
}

// IsCredentialName reports whether a name ends in a word such as password or token.
func IsCredentialName(name string) bool {
	const longestWord = len("credentials")
	end := name[max(0, len(name)-longestWord):]
	lower := strings.ToLower(end)
	if !slices.ContainsFunc(credentialWords, func(word string) bool { return strings.HasSuffix(lower, word) }) {
		return false
	}
	words := wordsOf(end)
	return len(words) == 0 || !slices.Contains(ordinaryWords, words[len(words)-1])
}

// hasCredentialWord reports whether a name has such a word anywhere, and none of locationWords after it.
// It is only for variables and ConfigMap keys. A field such as tokenAudience or secretType describes a credential.
func hasCredentialWord(name string) bool {
	words := wordsOf(name)
	next := ""
	for _, word := range slices.Backward(words) {
		if slices.Contains(locationWords, word) {
			return false
		}
		isCredential := func(c string) bool { return c == word || c == "_"+word || c == word+"_"+next }
		if slices.ContainsFunc(credentialWords, isCredential) {
			return true
		}
		next = word
	}
	return false
}
