package redact

import "kuberow/internal/base/lazyregexp"

var credentialFlag = lazyregexp.New(
	`(?s)(\s(?:--from-literal|--docker-password|--password|--token|--patch|-p))[=\s'"{\[].*`)

// Command hides the rest of a recorded command line after the first flag that can carry a credential.
// kubectl reports no arguments in its Kubectl-Command header, but other clients may. Their quoting is unknown,
// so the end of the flag's value cannot be found reliably.
func Command(line string) string { return credentialFlag().ReplaceAllString(line, "$1 "+Hidden) }
