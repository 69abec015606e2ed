package diagnose

import (
	"context"
	"encoding/base64"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
	"kuberow/internal/base/textmask"
	"kuberow/walkthrough/inspect/redact"
)

// programInput matches the fields into which someone may have copied a Secret's value.
var programInput = lazyregexp.New(`^data|\.(env|command|args|lifecycle)|Probe|ontainers(\[\d+\])?$`)

// conceal hides credentials in all that a finding quotes. Every finding passes through it.
//
// Names and the rules' own words are left alone: if a Secret's value is postgres, hiding it in the name of a container
// would give it away.
func (r *reader) conceal(ctx context.Context, f *Finding) error {
	secrets, err := r.secretsOf(ctx, append([]Symptom{f.Symptom}, f.Affects...))
	hideReport := func(cause string) string {
		if own, quoted, quotes := strings.Cut(cause, " reports: "); quotes {
			cause = own + " reports: " + secrets.Hide(quoted)
		}
		return hideCredentials(cause)
	}
	f.Cause = hideReport(f.Cause)
	for _, d := range f.Details {
		for i, line := range d.Lines {
			d.Lines[i] = hideReport(line)
			if slices.Contains([]string{"Log", "Note", "Probe"}, d.Topic) {
				d.Lines[i] = screen.Cut(hideCredentials(secrets.Hide(line)), maxQuoteWidth)
			}
		}
	}
	if f.Since == nil {
		return err
	}
	for i, c := range f.Since.Changes {
		if programInput().MatchString(c.Field) {
			f.Since.Changes[i].Was = secrets.Hide(c.Was)
			f.Since.Changes[i].Now = secrets.Hide(c.Now)
		}
	}
	return err
}

// secretsOf hides each line of the Secrets in the objects' namespaces. That includes their earlier versions, because a
// container keeps the variables that it started with.
func (r *reader) secretsOf(ctx context.Context, objects []Symptom) (*textmask.Matcher, error) {
	var namespaces, stored []string
	for _, o := range objects {
		namespaces = append(namespaces, o.Namespace)
	}
	slices.Sort(namespaces)
	err := r.query(ctx, &stored, `SELECT DISTINCT data.value
		FROM json_each(?) AS n
			CROSS JOIN kv ON kv.key BETWEEN printf('/registry/secrets/%s/', n.value)
				AND printf('/registry/secrets/%s0', n.value)
			CROSS JOIN json_each(iif(json_valid(kv.value), kv.value, '{}'), '$.data') AS data
		WHERE data.type = 'text' AND kv.value ->> '$.type' IS NOT 'helm.sh/release.v1'`,
		jsonList(slices.Compact(namespaces)))
	var known textmask.Matcher
	for _, encoded := range stored {
		value, _ := base64.StdEncoding.DecodeString(encoded) // an encrypted one is hidden by the kubelet
		for _, part := range slices.AppendSeq(textmask.Parts(string(value)), strings.Lines(string(value))) {
			known.AddSecret(part, redact.Hidden)
		}
	}
	return &known, err
}
