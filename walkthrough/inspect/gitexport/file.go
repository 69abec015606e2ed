package gitexport

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"regexp"
	"strconv"
	"strings"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"kuberow/internal/base/yamllimit"
	"kuberow/walkthrough/inspect/redact"
)

const (
	clusterDir = "_cluster" // holds the objects that have no namespace
	extension  = ".yaml"

	maxNameBytes   = 255 - len(extension) // the limit of common file systems
	shortNameBytes = 100                  // what is kept of a longer name
)

// deviceName matches the names that Windows reserves, with any extension.
var deviceName = regexp.MustCompile(`^(con|prn|aux|nul|com\d|lpt\d)(\.|$)`)

// path returns the components of the path of the object's file.
func (r *row) path() []string {
	resource := r.Resource
	if r.Group != "" {
		resource += "." + r.Group
	}
	if namespace, name, namespaced := strings.Cut(r.Rest, "/"); namespaced {
		return []string{escape(namespace, ""), escape(resource, ""), escape(name, extension)}
	}
	return []string{clusterDir, escape(resource, ""), escape(r.Rest, extension)}
}

// escape percent-encodes a name so that Git, Linux, macOS and Windows accept it as a path component. Different names
// stay different even if the file system ignores case or normalizes Unicode. The suffix is appended as is.
func escape(name, suffix string) string {
	if name == "" {
		return "%" + suffix
	}
	reserved := name == clusterDir || deviceName.MatchString(name)
	var b strings.Builder
	for i, c := range []byte(name) {
		innerDot := c == '.' && i > 0 && i < len(name)+len(suffix)-1
		safe := isPortable(c) || innerDot
		if safe && (i > 0 || !reserved) {
			b.WriteByte(c)
		} else {
			fmt.Fprintf(&b, "%%%02X", c)
		}
	}
	if b.Len() > maxNameBytes {
		return fmt.Sprintf("%s~%.16x", b.String()[:shortNameBytes], sha256.Sum256([]byte(name))) + suffix
	}
	return b.String() + suffix
}

// isPortable reports whether a byte is safe anywhere in a file name.
func isPortable(c byte) bool {
	return 'a' <= c && c <= 'z' || '0' <= c && c <= '9' || strings.IndexByte("-_@+=,", c) >= 0
}

// content returns the object as kubectl get -o yaml prints it, with embedded Secrets and credentials redacted.
// value is the row's, with its messages already redacted.
func (r *row) content(c *sectionCache, known *redact.Known, value []byte) (text []byte, hidden hiddenFields, err error) {
	value = redact.Value(r.Key, value)
	object, hides := c.decode(value, known)
	if object == nil {
		// An etcd client can store any bytes. They are left out, because they cannot be checked for Secrets.
		return fmt.Appendf(nil, "# The value of %q at revision %d is not a JSON object (%d bytes).\n",
			r.Key, r.Revision, len(r.Value)), nil, nil
	}
	if hides || !bytes.Equal(value, r.Value) {
		hidden = findHidden(r.Value, object)
	}
	if metadata := membersOf(object["metadata"]); metadata != nil {
		metadata = maps.Clone(metadata) // other versions share it
		metadata["resourceVersion"] = digits(strconv.FormatInt(r.Revision, 10))
		object["metadata"] = metadata
	}
	if !yamllimit.Indentable(value) {
		text, err = utiljson.Marshal(object) // JSON is valid YAML
		return text, hidden, err
	}
	// sigs.k8s.io/yaml uses the same encoder, but first parses JSON as YAML, which fails on long keys and on
	// some control characters.
	text, err = c.yaml.marshal(object)
	return text, hidden, err
}
