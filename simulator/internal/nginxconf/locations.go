package nginxconf

import (
	"errors"
	"regexp"
	"regexp/syntax"
	"strings"
)

// The parts of the regular expressions that mean the same in Go as in nginx's PCRE.
const (
	escape     = `\\(?:[dw]|[[:punct:]])`
	class      = `\[\^?(?:\.|(?:[\w/]|\w-\w|` + escape + `)(?:[\w/.]|\w-\w|` + escape + `)*)-?\]`
	quantifier = `(?:[*+?]|\{\d{1,2}(?:,\d{0,2})?\})\??`
	atom       = `[\w/.~%&=@:,)-]|` + escape + `|` + class
)

var portablePattern = whole(`(?:(?:` + atom + `)(?:` + quantifier + `)?|\((?:\?:)?|[|^$])+`)

// maxPatternBytes bounds the time to compile and match a pattern.
const maxPatternBytes = 300

func (l *loader) openLocation(d *Directive, b *Block, in level) error {
	modifier, path := splitLocation(d.Args)
	location := &Location{Block: b, Path: path, at: d}
	switch modifier {
	case "":
	case "=":
		location.Exact = true
	case "^~":
		location.skipsPatterns = true
	case "~", "~*":
		var err error
		if location.pattern, err = compilePattern(d, modifier, path); err != nil {
			return err
		}
	default:
		return errorAt(d, "invalid location modifier %q", modifier)
	}
	switch outer := l.location; {
	case location.pattern == nil && (path == "" || strings.ContainsAny(path[:1], "~^@$")):
		return unsupportedForm(d)
	case in != inLocation:
	case outer.Exact:
		return errorAt(d, `location "%s" cannot be inside the exact location "%s"`, path, outer.Path)
	case location.pattern == nil && !strings.HasPrefix(path, outer.Path):
		return errorAt(d, `location "%s" is outside location "%s"`, path, outer.Path)
	default:
		return unsupportedAt(d, "the nested nginx location")
	}
	l.location = location
	if location.pattern != nil {
		l.server.Patterns = append(l.server.Patterns, location)
	} else {
		l.server.Locations = append(l.server.Locations, location)
	}
	return nil
}

// skipLocation returns the block whose requests a location with an unsupported path may take.
func (l *loader) skipLocation(d *Directive) *Block {
	b := &Block{}
	switch modifier, path := splitLocation(d.Args); {
	case strings.HasPrefix(modifier, "~"):
		l.server.Patterns = append(l.server.Patterns, &Location{Block: b, Path: path, at: d})
	case modifier == "" && strings.HasPrefix(path, "@"): // only an unsupported directive can lead there
	default:
		return l.server.Block
	}
	return b
}

// splitLocation also finds a modifier that no space separates from the path.
func splitLocation(args []string) (modifier, path string) {
	if len(args) == 2 {
		if args[0] == "" {
			return "", ""
		}
		return args[0], args[1]
	}
	for _, modifier := range []string{"=", "~*", "~"} {
		if path, found := strings.CutPrefix(args[0], modifier); found {
			return modifier, path
		}
	}
	return "", args[0]
}

func compilePattern(d *Directive, modifier, text string) (*regexp.Regexp, error) {
	if len(text) > maxPatternBytes || !portablePattern().MatchString(text) {
		return nil, unsupportedForm(d)
	}
	flags := ""
	if modifier == "~*" {
		flags = "(?i)"
	}
	pattern, err := regexp.Compile(flags + text)
	if invalid, ok := errors.AsType[*syntax.Error](err); ok && invalid.Code == syntax.ErrMissingParen {
		return nil, errorAt(d, `pcre2_compile() failed: missing closing parenthesis in "%s"`, text)
	}
	if err != nil {
		return nil, unsupportedForm(d)
	}
	return pattern, nil
}

// bytewise makes each byte of a URI one character, as it is for PCRE.
func bytewise(uri string) string {
	characters := make([]rune, len(uri))
	for i := range len(uri) {
		characters[i] = rune(uri[i])
	}
	return string(characters)
}

func (c *Config) checkLocations() error {
	for _, s := range c.Servers {
		seen := map[Location]bool{}
		for _, location := range s.Locations {
			key := Location{Path: location.Path, Exact: location.Exact}
			if seen[key] {
				return errorAt(location.at, "duplicate location %q", location.Path)
			}
			seen[key] = true
		}
	}
	return nil
}

// FindLocation returns the location for a URI, or nil. redirect is set if the URI lacks only the final slash of a
// location with proxy_pass, which nginx then has the client add. If the choice depends on a nested location or a
// pattern that is not simulated, the result is the location that has it, which is Unsupported.
func (s *Server) FindLocation(uri string) (best *Location, redirect bool) {
	best, redirect = s.findByPath(uri)
	if redirect || s.Patterns == nil || best != nil && (best.Exact || best.skipsPatterns || best.nests) {
		return best, redirect
	}
	subject := bytewise(uri)
	for _, l := range s.Patterns {
		if l.pattern == nil || l.pattern.MatchString(subject) {
			return l, false
		}
	}
	return best, false
}

func (s *Server) findByPath(uri string) (best *Location, redirect bool) {
	var withSlash *Location
	for _, l := range s.Locations {
		switch {
		case l.Exact && l.Path == uri:
			return l, false
		case l.Path == uri+"/":
			redirect = redirect || l.passes
			if withSlash == nil || l.Exact {
				withSlash = l
			}
		case !l.Exact && strings.HasPrefix(uri, l.Path) && (best == nil || len(l.Path) > len(best.Path)):
			best = l
		}
	}
	if redirect && (best == nil || best.Path != uri) {
		return withSlash, true
	}
	return best, false
}
