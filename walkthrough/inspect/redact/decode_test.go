package redact

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
)

func randomJSON(r *rand.Rand, depth int) string {
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	if depth == 0 || r.IntN(4) == 0 {
		return pick(`null`, `true`, `false`, `-0`, `1e999`, `12345678901234567890`, `""`, `"\u0041\ud800<"`, "\"\xff\"")
	}
	isObject := r.IntN(3) > 0
	var members []string
	for range r.IntN(4) {
		name := ""
		if isObject {
			name = pick(`"b"`, `"a"`, `"labels"`, `"managedFields"`, `"\u0061"`) + pick(":", " : ")
		}
		members = append(members, name+randomJSON(r, depth-1))
	}
	if isObject {
		return "{" + strings.Join(members, ",") + "}"
	}
	return "[" + strings.Join(members, ", ") + "]"
}

func TestDecodeForSearchAgreesWithPackageJSON(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for i := range 5000 {
		text := randomJSON(r, 4)
		if i%2 == 0 {
			at := r.IntN(len(text) + 1)
			text = text[:at] + []string{"", "}", "]", ",", " 1", `"`}[r.IntN(6)] + text[min(len(text), at+r.IntN(3)):]
		}
		got, isJSON := decodeForSearch(text)
		if isJSON != json.Valid([]byte(text)) {
			t.Fatalf("%q: valid is %t", text, isJSON)
		}
		var want any
		decoder := json.NewDecoder(strings.NewReader(text))
		decoder.UseNumber()
		if isJSON && (decoder.Decode(&want) != nil || string(encode(got)) != string(encode(want))) {
			t.Fatalf("%q: got %s, want %s", text, encode(got), encode(want))
		}
	}
}
