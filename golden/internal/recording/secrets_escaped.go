package recording

import (
	"time"

	"kuberow/internal/base/textmask"
)

func hideEscaped(text string, known *textmask.Matcher, next stage) string {
	return textmask.Replace(text, known.FindEscaped(text), next)
}

// MaskEscaped masks the secrets of a run that an earlier release left readable in a file, and reports whether there
// were any.
func (f *File) MaskEscaped(run *Run) (found bool) {
	run.mu.Lock()
	defer run.mu.Unlock()
	if run.secrets.readable {
		return false
	}
	older := run.secrets
	older.credentials = nil // PassesWithOwnMasks compares those as they are
	known := older.replacer(time.Now(), false)
	decoded := &textmask.Matcher{}
	for value := range run.secrets.decoded {
		decoded.Add(textmask.Entry{Value: value, With: hashedSecret(value)})
	}
	escaped := func(rest string) string { return hideEscaped(rest, known, unchanged) }
	mask := func(lines []line) {
		for i, l := range lines {
			lines[i].text = replaceKnown(decoded, l.text, escaped)
			found = found || lines[i].text != l.text
		}
	}
	for _, step := range f.Steps {
		mask(step.output)
		for _, r := range step.requests {
			mask(r.sent)
			mask(r.answer)
		}
	}
	return found
}
