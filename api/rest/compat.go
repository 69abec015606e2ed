package rest

import (
	"net/http"
	"slices"
	"strings"
	"unicode"

	utilnet "k8s.io/apimachinery/pkg/util/net"
)

// Warn adds a Warning header, once per text.
//
// Deprecated: Use kinds.Context.Warn, or AddWarning of k8s.io/apiserver/pkg/warning.
func Warn(w http.ResponseWriter, text string) {
	text = strings.Map(func(c rune) rune {
		switch {
		case c == '\n' || c == '\r':
			return ' '
		case unicode.IsControl(c):
			return -1
		}
		return c
	}, text)
	value, err := utilnet.NewWarningHeader(299, "", text)
	if err == nil && !slices.Contains(w.Header().Values("Warning"), value) {
		w.Header().Add("Warning", value)
	}
}
