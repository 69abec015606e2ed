package redact_test

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"
	"testing"

	"kuberow/walkthrough/inspect/redact"
)

const (
	plain     = "hunter2"
	encoded   = "aHVudGVyMg=="
	secret    = `{"kind":"Secret","data":{"password":"` + encoded + `"}}`
	secretKey = "/registry/secrets/default/db"
	otherKey  = "/registry/example.com/bundles/default/b"
)

func annotated(name, value string) string {
	return `{"metadata":{"annotations":{"` + name + `":` + strconv.Quote(value) + `}}}`
}

func TestSecretValuesAreHidden(t *testing.T) {
	for name, c := range map[string]struct{ key, value string }{
		"data":         {secretKey, secret},
		"no kind":      {secretKey, `{"stringData":{"a":"hunter2"},"other":["hunter2"]}`},
		"not JSON":     {secretKey, plain},
		"JSON string":  {secretKey, `"hunter2"`},
		"last applied": {secretKey, annotated("kubectl.kubernetes.io/last-applied-configuration", secret)},
		"earlier copy": {secretKey, annotated("example.com/original", secret)},
		"annotation":   {secretKey, `{"metadata":{"annotations":{"a":"is hunter2"}},"data":{"a":"` + encoded + `"}}`},
		"other prefix": {"/other/secrets/default/db", secret},
		"protobuf":     {"/other/secrets/default/db", "k8s\x00\n\x0c\n\x02v1\x12\x06Secret\x12hunter2"},
		"embedded":     {otherKey, `{"spec":{"manifests":[` + secret + `]}}`},
		"in a string":  {otherKey, annotated("applied", `{"spec":`+secret+`}`)},
		"list":         {otherKey, `{"kind":"SecretList","items":[{"data":{"a":"` + encoded + `"}}]}`},
	} {
		value := []byte(c.value)
		for _, got := range [][]byte{redact.Value(c.key, value), redact.Hashed(c.key, value, []byte("salt"))} {
			if len(got) == 0 || bytes.Contains(got, []byte(plain)) || bytes.Contains(got, []byte(encoded)) {
				t.Errorf("%s: got %q", name, got)
			}
		}
	}
}

func TestOtherValuesAreUnchanged(t *testing.T) {
	for _, value := range []string{"", "a Secret", `{"z":1.0, "involvedObject":{"kind":"Secret","name":"db"}}`} {
		if got := redact.Value(otherKey, []byte(value)); string(got) != value {
			t.Errorf("%q became %q", value, got)
		}
	}
}

func TestHashedSecretStaysValid(t *testing.T) {
	value := `{"kind":"Secret","metadata":{"annotations":{"team":"db"}},"data":{"a":"eA==","b":"eA==","c":"eQ=="}}`
	hashed := redact.Hashed(secretKey, []byte(value), []byte("salt"))
	var got struct {
		Metadata struct{ Annotations map[string]string }
		Data     map[string][]byte
	}
	if err := json.Unmarshal(hashed, &got); err != nil {
		t.Fatal(err)
	}
	a := string(got.Data["a"])
	b := string(got.Data["b"])
	c := string(got.Data["c"])
	if len(a) != 64 || a != b || a == c || got.Metadata.Annotations["team"] != "db" ||
		!strings.HasPrefix(string(hashed), `{"kind":"Secret",`) {
		t.Errorf("got %s", hashed)
	}
}

func TestCommand(t *testing.T) {
	for line, want := range map[string]string{
		"kubectl create secret generic":    "kubectl create secret generic",
		"k create --from-literal=a=b c":    "k create --from-literal (hidden)",
		`k patch secret s -p '{"data":1}'`: "k patch secret s -p (hidden)",
		"k apply --prune --token-file f":   "k apply --prune --token-file f",
	} {
		if got := redact.Command(line); got != want {
			t.Errorf("Command(%q) = %q, want %q", line, got, want)
		}
	}
}

// Anyone with the key, such as a lesson's, could decrypt the ciphertext.
func TestEncryptedSecretKeepsOnlyItsPrefix(t *testing.T) {
	got := redact.Value(secretKey, []byte(`{"kind":"Secret","apiVersion":"v1","keys":2,"data":"k8s:enc:aescbc:v1:key1:AAAA"}`))
	want := `{"kind":"Secret","apiVersion":"v1","data":"k8s:enc:aescbc:v1:key1:(hidden)","keys":2}`
	if string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
