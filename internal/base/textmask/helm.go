package textmask

import (
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"io"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

const maxReleaseBytes = 64 << 20

var secretKind = lazyregexp.New(`(?m)^kind: *["']?Secret\b`)

// ReleaseValues returns the user's values in the Secret of a Helm release, each with its name. A value that the chart
// copies to anything but a Secret is left out, because the cluster shows it. For any other Secret, the result is empty.
func ReleaseValues(value string) map[string]string {
	unpacked, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(value)))
	if err != nil {
		return nil
	}
	var release struct {
		Config   any
		Manifest string
	}
	if json.NewDecoder(io.LimitReader(unpacked, maxReleaseBytes)).Decode(&release) != nil {
		return nil
	}
	var shown strings.Builder
	for document := range strings.SplitSeq(release.Manifest, "\n---") {
		if !secretKind().MatchString(document) {
			shown.WriteString(document)
		}
	}
	values := map[string]string{}
	eachString("", release.Config, func(name, text string) {
		if len(text) >= ShortestSecret && !IsOrdinary(name, text) && !strings.Contains(shown.String(), text) {
			values[text] = max(values[text], name)
		}
	})
	return values
}

func eachString(name string, v any, visit func(name, text string)) {
	switch v := v.(type) {
	case string:
		visit(name, v)
	case []any:
		for _, item := range v {
			eachString(name, item, visit)
		}
	case map[string]any:
		for name, field := range v {
			eachString(name, field, visit)
		}
	}
}
