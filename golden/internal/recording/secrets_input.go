package recording

// On the user's own server, a secret is only numbered, because it may be real, and may differ in a replay. A value in
// the command's own input is hashed all the same: a replay reads that input again, and must fail if it has changed.
// The input is the files and directories that the command names, and those that these files name, as a script does.

import (
	"encoding/base64"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textmask"
)

// These bound the search, because a command may name a directory such as the user's home.
const (
	mostInputBytes   = 64 << 20
	mostInputEntries = 10_000
)

var pathWord = lazyregexp.New(`[\pL\pN_./\\@+-]+`)

// ReadInput notes the input of commands that have run in a directory since a time. It takes either the arguments of
// a command, whose secrets the file will withhold, or the lines that the user typed into the file.
func (r *Run) ReadInput(dir string, since time.Time, words []string, typed string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	in := inputReader{dir: dir, before: since, seen: map[string]bool{}, texts: []string{typed}}
	for _, word := range words {
		in.read(word)
		in.read(word[strings.LastIndex(word, "=")+1:])
	}
	for _, word := range pathWord().FindAllString(strings.Join(words, " ")+" "+typed, -1) {
		in.read(word)
	}
	for i := 1; i < len(in.texts) && len(in.seen) < mostInputEntries; i++ { // the list grows
		if strings.Contains(in.texts[i], "\x00") { // a program or an archive
			continue
		}
		for _, word := range pathWord().FindAllString(in.texts[i], mostInputEntries) {
			if filepath.IsLocal(word) && strings.Trim(word, `./\`) != "" {
				in.read(word)
			}
		}
	}
	r.inputs = in.texts
}

type inputReader struct {
	dir    string
	before time.Time // a newer file is the command's output
	seen   map[string]bool
	texts  []string
	bytes  int64
}

// read skips what it cannot read, which the command could not read either.
func (in *inputReader) read(name string) {
	root := name
	if !filepath.IsAbs(name) {
		root = filepath.Join(in.dir, name)
	}
	if name == "" || in.seen[root] {
		return
	}
	if resolved, err := filepath.EvalSymlinks(root); err == nil && resolved != root {
		in.seen[root] = true
		root = resolved
	}
	_ = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		isNew := err == nil && !in.seen[path]
		in.seen[path] = true
		switch {
		case len(in.seen) > mostInputEntries:
			return fs.SkipAll
		case isNew && !entry.IsDir():
			in.readFile(path)
		// An absolute directory is more often a path in a container or on the server, such as /.
		case isNew && (filepath.IsAbs(name) || path != root && strings.HasPrefix(entry.Name(), ".")):
			return fs.SkipDir
		}
		return nil
	})
}

func (in *inputReader) readFile(path string) {
	info, err := os.Stat(path)
	// A cluster's database has all Secrets, and closing it would drop this process's locks on it.
	isDatabase := strings.HasPrefix(filepath.Base(path), "cluster.db")
	if err != nil || isDatabase || !info.Mode().IsRegular() || in.bytes+info.Size() > mostInputBytes {
		return
	}
	if info.Size() == 0 || info.ModTime().After(in.before) {
		return
	}
	if text, err := os.ReadFile(path); err == nil {
		in.texts = append(in.texts, string(text))
		in.bytes += info.Size()
	}
}

func (r *Run) keptHashes(salt string) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return (&masker{run: r, salt: salt}).hashesInInput()
}

// hashesInInput returns the placeholders of the secrets that the input holds, in any spelling.
func (m *masker) hashesInInput() (hashes []string) {
	s := &m.run.secrets
	// A block of YAML indents or folds a value, and a short one is masked only next to its key.
	squeezed := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	var matchers []*textmask.Matcher
	for _, values := range []map[string]string{s.keys, s.credentials} {
		for value := range values {
			with := hashedSecret(value)
			matchers = append(matchers, matcherOf([]textmask.Entry{
				{Value: squeezed(value), With: with},
				{Value: base64.StdEncoding.EncodeToString([]byte(value)), With: with},
			}))
		}
	}
	known := s.replacer(time.Now(), true)
	for _, text := range m.run.inputs {
		hashes = append(hashes, secretPlaceholder().FindAllString(hideSecrets(text, known, unchanged), -1)...)
		text = squeezed(text)
		for _, matcher := range matchers {
			if found := matcher.Find(text); found != nil {
				hashes = append(hashes, found[0].With)
			}
		}
	}
	slices.Sort(hashes)
	return each(slices.Compact(hashes), m.salted)
}
