package dump

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"

	"sigs.k8s.io/yaml"

	"kuberow/internal/yamllimit"
)

var (
	separator = regexp.MustCompile(`^(---|\.\.\.)(\s|$)`)
	plainKey  = regexp.MustCompile(`^\w+:(\s|$)`)
	itemsKey  = regexp.MustCompile(`^items:\s*(#.*\s*)?$`)
)

const versionKey = "apiVersion"

// batchBytes is how much YAML is converted concurrently. The parser needs many times that in memory.
const batchBytes = 256 << 10

// yamlSplitter cuts a document into the entries of its top-level items and the rest, because YAML parsers hold a
// whole document in memory. An alias cannot refer to an anchor in another entry; kubectl writes neither.
type yamlSplitter struct {
	*document
	rest, entry fragment
	inItems     bool
	keys        []topKey
	dashColumn  int // of the current entry

	batch     []fragment // complete entries
	batchSize int

	aliases yamllimit.Budget
}

// topKey is a top-level key, and where its line starts in rest and in the file.
type topKey struct {
	name          string
	start, offset int
}

// fragment is YAML text and the number of lines that precede it.
type fragment struct {
	text   []byte
	offset int
}

func (f *fragment) add(line []byte, offset int) {
	if len(f.text) == 0 {
		f.offset = offset
	}
	f.text = append(f.text, line...)
}

// take converts the fragment to JSON and empties it.
func (f *fragment) take() ([]byte, error) {
	text, err := yaml.YAMLToJSONStrict(f.text)
	if err != nil {
		return nil, f.syntaxError()
	}
	f.text = f.text[:0]
	return text, nil
}

// syntaxError parses an invalid fragment again, for an error with the file's line numbers.
func (f *fragment) syntaxError() error {
	_, err := yaml.YAMLToJSONStrict(append(bytes.Repeat([]byte("\n"), f.offset), f.text...))
	return fmt.Errorf("invalid YAML: %w", err)
}

func readYAML(in *bufio.Reader, visit func(Object) error) error {
	s := &yamlSplitter{document: newDocument(0, visit)}
	for offset := 0; ; {
		text, readErr := in.ReadBytes('\n')
		if readErr != nil && !errors.Is(readErr, io.EOF) {
			return readErr
		}
		if bytes.IndexByte(text, '\r') >= 0 { // a lone CR ends a line too, and the parser reads only one document
			text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
		}
		for line := range bytes.Lines(text) {
			if err := s.line(line, offset); err != nil {
				return err
			}
			offset++
		}
		if readErr != nil {
			return s.endDocument()
		}
	}
}

func (s *yamlSplitter) line(line []byte, offset int) (err error) {
	content := bytes.TrimSpace(line)
	column := len(line) - len(bytes.TrimLeft(line, " \t"))
	blank := len(content) == 0 || content[0] == '#'
	dash := bytes.HasPrefix(content, []byte("- ")) || string(content) == "-"
	switch inEntry := len(s.entry.text) > 0; {
	case column == 0 && separator.Match(line):
		err, line = s.endDocument(), bytes.TrimLeft(line[len("---"):], " \t") // a document can start on this line
	case column == 0 && plainKey.Match(line):
		err = s.topLevelKey(line, offset)
	case inEntry && (blank || column > s.dashColumn):
		s.entry.add(line, offset)
		line = []byte("\n")
	case s.inItems && dash:
		err, s.dashColumn = s.endEntry(), column
		s.entry.add(line, offset)
		line = []byte("\n")
	case bytes.HasPrefix(line, []byte("%YAML")):
		line = []byte("\n")
	case !blank:
		err, s.inItems = s.endEntry(), false
	}
	s.rest.add(line, offset)
	return err
}

func (s *yamlSplitter) topLevelKey(line []byte, offset int) error {
	name, _, _ := bytes.Cut(line, []byte(":"))
	err := s.endEntry()
	if err == nil && string(name) == versionKey {
		err = s.splitAppended()
	}
	s.keys, s.inItems = append(s.keys, topKey{string(name), len(s.rest.text), offset}), itemsKey.Match(line)
	return err
}

// splitAppended ends the document before a second apiVersion, because kubectl get -o yaml >> FILE writes no separator.
// kubectl sorts keys, so those just before it, such as aggregationRule, belong to the next document. Documents in
// another order cannot be told apart, and fail on their duplicate keys.
func (s *yamlSplitter) splitAppended() error {
	first := slices.IndexFunc(s.keys, func(k topKey) bool { return k.name >= versionKey })
	if first < 0 || s.keys[first].name != versionKey {
		return nil
	}
	end := len(s.keys)
	for s.keys[end-1].name < versionKey {
		end--
	}
	if end == len(s.keys) {
		return s.endDocument()
	}
	if !slices.IsSortedFunc(s.keys[:end], func(a, b topKey) int { return strings.Compare(a.name, b.name) }) {
		return nil
	}
	key := s.keys[end]
	next := bytes.Clone(s.rest.text[key.start:])
	s.rest.text = s.rest.text[:key.start]
	err := s.endDocument()
	s.rest.add(next, key.offset)
	return err
}

// checkAliases must precede the conversion of a fragment.
func (s *yamlSplitter) checkAliases(f fragment) error {
	if err := s.aliases.Check(f.text); err != nil {
		return fmt.Errorf("the object at line %d: %w", f.offset+1, err)
	}
	return nil
}

func (s *yamlSplitter) endEntry() error {
	if len(s.entry.text) == 0 {
		return nil
	}
	if err := s.checkAliases(s.entry); err != nil {
		return err
	}
	s.batch, s.batchSize = append(s.batch, s.entry), s.batchSize+len(s.entry.text)
	s.entry = fragment{text: make([]byte, 0, len(s.entry.text))}
	if s.batchSize < batchBytes {
		return nil
	}
	return s.endBatch()
}

// endBatch converts the complete entries, which is the slowest step of an import, and passes them on in order.
func (s *yamlSplitter) endBatch() error {
	batch := s.batch
	s.batch, s.batchSize = nil, 0
	lists := make([][]byte, len(batch))
	var converting sync.WaitGroup
	for i, entry := range batch {
		converting.Go(func() { lists[i], _ = yaml.YAMLToJSONStrict(entry.text) })
	}
	converting.Wait()
	for i, list := range lists {
		if list == nil {
			return batch[i].syntaxError()
		}
		if err := s.item(list[1 : len(list)-1]); err != nil { // a list of one
			return err
		}
	}
	return nil
}

func (s *yamlSplitter) endDocument() error {
	if err := errors.Join(s.endEntry(), s.endBatch(), s.checkAliases(s.rest)); err != nil {
		return err
	}
	d := s.document
	s.document, s.inItems, s.keys = newDocument(0, d.visit), false, nil
	text, err := s.rest.take()
	if err != nil || string(text) == "null" {
		return err
	}
	in := json.NewDecoder(bytes.NewReader(text))
	first, err := in.Token()
	if err != nil {
		return err
	}
	return d.decode(in, first)
}
