package recording

import (
	"encoding/base64"
	"strings"
	"testing"
)

func TestPrivateKeyInAConfigMapIsMaskedAndCompared(t *testing.T) {
	const start = "-----BEGIN EC PRIVATE KEY-----\nQuinceQuinceQuinceQuince\n"
	const key = start + "-----END EC PRIVATE KEY-----\n"
	encoded := base64.StdEncoding.EncodeToString([]byte("key: " + key))
	script := func(text string) string {
		return `PUT configmaps/c > {data: {a: "` + strings.ReplaceAll(text, "\n", `\n`) + `"}}`
	}
	for text, part := range map[string]string{key: "Quince", start: "Quince", encoded: encoded[48:64]} {
		f := merged(t, newFile, script(text))
		if strings.Contains(f.String(), part) {
			t.Errorf("got\n%s", f)
		}
		other := strings.Replace(text, part, strings.ToUpper(part), 1)
		if len(f.Compare(session(t, script(text)))) > 0 || len(f.Compare(session(t, script(other)))) == 0 {
			t.Errorf("only %q must pass", text)
		}
	}
}
