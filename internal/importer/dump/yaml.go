package dump

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"sync"

	"sigs.k8s.io/yaml"
)

var (
	separator = regexp.MustCompile(`^(---|\.\.\.)(\s|$)`)
	itemsKey  = regexp.MustCompile(`^items:\s*(#.*\s*)?$`)
)

// batchBytes is how much YAML is converted concurrently. The parser needs many times that in memory.
const batchBytes = 256 << 10

// yamlSplitter cuts a document into the entries of its top-level items and the rest, because YAML parsers hold a
// whole document in memory. An alias cannot refer to an anchor in another entry; kubectl writes neither.
type yamlSplitter struct {
	*document
	rest, entry fragment
	inItems     bool
	appendable  bool // the document starts with apiVersion, as kubectl's output does
	dashColumn  int  // of the current entry

	batch     []fragment // complete entries
	batchSize int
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
	s := &yamlSplitter{document: newDocument(visit)}
	for offset := 0; ; offset++ {
		line, readErr := in.ReadBytes('\n')
		if readErr != nil && !errors.Is(readErr, io.EOF) {
			return readErr
		}
		if err := s.line(line, offset); err != nil {
			return err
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
	case bytes.HasPrefix(line, []byte("apiVersion:")):
		err = s.versionKey()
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
		err, s.inItems = s.endEntry(), itemsKey.Match(line)
	}
	s.rest.add(line, offset)
	return err
}

// versionKey handles a top-level apiVersion. A second one starts a document, because kubectl get -o yaml >> FILE
// writes no separator.
func (s *yamlSplitter) versionKey() error {
	end := s.endEntry
	if s.appendable {
		end = s.endDocument
	}
	err := end()
	s.inItems, s.appendable = false, len(bytes.TrimSpace(s.rest.text)) == 0
	return err
}

func (s *yamlSplitter) endEntry() error {
	if len(s.entry.text) == 0 {
		return nil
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
	if err := errors.Join(s.endEntry(), s.endBatch()); err != nil {
		return err
	}
	d := s.document
	s.document, s.inItems, s.appendable = newDocument(d.visit), false, false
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
