package yamllimit

import "sigs.k8s.io/yaml"

// Indentable reports whether JSON text can be printed with indentation. A long list 1,000 levels down cannot:
// 1 MB of it needs 1 GB of spaces.
func Indentable(text []byte) bool {
	limit := 32<<20 + 16*int64(len(text))      // far above what CRDs and long lists of objects need
	if n := int64(len(text)); n*n <= limit/2 { // even if every byte opened a level
		return true
	}
	var depth, spaces int64
	inString := false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\': // may be a line break
			i++
			spaces += 2 * depth
		case c == '"':
			inString = !inString
		case inString:
			if c == ' ' && depth > 32 { // near the right margin, YAML folds at every space
				spaces += 2 * depth
			}
		case c == '{' || c == '[':
			depth++
			spaces += 2 * depth
		case c == '}' || c == ']':
			depth--
		case c == ',':
			spaces += 2 * depth
		}
	}
	return spaces <= limit
}

// FromJSON is yaml.JSONToYAML, but text that is not Indentable stays JSON, which is valid YAML.
func FromJSON(text []byte) ([]byte, error) {
	if !Indentable(text) {
		return text, nil
	}
	return yaml.JSONToYAML(text)
}
