package dump

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"

	"sigs.k8s.io/yaml"
)

var (
	separator = regexp.MustCompile(`^(---|\.\.\.)(\s|$)`)
	plainKey  = regexp.MustCompile(`^\w+:(\s|$)`)
	itemsKey  = regexp.MustCompile(`^items:\s*(#.*\s*)?$`)

	// quotingError matches the parser's errors that go on to quote the input, which may be a Secret's value.
	quotingError = regexp.MustCompile(`^(yaml: )?(unknown anchor|cannot decode|(invalid|unsupported) map key)`)
)

const versionKey = "apiVersion"

// Troubleshoot redacts YAML as text. Its mask is not valid where a value starts, so the parser gets a stand-in.
var mask, maskStandIn = []byte("***HIDDEN***"), []byte("kuberow_masked_value")

// batchBytes is how much YAML is converted concurrently. The parser needs many times that in memory.
const batchBytes = 256 << 10

// yamlSplitter cuts a document into the entries of its top-level items and the rest, because YAML parsers hold a
// whole document in memory. An alias cannot refer to an anchor in another entry; kubectl writes neither.
type yamlSplitter struct {
	*document
	rest, entry fragment
	inItems     bool
	hasContent  bool // rest is more than comments
	keys        []topKey
	dashColumn  int // of the current entry

	batch     []fragment // complete entries
	batchSize int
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

func toJSON(text []byte) ([]byte, error) {
	if yamlTooLarge(text) {
		return nil, ErrTooLarge
	}
	if !bytes.Contains(text, maskStandIn) {
		return yaml.YAMLToJSONStrict(text)
	}
	text, err := yaml.YAMLToJSON(text) // masking can make keys equal
	return bytes.ReplaceAll(text, maskStandIn, mask), err
}

// takeRest converts the document without its entries, and empties it. It returns nil if the document was skipped.
func (s *yamlSplitter) takeRest() ([]byte, error) {
	rest := s.rest
	s.rest.text = s.rest.text[:0]
	if text, err := toJSON(rest.text); err == nil {
		return text, nil
	}
	if yamlTooLarge(rest.text) {
		return nil, s.skip(rest.syntaxError())
	}
	// A last line that belongs to no key, such as a shell's prompt, does not spoil the document.
	body := rest.text[:bytes.LastIndexByte(bytes.TrimRight(rest.text, " \t\n"), '\n')+1]
	if last := rest.text[len(body):]; !plainKey.Match(last) && bytes.IndexAny(last, " \t-") != 0 {
		if text, err := toJSON(body); err == nil {
			return text, s.skip(StrayLine{fmt.Errorf("line %d is not YAML", rest.offset+bytes.Count(body, newline)+1)})
		}
	}
	return nil, s.skip(rest.syntaxError())
}

// syntaxError parses an invalid fragment again, for an error with the file's line numbers.
func (f *fragment) syntaxError() error {
	_, err := toJSON(append(bytes.Repeat(newline, f.offset), f.text...))
	if errors.Is(err, ErrTooLarge) {
		return fmt.Errorf("the object at line %d is %w", f.offset+1, err)
	}
	if cause := quotingError.FindString(fmt.Sprint(err)); cause != "" {
		return fmt.Errorf("invalid YAML in the object at line %d: %s", f.offset+1, cause)
	}
	return fmt.Errorf("invalid YAML: %w", err)
}

func (f *file) readYAML(in *bufio.Reader) error {
	s := &yamlSplitter{document: f.newDocument(0)}
	for offset := 0; ; {
		text, readErr := in.ReadBytes('\n')
		if errors.Is(readErr, errTruncatedLog) { // the document before it is complete
			return errors.Join(readErr, s.endDocument())
		} else if readErr != nil && !errors.Is(readErr, io.EOF) {
			return errors.Join(readErr, s.endBatch())
		}
		if bytes.Contains(text, mask) {
			text = bytes.ReplaceAll(text, mask, maskStandIn)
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
	if !s.hasContent { // each part of a joined file may have a byte order mark
		line = bytes.TrimPrefix(line, []byte("\uFEFF"))
	}
	content := bytes.TrimSpace(line)
	column := len(line) - len(bytes.TrimLeft(line, " \t"))
	blank := len(content) == 0 || content[0] == '#'
	dash := bytes.HasPrefix(content, []byte("- ")) || string(content) == "-"
	switch inEntry := len(s.entry.text) > 0; {
	case column == 0 && separator.Match(line):
		err = s.endDocument()
		line = bytes.TrimLeft(line[len("---"):], " \t") // a document can start on this line
		s.hasContent = len(bytes.TrimSpace(line)) > 0
	case column == 0 && plainKey.Match(line):
		err = s.topLevelKey(line, offset)
		s.hasContent = true
	case inEntry && (blank || column > s.dashColumn):
		s.entry.add(line, offset)
		line = []byte("\n")
	case dash && (s.inItems || !s.hasContent):
		if !s.hasContent {
			s.startBareList()
		}
		err = s.endEntry()
		s.dashColumn = column
		s.entry.add(line, offset)
		line = []byte("\n")
	case bytes.HasPrefix(line, []byte("%YAML")):
		line = []byte("\n")
	case !blank:
		err = s.endEntry()
		s.inItems = false
		s.hasContent = true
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
	if err == nil && len(s.keys) == maxTopLevelFields {
		err = errTooManyFields
	}
	s.keys = append(s.keys, topKey{string(name), len(s.rest.text), offset})
	s.inItems = itemsKey.Match(line)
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
	if yamlTooLarge(f.text) { // the check parses it too
		return nil
	}
	if err := s.Aliases.Check(f.text); err != nil {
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
	s.batch = append(s.batch, s.entry)
	s.batchSize = s.batchSize + len(s.entry.text)
	s.entry = fragment{text: make([]byte, 0, len(s.entry.text))}
	if s.batchSize < batchBytes {
		return nil
	}
	return s.endBatch()
}

// endBatch converts the complete entries, which is the slowest step of an import, and passes them on in order.
func (s *yamlSplitter) endBatch() error {
	batch := s.batch
	s.batch = nil
	s.batchSize = 0
	lists := make([][]byte, len(batch))
	var converting sync.WaitGroup
	for i, entry := range batch {
		converting.Go(func() { lists[i], _ = toJSON(entry.text) })
	}
	converting.Wait()
	for i, list := range lists {
		var err error
		if len(list) == 0 {
			err = s.skip(batch[i].syntaxError())
		} else {
			err = s.item(list[1 : len(list)-1]) // a list of one
		}
		if err != nil {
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
	s.document = d.newDocument(0)
	s.inItems = false
	s.keys = nil
	if d.bare {
		d.endList()
	}
	text, err := s.takeRest()
	if err != nil || text == nil || string(text) == "null" {
		return err
	}
	in := newDecoder(bytes.NewReader(text))
	first, err := in.ReadToken()
	if err != nil {
		return err
	}
	return d.decode(in, first.Kind())
}
