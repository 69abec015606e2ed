package sqltoken_test

import (
	"strings"
	"testing"

	"kuberow/internal/base/sqltoken"
)

func TestCode(t *testing.T) {
	for sql, want := range map[string]string{
		"\ufeffSELECT\tä.b$1,-2\r\n":       "SELECT|ä|.|b$1|,|-|2",
		"a -- 'b\n/* c; */ '--' /*/ d":     "a|'--'",
		"[a b]\"c ' d\"`e`'it''s' 'no end": "[a b]|\"c ' d\"|`e`|'it'|'s'|'no end",
		" -- only a comment":               "",
	} {
		if got := strings.Join(sqltoken.List(sql), "|"); got != want {
			t.Errorf("%q: got %q, want %q", sql, got, want)
		}
		for at, token := range sqltoken.Code(sql) {
			if !strings.HasPrefix(sql[at:], token) {
				t.Errorf("%q: %q is not at offset %d", sql, token, at)
			}
		}
	}
}
