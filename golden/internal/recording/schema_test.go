package recording

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
)

const crdPath = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/sites.a.test"

func crd(fields object) any {
	spec := object{"type": "object", "properties": fields}
	root := object{"type": "object", "properties": object{"spec": spec}}
	return object{"spec": object{"versions": []any{object{"name": "v1", "schema": object{"openAPIV3Schema": root}}}}}
}

func generateSchema(r *rand.Rand, depth int) object {
	schema := object{"type": "object", "description": generateText(r), "default": generateBody(r, 1)}
	if depth > 0 {
		fields := object{}
		for i := range 1 + r.IntN(8) {
			fields[fmt.Sprint("field", i)] = generateSchema(r, r.IntN(depth))
		}
		schema["properties"] = fields
	}
	return schema
}

// The reference is reflect.DeepEqual. The second body is also written as a difference.
func TestPlantedChangeInAFoldedSchemaIsNamed(t *testing.T) {
	for seed := range uint64(10) {
		r := rand.New(rand.NewPCG(seed, 2))
		other := generateSchema(r, 5)
		target := generateSchema(r, 5)
		body := crd(object{"other": other, "target": target})
		f := merge(t, "$ install\n$ upgrade", sendEach(crdPath, body, body))
		wantPart(t, f.String(), "<hash ")
		wantPart(t, f.String(), likeKey)
		for trial := range 8 {
			var now any = target
			if trial > 0 {
				now = mutated(r, target)
			}
			bodies := []any{body, body}
			bodies[trial%2] = crd(object{"other": other, "target": now})
			report := f.Compare(sendEach(crdPath, bodies...)).Text("f", false)
			isNamed := strings.Contains(report, "properties.target") && !strings.Contains(report, "properties.other")
			if isSame := reflect.DeepEqual(now, any(target)); isSame && report != "" || !isSame && !isNamed {
				t.Fatalf("seed %d: wrong report on %#v:\n%s\n%s", seed, now, report, f)
			}
		}
	}
}

func TestFoldingHidesNoMaskOrEdit(t *testing.T) {
	send := func(home, description string, maximum int) *Run {
		run := sendEach(crdPath, crd(object{
			"note": object{"type": "string", "description": description},
			"size": object{"type": "integer", "maximum": maximum, "description": "Kept in /root."},
		}))
		run.Surround("home", home)
		return run
	}
	f := merge(t, "$ client", send("/home/a", "build 1", 5), send("/home/a", "build 2", 5))
	wantPart(t, f.String(), "description: build <varies>")
	wantPart(t, f.String(), "size: <hash ")
	if report := f.Compare(send("/root", "build 3", 5)); len(report) > 0 {
		t.Errorf("another home directory or build fails:\n%s", report.Text("f", false))
	}
	wantPart(t, f.Compare(send("/home/a", "build 3", 6)).Text("f", false), "...maximum: 6")

	unfolded := merge(t, "$ client", send("/root", "a", 5)).String()
	if report := parse(t, unfolded).Compare(send("/home/a", "a", 5)); len(report) > 0 {
		t.Errorf("a schema that is not folded fails:\n%s", report.Text("f", false))
	}
	typed := strings.Replace(unfolded, "maximum: 5", "maximum: <number>", 1)
	wantPart(t, merge(t, typed, send("/home/a", "b", 5)).String(), "maximum: <number>")
}
