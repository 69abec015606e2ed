package ripple

import (
	"encoding/base64"
	"regexp"
	"strings"
	"testing"
)

func TestCompareShortensCiphertext(t *testing.T) {
	const prefix = "k8s:enc:aescbc:v1:key1:"
	row := func(data string) []byte {
		return []byte(`{"kind":"Secret","apiVersion":"v1","metadata":{"name":"a"},"data":"` + prefix + data + `"}`)
	}
	first := strings.Repeat("a:\xff", 300)
	second := strings.Repeat("b:\xff", 300)
	encode := func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }
	short := regexp.MustCompile(`^` + prefix + `\([0-9a-f]{6}\)$`)
	for form, fields := range map[string][]Field{
		"kuberow's":  Compare(row(encode(first)), row(encode(second))),
		"mixed":      Compare(row(encode(first)), []byte(prefix+second)),
		"upstream's": Compare([]byte(prefix+first), []byte(prefix+second)),
	} {
		if len(fields) != 1 || !short.MatchString(fields[0].Was) || !short.MatchString(fields[0].Now) {
			t.Errorf("%s form: got %+v", form, fields)
		}
	}
	if got := Compare(row("(hidden)#1"), row("(hidden)#2")); len(got) != 1 || got[0].Now != prefix+"(hidden)#2" {
		t.Errorf("redacted values: got %+v", got)
	}
}

func TestEncryptionRemovesNoField(t *testing.T) {
	const head = `{"kind":"Secret","apiVersion":"v1","type":"Opaque","metadata":{"name":"a"`
	plain := head + `,"annotations":{"a":"b"}},"data":{"password":"YQ=="},"immutable":true}`
	row := head + `},"keys":1,"data":"k8s:enc:aescbc:v1:key1:YQ=="}`
	const upstream = "k8s:enc:aescbc:v1:key1:\xff"
	for _, c := range []struct{ was, now, want string }{
		{plain, row, "data encrypted (not compared)"},
		{plain, upstream, "data encrypted (not compared)"},
		{row, plain, "data decrypted (not compared)"},
		{upstream, plain, "data decrypted (not compared)"},
		{plain, strings.Replace(row, `"keys":1`, `"keys":2`, 1), "data encrypted (not compared), keys 1 → 2"},
	} {
		if got := gistOf(Compare([]byte(c.was), []byte(c.now))).long(5); got != c.want {
			t.Errorf("from %q to %q: got %q, want %q", c.was, c.now, got, c.want)
		}
	}
}
