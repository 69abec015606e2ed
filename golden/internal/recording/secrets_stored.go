package recording

// Which passwords are found outside Secrets depends on the build, and a verdict must not. So a file's hashes decide
// what it has masked: a value is checked by its hash if the file has that, and as plain text otherwise.

import (
	"slices"
	"strings"
	"time"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textmask"
)

// PassesWithOwnMasks reports whether a run matches the file if, apart from Secrets' values, exactly those values are
// masked whose hashes the file has. showsSecret is set if the file has a value that an update would mask.
func (f *File) PassesWithOwnMasks(run *Run) (passes, showsSecret bool) {
	s := &run.secrets
	if s.readable {
		return false, false
	}
	locked := func(change func()) {
		run.mu.Lock()
		defer run.mu.Unlock()
		change()
	}
	hasher := &masker{run: run, salt: f.salt}
	hashes := secretPlaceholder().FindAllString(f.String(), -1)
	isHashed := func(part string) bool { return slices.Contains(hashes, hasher.secret(part)) }
	dropped := map[string]string{}
	onlyHashed := func(values map[string]string) map[string]string {
		kept := map[string]string{}
		for value, name := range values {
			if slices.ContainsFunc(append(textmask.LongLines(value), value, strings.TrimSpace(value)), isHashed) {
				kept[value] = name
			} else {
				dropped[value] = name
			}
		}
		return kept
	}
	var credentials, released map[string]string
	locked(func() {
		credentials = s.credentials
		released = s.released
		s.credentials = onlyHashed(credentials)
		s.released = onlyHashed(released)
		showsSecret = f.shows(s.entriesOf(dropped, time.Now(), false))
	})
	defer locked(func() {
		s.credentials = credentials
		s.released = released
		s.inWords = nil
	})
	unmasked := f.unmaskedValues(run.results(f), hasher) // only now, because a dropped mask may have covered them
	locked(func() {
		s.inWords = unmasked
		for value, name := range unmasked {
			if _, isReleased := released[value]; !isReleased {
				s.credentials[value] = name
			}
		}
	})
	return len(dropped)+len(unmasked) > 0 && len(f.Compare(run)) == 0, showsSecret
}

// trailingName matches the name of a setting before its value.
var trailingName = lazyregexp.New(`(\w*)\W*$`)

// unmaskedValues returns the values that the run leaves readable where the file has their hash, each with its name.
func (f *File) unmaskedValues(results []*result, hasher *masker) map[string]string {
	found := map[string]string{}
	for i, got := range results {
		recorded := textsByKey(&f.commands()[i].result)
		for key, texts := range textsByKey(got) {
			for want := range recorded[key] {
				if texts[want] || !secretPlaceholder().MatchString(want) {
					continue
				}
				for text := range texts {
					if !recorded[key][text] {
						addUnmasked(found, want, text, hasher)
					}
				}
			}
		}
	}
	return found
}

// addUnmasked checks the text that stands in place of each hash of a recorded line.
func addUnmasked(found map[string]string, want, got string, hasher *masker) {
	const hole = "<lines:0>" // no recorded hole has this number
	hashes := secretPlaceholder().FindAllString(want, -1)
	pattern := varying.Pattern(secretPlaceholder().ReplaceAllString(want, hole))
	values, _ := pattern.Match(got)
	literals, holes := pattern.Split()
	for i, value := range values {
		if holes[i].String() != hole || len(hashes) == 0 {
			continue
		}
		if !secretPlaceholder().MatchString(value) && hasher.secret(value) == hashes[0] {
			found[value] = trailingName().FindStringSubmatch(literals[i])[1]
		}
		hashes = hashes[1:]
	}
}

// textsByKey returns the values of the requests' fields, and the lines of output under the empty key.
func textsByKey(r *result) map[string]map[string]bool {
	texts := map[string]map[string]bool{"": {}}
	for _, l := range r.output {
		texts[""][essence(l)] = true
	}
	for _, q := range r.requests {
		for _, l := range slices.Concat(q.sent, q.answer) {
			if texts[l.key] == nil {
				texts[l.key] = map[string]bool{}
			}
			texts[l.key][hard(l.text)] = true
		}
	}
	return texts
}
