package api

import (
	"regexp"
	"strings"

	"kuberow/api/refusals"
	"kuberow/api/rest"
)

// undecodable matches what precedes the reason why the body of a POST or PUT could not be decoded.
var undecodable = regexp.MustCompile(`^\S+ in version "[^"]*" cannot be handled as a \S+: `)

// numberForBool matches the result of writing true or false, which are 1 and 0 in SQLite.
var numberForBool = regexp.MustCompile(`^json: cannot unmarshal number into .* of type bool$`)

// hintFor returns the advice that follows the reason in proposal.error, if there is any.
func hintFor(reason string) string {
	switch {
	case numberForBool.MatchString(reason):
		return "; hint: write json('true') or json('false')"
	case strings.HasPrefix(reason, "illegal base64 data"):
		return "; hint: a Secret's data is base64, and its stringData takes plain text"
	}
	return ""
}

// withoutObject keeps only the reason of a decoding error, which the API reports last, and for a patch only after the
// whole patched object. The proposal's row already identifies the object.
func withoutObject(err error) string {
	status := rest.StatusOf(err)
	status.Message = err.Error() // with what an edit has wrapped around it
	return undecodable.ReplaceAllString(refusals.WithoutObject(&status), "")
}
