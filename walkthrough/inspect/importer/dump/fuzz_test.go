package dump

import (
	"bytes"
	"encoding/json"
	"io"
	"slices"
	"testing"
	"testing/iotest"

	"kuberow/walkthrough/inspect/importer/internal/seeds"
)

const samplePod = `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"a","ownerReferences":[{"uid":"1"}]}}`

func checkJSON(t *testing.T, o Object) {
	if o.JSON != nil && !json.Valid(o.JSON) {
		t.Errorf("visited invalid JSON: %q", o.JSON)
	}
}

// FuzzRead checks that only valid JSON is passed on, and that the size of reads makes no difference.
func FuzzRead(f *testing.F) {
	seeds.Add(f,
		`{"apiVersion":"v1","items":[`+samplePod+`,{"metadata":{"name":"b"}}],"kind":"PodList"}`+"\n["+samplePod+"]",
		"apiVersion: v1\nitems:\n- metadata: {name: a}\n  x: |\n    - y\n- &a {b: ***HIDDEN***}\nkind: PodList\n"+
			"action: a\napiVersion: a.io/v1\nitems:\n- milk\nkind: ShoppingList\nmetadata:\n  name: b\n",
		"Warning: old\n---\n- "+samplePod+"\n==== START logs for container c of pod d/a ====\nx\n"+
			"==== END logs for container c of pod d/a ====\n--- "+samplePod+"\n$ ",
	)
	f.Fuzz(func(t *testing.T, text []byte) {
		read := func(in io.Reader) (objects []string) {
			visit := func(o Object) error {
				checkJSON(t, o)
				objects = append(objects, o.Kind+string(o.JSON))
				return nil
			}
			_ = Read("in", in, Options{Visit: visit, Skip: func(error) {}, EndList: func(List) {}})
			return objects
		}
		whole := read(bytes.NewReader(text))
		if bytewise := read(iotest.OneByteReader(bytes.NewReader(text))); !slices.Equal(whole, bytewise) {
			t.Errorf("got %q, but %q when read byte by byte", whole, bytewise)
		}
	})
}

// FuzzReadPage checks that a damaged response is never taken for a complete list.
func FuzzReadPage(f *testing.F) {
	seeds.Add(f, `{"kind":"PodList","metadata":{"resourceVersion":"5","continue":"x"},"items":[`+samplePod+`,{}]}`)
	f.Fuzz(func(t *testing.T, text []byte) {
		_, err := ReadPage(bytes.NewReader(text), func(o Object) error {
			checkJSON(t, o)
			return nil
		})
		if invalid := json.NewDecoder(bytes.NewReader(text)).Decode(new(json.RawMessage)); err == nil && invalid != nil {
			t.Errorf("accepted a page with the error %v", invalid)
		}
	})
}
