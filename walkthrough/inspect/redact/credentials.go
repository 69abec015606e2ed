package redact

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textmask"
)

// Credentials also occur outside Secrets. The search for them is best effort, because every program has a form of its
// own. It is closed: add no rule for another program or format.

// A Replacer returns the text to put in place of a credential. name is that of its variable, field or flag.
type Replacer func(name, value string) string

// Hide is the Replacer that returns Hidden.
func Hide(_, _ string) string { return Hidden }

var (
	urlPassword = lazyregexp.New(`://[^\s:/@"]*:([^\s/"]+)@`)
	// dsnPassword matches the form of Go's MySQL driver, which has no scheme: USER:PASSWORD@tcp(HOST)/DATABASE.
	dsnPassword = lazyregexp.New(`\w:([^\s/"][^\s"]*)@(?:\w*\(|/)`)
	// switchValue matches the settings of a variable such as ALLOW_EMPTY_PASSWORD.
	switchValue   = lazyregexp.New(`^(?i:yes|no|on|off|[01])$`)
	assignedValue = lazyregexp.New(`^(?:\\?"([^"\n]*[^"\\\n])\\?"|'([^'\n]+)'|((?:\\[&;]|[^\s&;"])*[^\s&;"'\\]))`)
	// indirection matches a variable, a command substitution, a template, a mask or a path.
	indirection = lazyregexp.New(`^(\$[({]|\$[A-Za-z_]\w*$|\{\{|<.*>$|(/[a-z\d._-]+)+/?$)`)

	// defaultValue matches a value such as ${NAME:-DEFAULT}, and variableDefault such a variable in a text.
	defaultValue    = lazyregexp.New(`^(?:\$\{\w+:?[-=]["']?)+([^}]*[^}"'])["'}]*\}$`)
	variableDefault = lazyregexp.New(`\$\{(\w+):?[-=]["']?([^}"'\n]+)["']?\}`)

	lowercaseVariable = lazyregexp.New(`^\$\w*[a-z]\w*$`)

	startsJSON = lazyregexp.New(`^\s*[\[{]`)

	// By the API's conventions, a field such as tlsSecret holds the name of a Secret or of its key.
	referenceField = lazyregexp.New(`(?i)(secret|credentials?|secret[_-]?key)$`)
	objectName     = lazyregexp.New(`^[a-z][a-z\d./-]*$`)
)

// opaqueFields stay as they are, because they select objects or hold a schema's examples.
var opaqueFields = []string{"labels", "matchLabels", "selector", "nodeSelector", "openAPIV3Schema", "managedFields"}

// IsCredential reports whether a field is a string with a name such as password, or the value of such a variable.
func IsCredential(object map[string]any, field string) bool {
	_, isString := object[field].(string)
	name := nameOf(object, field)
	isVariable := name != field
	return isString && (IsCredentialName(name) || isVariable && hasCredentialWord(name))
}

func nameOf(object map[string]any, field string) string {
	if name, ok := object["name"].(string); ok && field == "value" {
		return name
	}
	return field
}

// literal replaces a value unless it is a common setting, or only says where the credential is.
func (replace Replacer) literal(name, value string) string {
	if at := defaultValue().FindStringSubmatchIndex(value); at != nil {
		return value[:at[2]] + replace.literal(name, value[at[2]:at[3]]) + value[at[3]:]
	}
	isSetting := textmask.IsOrdinary(name, value) || switchValue().MatchString(value)
	if value == "" || value == Hidden || isSetting || indirection().MatchString(value) {
		return value
	}
	return replace(name, value)
}

// CredentialsInText replaces the passwords in URLs, values such as those of password=X and --password X, private keys
// and JSON Web Tokens.
func CredentialsInText(text string, replace Replacer) string { return replace.inText(text, nil) }

// inText also replaces known values and a file's settings, which are already found.
func (replace Replacer) inText(text string, found []span) string {
	found = append(found, privateKeys(text)...)
	startsSetting := map[int]bool{}
	for _, f := range found {
		if f.name != copyName { // a known value may be only the start of a credential
			startsSetting[f.start] = true
		}
	}
	add := func(name string, start, end int) {
		if !startsSetting[start] { // a replacer must not get a part of the value too
			found = append(found, span{name, start, end})
		}
	}
	if strings.Contains(text, "@") {
		for _, at := range urlPassword().FindAllStringSubmatchIndex(text, -1) {
			if !strings.HasPrefix(text[at[1]:], "sha256:") { // docker://nginx:1.27@sha256:...
				add("password", at[2], at[3])
			}
		}
		for _, at := range dsnPassword().FindAllStringSubmatchIndex(text, -1) {
			add("password", at[2], at[3])
		}
	}
	for _, at := range assignments(text) {
		add(lastWord(text[:at.sign]), at.start, at.end)
	}
	if separatesArguments(text) {
		for _, value := range append(flagValues(text), clientPasswords(text)...) {
			add(value.name, value.start, value.end)
		}
	}
	if strings.Contains(text, "${") {
		for _, at := range variableDefault().FindAllStringSubmatchIndex(text, -1) {
			if name := text[at[2]:at[3]]; IsCredentialName(name) {
				add(name, at[4], at[5])
			}
		}
	}
	if strings.Contains(text, "eyJ") {
		for _, at := range bearer().FindAllStringIndex(text, -1) {
			add("token", at[0], at[1])
		}
	}
	if found == nil {
		return text
	}
	slices.SortStableFunc(found, func(a, b span) int { return cmp.Or(a.start-b.start, b.end-a.end) })
	var out strings.Builder
	done := 0
	for _, f := range found {
		start := max(f.start, done)
		if start >= f.end {
			continue
		}
		replacer := replace.literal
		if f.name == copyName || isUnexpanded(text, start, f.end) { // secret even if it looks like a variable or a path
			replacer = replace
		}
		if with := replacer(f.name, text[start:f.end]); with != text[start:f.end] {
			out.WriteString(text[done:start] + with)
			done = f.end
		}
	}
	return out.String() + text[done:]
}

// isUnexpanded reports whether a shell takes a value such as that of -p'$ecret' as it is.
// A name in uppercase still counts as a variable, because the single quotes may be inside double ones.
func isUnexpanded(text string, start, end int) bool {
	isQuoted := strings.HasSuffix(text[:start], "='") || strings.HasSuffix(text[:start], "-p'")
	return isQuoted && lowercaseVariable().MatchString(text[start:end])
}

// A span has the name of a credential, and the offsets of its value.
type span struct {
	name       string
	start, end int
}

// An assignment has the offsets of an equals sign, and of the value after it without its quotes.
type assignment struct{ sign, start, end int }

// assignments returns those whose name is that of a credential.
func assignments(text string) (found []assignment) {
	for next := 0; ; {
		skipped := strings.IndexByte(text[next:], '=')
		if skipped < 0 {
			return found
		}
		sign := next + skipped
		next = sign + 1
		if !IsCredentialName(text[:sign]) {
			continue
		}
		if at := assignedValue().FindStringSubmatchIndex(text[next:]); at != nil {
			start := slices.Max([]int{at[2], at[4], at[6]}) // only one group has matched
			end := slices.Max([]int{at[3], at[5], at[7]})
			found = append(found, assignment{sign, next + start, next + end})
			next += end
		}
	}
}

func lastWord(text string) string {
	start := len(text)
	for start > 0 && (textmask.IsAlphanumeric(text[start-1]) || text[start-1] == '_') {
		start--
	}
	return text[start:]
}

// Credentials replaces the credentials in a decoded object, in the order of their paths, and reports whether that has
// changed it. In copyFields, it also hides the values that are known.
func Credentials(object any, known *Known, replace Replacer) bool {
	w := credentialWalker{known: known, replace: replace}
	w.walk(object, "")
	return w.changes > 0
}

// IsSearchedAlone reports whether what Credentials hides in a field's object, or in each object of its list, depends
// on nothing else but the field's name. Credentials passes over a value of any type that JSON does not decode to.
func IsSearchedAlone(field string) bool {
	return field != "data" && !slices.Contains(opaqueFields, field)
}

// CredentialsInJSON is Credentials for an encoded object. One without credentials keeps its exact bytes.
func CredentialsInJSON(value []byte, replace Replacer) []byte {
	return (*Known)(nil).CredentialsInJSON(value, replace)
}

// CredentialsInJSON also replaces the copies of known values.
func (k *Known) CredentialsInJSON(value []byte, replace Replacer) []byte {
	w := credentialWalker{known: k, replace: replace}
	return []byte(w.text(string(value), "", ""))
}

// A credentialWalker writes only what it replaces, so that others may read an object in which it replaces nothing.
type credentialWalker struct {
	known   *Known
	replace Replacer
	changes int
	inFile  bool // in a JSON file of a ConfigMap, which need not follow the API's conventions
	inCopy  bool // in JSON inside one of copyFields
	inKeys  bool // in the data of a ConfigMap
}

// walk takes a value and the name of the field that holds it.
func (w *credentialWalker) walk(v any, parent string) {
	switch v := v.(type) {
	case map[string]any:
		fields := make([]string, 0, 16)
		for field := range v {
			fields = append(fields, field)
		}
		slices.Sort(fields)
		for _, field := range fields {
			if number, ok := v[field].(json.Number); ok && (w.inFile || w.inCopy) {
				w.number(v, field, number)
				continue
			}
			if args, ok := v[field].([]any); ok && field == "args" {
				command, _ := v["command"].([]any)
				w.list(args, field, command)
				continue
			}
			text, isString := v[field].(string)
			if !isString && !slices.Contains(opaqueFields, field) {
				w.inKeys = field == "data" && !w.inFile && isConfigMap(v, parent)
				w.walk(v[field], field)
				w.inKeys = false
			}
			if !isString {
				continue
			}
			if with := w.field(v, field, parent); with != text {
				v[field] = with
				w.changes++
			}
		}
	case []any:
		w.list(v, parent, nil)
	}
}

// isConfigMap allows for a patch and for an item of a list, which have no kind.
func isConfigMap(object map[string]any, parent string) bool {
	return object["kind"] == "ConfigMap" || object["kind"] == nil && (parent == "" || parent == "items")
}

// list also takes the command that precedes a container's args.
func (w *credentialWalker) list(items []any, parent string, command []any) {
	var clients namedClients
	for i := range command {
		clients.read(textAt(command, i-1), textAt(command, i))
	}
	previous := textAt(command, len(command)-1)
	for i, item := range items {
		text, isString := item.(string)
		if !isString {
			w.walk(item, parent)
			previous = ""
			continue
		}
		with := w.replace.argument(previous, text)
		if with == text {
			with = w.replace.clientArgument(clients, previous, text)
		}
		if with == text {
			with = w.text(text, "", parent)
		}
		if with != text {
			items[i] = with
			w.changes++
		}
		clients.read(previous, text)
		previous = text
	}
}

// field returns the replacement of a string field.
func (w *credentialWalker) field(object map[string]any, field, parent string) string {
	text, _ := object[field].(string)
	if parent == "env" && field == "name" {
		return text
	}
	if parent == "binaryData" {
		return w.binary(text)
	}
	if name := nameOf(object, field); !IsCredentialName(name) {
		if (w.inKeys || parent == "env") && hasCredentialWord(name) {
			if with := w.replace.literal(name, text); with != text {
				return with
			}
		}
		return w.text(text, field, parent)
	}
	followsAPI := parent != "data" && !w.inFile
	isReference := followsAPI && referenceField().MatchString(field) && objectName().MatchString(text) ||
		w.inFile && namesSecret(field, text)
	if !isReference {
		if with := w.replace.literal(nameOf(object, field), text); with != text {
			return with
		}
	}
	if copies := w.copiesIn(text, parent); copies != nil {
		return w.replace.inText(text, copies)
	}
	return text
}

func (w *credentialWalker) copiesIn(text, parent string) []span {
	if !w.inCopy && !slices.Contains(copyFields, parent) {
		return nil
	}
	return w.known.copiesIn(text)
}

// binary replaces a file in base64 as a whole.
func (w *credentialWalker) binary(text string) string {
	if isEncodedKey(text) {
		return w.replace.encoded(PrivateKey, text)
	}
	if w.known.HasCopies() && w.known.copiesIn(decodeBase64(text)) != nil {
		return w.replace.encoded(copyName, text)
	}
	return text
}

// number replaces a password that consists of digits.
func (w *credentialWalker) number(object map[string]any, field string, number json.Number) {
	name := nameOf(object, field)
	with := number.String()
	if w.inFile && IsCredentialName(name) {
		with = w.replace.literal(name, with)
	} else if w.known.copiesIn(with) != nil {
		with = w.replace(copyName, with)
	}
	if with != number.String() {
		object[field] = with
		w.changes++
	}
}

// text also looks into JSON, such as the copy of an object that kubectl apply leaves in an annotation.
func (w *credentialWalker) text(text, field, parent string) string {
	if isEncodedKey(text) {
		return w.replace.encoded(PrivateKey, text)
	}
	isFile := parent == "data"
	copies := w.copiesIn(text, parent)
	// A value that is JSON itself would not be found in the decoded strings.
	copiesJSON := slices.ContainsFunc(copies, func(c span) bool { return startsJSON().MatchString(text[c.start:c.end]) })
	looksLikeJSON := strings.HasPrefix(text, "{") || isFile && startsJSON().MatchString(text)
	var object any
	isJSON := false
	if looksLikeJSON && !copiesJSON {
		object, isJSON = decodeForSearch(text)
	}
	if isJSON {
		inner := credentialWalker{known: w.known, replace: w.replace}
		inner.inFile = w.inFile || isFile
		inner.inCopy = w.inCopy || slices.Contains(copyFields, parent)
		inner.walk(object, "")
		if inner.changes == 0 {
			return text
		}
		return string(encode(object))
	}
	// A single line elsewhere is more often a message, such as "token: expired".
	if isFile || strings.Contains(text, "\n") {
		return w.replace.inText(text, append(copies, settings(field, text)...))
	}
	return w.replace.inText(text, copies)
}
