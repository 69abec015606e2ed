package redact

// The settings of a configuration file are found line by line. A parser would reject templates and fragments, and
// could not keep the rest of the file as it is.

import (
	"path"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

const (
	settingName = `["']?([\w.-]+)["']?`
	quotedValue = `"((?:[^"\\]|\\.)*)"|'((?:[^']|'')*)'`
)

var (
	// lineSetting matches up to the value. A setting that is commented out still shows its password.
	lineSetting = lazyregexp.New(`^([\s#;-]*)` + settingName + `([ \t]*[:=][ \t]*)`)
	// flowSetting matches a setting of JSON, or of YAML in braces.
	flowSetting = lazyregexp.New(`[{,]\s*` + settingName + `\s*:\s*(?:` + quotedValue + `|([^\s,{}\[\]"'][^,{}\]]*))`)
	// redisSetting matches up to the value. Other files without a separator have names such as nginx's proxy_pass.
	redisSetting = lazyregexp.New(`^[\s#]*(?:requirepass|masterauth|sentinel[ \t]+auth-pass[ \t]+\S+)[ \t]+`)
	quotedStart  = lazyregexp.New(`^(?:` + quotedValue + `)`)
	// yamlProperties matches the anchor and tag before a value.
	yamlProperties = lazyregexp.New(`^(?:(?:&[\w-]+|!![a-z]+)(?:\s+|$))*`)
	yamlComment    = lazyregexp.New(`(?:^|\s)#`)
	blockHeader    = lazyregexp.New(`^[|>][-+\d]*$`)
	// yamlNonScalar matches a collection, a template, an alias or null.
	yamlNonScalar = lazyregexp.New(`^(?:[\[{]|\*[\w-]+$|~$)`)
	// yamlStructure matches a line that does not continue a scalar.
	yamlStructure = lazyregexp.New(`^(?:[#\[{]|-(?:\s|$)|.*:(?:\s|$))`)
	// expression matches a call or an index in a program.
	expression = lazyregexp.New(`^[\w.]+[(\[].*[)\]];?$`)
	// secretReference matches the settings with which charts and manifests name a Secret.
	secretReference = lazyregexp.New(`(?i)(?:existing|pull|tls)\w*secret(?:key)?$`)
)

// In these files, a value runs to the end of its line. In a script, a command may follow NAME=VALUE.
var lineValueExtensions = []string{".properties", ".ini", ".cnf", ".cfg", ".conf"}

func namesSecret(name, value string) bool {
	return secretReference().MatchString(name) && objectName().MatchString(value)
}

// A settingScanner finds the credentials in one file.
type settingScanner struct {
	text          string
	hasLineValues bool
	variable      string // the value of the preceding setting, if that is called name
	found         []span
}

// settings returns the values with a credential's name in a YAML, JSON, properties, INI, TOML or Redis file.
func settings(file, text string) []span {
	s := settingScanner{text: text, hasLineValues: slices.Contains(lineValueExtensions, path.Ext(file))}
	start := 0
	for line := range strings.Lines(text) {
		s.scanLine(start, strings.TrimRight(line, " \t\r\n"), start+len(line))
		start += len(line)
	}
	return s.found
}

// scanLine takes a line with its own offset and that of the next one.
func (s *settingScanner) scanLine(start int, line string, next int) {
	if at := lineSetting().FindStringSubmatchIndex(line); at != nil {
		value := line[at[1]:]
		name := s.nameFor(line[at[4]:at[5]], value)
		separator := line[at[6]:at[7]]
		switch {
		case !IsCredentialName(name):
		case strings.Contains(separator, "="):
			s.addAssigned(name, separator, start+at[1], value)
		default:
			s.addYAML(name, start+at[1], value, next, at[3])
		}
	} else if setting := redisSetting().FindString(line); setting != "" {
		value := line[len(setting):]
		if !s.addQuoted("password", start+len(setting), value) {
			s.add("password", start+len(setting), value)
		}
	}
	if !strings.Contains(line, "{") && !strings.HasPrefix(strings.TrimSpace(line), `"`) {
		return
	}
	for _, at := range flowSetting().FindAllStringSubmatchIndex(line, -1) {
		from := max(at[4], at[6], at[8]) // only one group has matched
		value := strings.TrimSpace(line[from:max(at[5], at[7], at[9])])
		if name := s.nameFor(line[at[2]:at[3]], value); IsCredentialName(name) {
			s.add(name, start+from, value)
		}
	}
}

// nameFor is like nameOf: the value of a variable goes by the variable's name.
func (s *settingScanner) nameFor(key, value string) string {
	variable := s.variable
	s.variable = ""
	switch key {
	case "name":
		s.variable = strings.Trim(withoutComment(value), `"',`)
	case "value":
		return variable
	}
	return key
}

func withoutComment(value string) string {
	if at := yamlComment().FindStringIndex(value); at != nil {
		return strings.TrimSpace(value[:at[0]])
	}
	return value
}

// add takes the text from an offset, and leaves out the white space around it.
func (s *settingScanner) add(name string, start int, text string) {
	value := strings.TrimSpace(text)
	if value != "" && !namesSecret(name, value) {
		start += strings.Index(text, value)
		s.found = append(s.found, span{name, start, start + len(value)})
	}
}

// addQuoted reports whether the value starts with a complete quoted string.
func (s *settingScanner) addQuoted(name string, start int, value string) bool {
	quoted := quotedStart().FindString(value)
	if quoted != "" {
		s.add(name, start+1, quoted[1:len(quoted)-1])
	}
	return quoted != ""
}

// addAssigned leaves the NAME=VALUE of a script to assignments, which knows where a shell's word ends.
func (s *settingScanner) addAssigned(name, separator string, start int, value string) {
	isCode := !s.hasLineValues && (separator == "=" || expression().MatchString(value))
	if isCode || s.addQuoted(name, start, value) {
		return
	}
	if setting := withoutComment(value); setting != "" && Replacer(Hide).literal(name, setting) == setting {
		return // as in: use_token = false # a note
	}
	s.add(name, start, value) // in a properties file, # does not start a comment here
}

// addYAML also takes the offset of the next line, and the key's column.
func (s *settingScanner) addYAML(name string, start int, value string, next, column int) {
	properties := yamlProperties().FindString(value)
	start += len(properties)
	value = value[len(properties):]
	if s.addQuoted(name, start, value) {
		return
	}
	value = withoutComment(value)
	if yamlNonScalar().MatchString(value) {
		return
	}
	isBlock := blockHeader().MatchString(value)
	if !isBlock {
		s.add(name, start, strings.TrimSuffix(value, ",")) // JSON with comments has a comma
	}
	for line := range strings.Lines(s.text[next:]) {
		content := strings.TrimSpace(line)
		isIndented := len(line)-len(strings.TrimLeft(line, " \t")) > column
		if content != "" && (!isIndented || !isBlock && yamlStructure().MatchString(content)) {
			return
		}
		s.add(name, next, line)
		next += len(line)
	}
}
