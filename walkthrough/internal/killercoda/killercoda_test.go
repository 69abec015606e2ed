package killercoda

import "testing"

func TestOnlyOtherJSONIsNoScenario(t *testing.T) {
	for text, isScenario := range map[string]bool{
		`{"details": {}}`: true, `{"backend": 1}`: true, "\ufeff{\"backend\": {}}": true, `{"details": {},}`: true,
		`{"schemaVersion": 2}`: false, `[1]`: false,
	} {
		for name, isIndex := range map[string]bool{"index.json": true, "a/b/Index.JSON": true, "my-index.json": false} {
			if got := HasScenario(map[string][]byte{name: []byte(text)}); got != (isScenario && isIndex) {
				t.Errorf("%s with %s: got %t", name, text, got)
			}
		}
	}
}
