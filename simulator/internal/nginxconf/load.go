package nginxconf

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// The limits bound the work of one load, including that of a file that includes itself.
const (
	maxFiles = 100
	maxDepth = 20
	// MaxBytes is the size of all files together.
	MaxBytes = 256 << 10
)

// Files is a container's file system. An error is an *UnsupportedError, or has the text that nginx would print.
type Files interface {
	Read(name string) (string, error)
	// Match returns the sorted paths of the files in a directory whose names match a pattern.
	Match(dir, pattern string) ([]string, error)
}

// Command is what nginx takes from the way in which it was started.
type Command struct {
	File        string // absolute
	Globals     string // the directives of nginx -g
	DefaultPort uint16 // of a server without listen
}

// Options are what nginx knows before it reads its configuration.
type Options struct {
	Command
	Files Files
	// HasVariable reports whether the simulator knows a variable. More are known in a log than elsewhere.
	HasVariable func(name string, inLog bool) bool
}

// loader reads directives in nginx's order, so that the first mistake is the one that nginx reports.
type loader struct {
	Options
	config     *Config
	source     strings.Builder
	depth      int
	hasModules bool // a loaded module may define any directive

	// These are the blocks that are being read.
	server   *Server
	location *Location
	upstream *group
	top      string // the name of the one at the top level

	groups  map[string]*group // the upstream blocks
	proxies []*Location
}

// Load reads a configuration.
func Load(options Options) (*Config, error) {
	main := &Block{}
	l := &loader{Options: options, groups: map[string]*group{}}
	l.config = &Config{Main: main, HTTP: &Block{parent: main}}
	l.config.inputs.command = options.Command
	if err := l.statements(&scanner{rest: options.Globals}, main, inMain, endOfFile); err != nil {
		return nil, err
	}
	if err := l.readFile(options.File, nil, main, inMain); err != nil {
		return nil, err
	}
	if err := l.config.checkLocations(); err != nil {
		return nil, err
	}
	if main.Own("events") == nil {
		return nil, &Error{Message: `no "events" section in configuration`}
	}
	l.config.Text = l.source.String()
	return l.config, l.linkProxies()
}

func (l *loader) readFile(name string, include *Directive, b *Block, in level) error {
	text, err := l.Files.Read(name)
	if unsupported, ok := errors.AsType[*UnsupportedError](err); ok {
		return unsupported
	}
	if err != nil {
		return &Error{Message: err.Error(), At: include}
	}
	fmt.Fprintf(&l.source, "# configuration file %s:\n%s\n", name, text)
	l.config.inputs.files = append(l.config.inputs.files, file{name, text})
	if len(l.config.inputs.files) > maxFiles || l.source.Len() > MaxBytes {
		what := fmt.Sprintf("an nginx configuration of over %d files or %d KiB", maxFiles, MaxBytes>>10)
		return &UnsupportedError{What: what}
	}
	return l.statements(&scanner{file: name, rest: text, line: 1}, b, in, endOfFile)
}

// include returns an unsupported pattern as an error, since the rest cannot be judged without those files.
func (l *loader) include(d *Directive, b *Block, in level) error {
	name := d.Args[0]
	if !path.IsAbs(name) {
		name = path.Dir(l.File) + "/" + name
	}
	if !strings.ContainsAny(name, "*?[") {
		return l.readFile(name, d, b, in)
	}
	dir, pattern := path.Split(name)
	if strings.ContainsAny(dir, `*?[\`) || strings.ContainsAny(pattern, `[\`) || strings.HasPrefix(pattern, ".") {
		return unsupportedForm(d)
	}
	names, err := l.Files.Match(dir, pattern)
	if err != nil {
		return err
	}
	l.config.inputs.globs = append(l.config.inputs.globs, glob{dir, pattern, names})
	for _, name := range names {
		if err := l.readFile(name, d, b, in); err != nil {
			return err
		}
	}
	return nil
}

// statements reads the rest of a block or file, which must end with closer.
func (l *loader) statements(s *scanner, b *Block, in level, closer byte) error {
	l.depth++
	defer func() { l.depth-- }()
	if l.depth > maxDepth {
		return unsupportedAt(s.here(), "the depth of the nginx configuration")
	}
	for {
		words, end, err := s.statement()
		switch {
		case err != nil:
			return err
		case end == closer:
			return nil
		case end == endOfFile:
			return errorAt(s.here(), `unexpected end of file, expecting "}"`)
		case end == '}':
			return errorAt(s.here(), `unexpected "}"`)
		case end == '{' && s.file == "":
			return errorAt(s.here(), "block directives are not supported in -g option")
		}
		d := &Directive{Name: words[0], Args: words[1:], File: s.file, Line: s.line}
		if err := l.directive(s, d, end == '{', b, in); err != nil {
			return err
		}
	}
}

// directive handles one statement, and reads the block that it opens.
func (l *loader) directive(s *scanner, d *Directive, opens bool, b *Block, in level) error {
	if in == inMain {
		l.top = d.Name
	}
	inner, innerLevel, err := l.accept(d, opens, b, in)
	unsupported, isUnsupported := errors.AsType[*UnsupportedError](err)
	if isUnsupported && !unsupported.hidesPorts {
		err = l.skip(d, unsupported, b, in)
		inner = &Block{}
		innerLevel = levelInside(d)
	}
	switch {
	case err != nil:
		return err
	case !opens && d.Name == "include" && in != inTable && len(d.Args) == 1:
		return l.include(d, b, in)
	case !opens:
		return nil
	case isUnsupported && strings.Contains(d.Name, "_by_lua"): // the block is in another language
		return unsupported
	}
	if err := l.statements(s, inner, innerLevel, '}'); err != nil {
		return err
	}
	if innerLevel == inServer {
		l.closeServer()
	}
	return nil
}

// accept checks a directive and adds it to b. It returns the block that receives the directives inside it.
func (l *loader) accept(d *Directive, opens bool, b *Block, in level) (*Block, level, error) {
	table := rules
	switch {
	case in == inTable:
		return nil, inTable, nil
	case in == inUnsupported:
		return nil, 0, l.withoutRule(d)
	case in == inTypes && opens:
		return nil, 0, errorAt(d, `unexpected "{"`)
	case in == inTypes && d.Name != "include":
		return nil, 0, b.addType(d)
	case in == inUpstream:
		table = upstreamRules
	}
	r, found := table[d.Name]
	if !found {
		return nil, 0, l.withoutRule(d)
	}
	if err := r.check(d, opens, b, in); err != nil {
		return nil, 0, err
	}
	if b.directives == nil {
		b.directives = map[string][]*Directive{}
	}
	b.directives[d.Name] = append(b.directives[d.Name], d)
	if !r.hasForm(d) {
		return nil, 0, unsupportedForm(d)
	}
	if opens {
		inner, err := l.open(d, b, in)
		return inner, r.opens, err
	}
	return nil, 0, l.interpret(d, b, in)
}

func (r rule) check(d *Directive, opens bool, b *Block, in level) error {
	switch {
	case r.in&in == 0:
		return errorAt(d, "%q directive is not allowed here", d.Name)
	case opens && r.opens == 0:
		return errorAt(d, `directive %q is not terminated by ";"`, d.Name)
	case !opens && r.opens != 0:
		return errorAt(d, `directive %q has no opening "{"`, d.Name)
	case len(d.Args) < r.min || len(d.Args) > r.max:
		return errorAt(d, "invalid number of arguments in %q directive", d.Name)
	case !r.repeats && b.Own(d.Name) != nil:
		return errorAt(d, "%q directive is duplicate", d.Name)
	}
	return nil
}

// forms caches compiled forms, so that a server compiles only those that its pods use.
var forms sync.Map

func (r rule) hasForm(d *Directive) bool {
	if r.form == "" {
		return true
	}
	cached, _ := forms.Load(r.form)
	form, found := cached.(*regexp.Regexp)
	if !found {
		form = regexp.MustCompile(anchored(r.form))
		forms.Store(r.form, form)
	}
	hasNewline := slices.ContainsFunc(d.Args, func(arg string) bool { return strings.Contains(arg, "\n") })
	return !hasNewline && form.MatchString(strings.Join(d.Args, "\n"))
}

// open starts the block of a directive.
func (l *loader) open(d *Directive, parent *Block, in level) (*Block, error) {
	b := &Block{parent: parent}
	switch d.Name {
	case "http":
		l.config.HTTP = b
	case "server":
		l.server = &Server{Block: b}
		l.config.Servers = append(l.config.Servers, l.server)
	case "location":
		return b, l.openLocation(d, b, in)
	case "upstream":
		return b, l.openUpstream(d, b)
	case "types":
		if parent.types == nil {
			parent.types = map[string]string{}
		}
		return parent, nil
	}
	return b, nil
}

// addType adds a line of a types block. An extension that is too long overflows nginx's hash table.
func (b *Block) addType(d *Directive) error {
	for _, extension := range d.Args {
		if len(extension) > maxHashKey {
			return unsupportedAt(d, `the form of the nginx directive "types"`)
		}
		b.types[strings.ToLower(extension)] = d.Name
	}
	return nil
}
