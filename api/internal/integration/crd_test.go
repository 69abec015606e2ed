package integration

import (
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/util/webhook"

	"kuberow/api"
	"kuberow/api/apitest"
	"kuberow/api/crd"
	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
)

const (
	definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
	widgets     = "/apis/example.com/v1/namespaces/default/widgets"
)

// definition has a field that is checked and one with a default; more is added to it.
const definition = `{"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition","metadata":{"name":"widgets.example.com"},
	"spec":{"group":"example.com","scope":"Namespaced","names":{"plural":"widgets","singular":"widget","kind":"Widget","listKind":"WidgetList"},
	"versions":[{"name":"v1","served":true,"storage":true,"subresources":{"status":{}},"additionalPrinterColumns":[{"name":"Color","type":"string","jsonPath":".spec.color"}],
		"schema":{"openAPIV3Schema":{"type":"object","properties":{"spec":{"type":"object","properties":{
			"color":{"type":"string","default":"red","x-kubernetes-validations":[{"rule":"self != 'pink'","message":"not pink"}]},
			"parts":{"type":"array","items":{"type":"string","enum":["lid","handle"]}}}}}}}}]}}`

// accepted is what the controller of names writes.
const accepted = `{"status":{"acceptedNames":{"plural":"widgets","singular":"widget","kind":"Widget","listKind":"WidgetList"},
	"conditions":[{"type":"NamesAccepted","status":"True","lastTransitionTime":"2026-01-01T00:00:00Z","reason":"NoConflicts","message":""}]}}`

type server struct {
	*apitest.Server
	t        *testing.T
	registry *kinds.Registry
}

func startWithCRDs(t *testing.T) server {
	var registry *kinds.Registry
	s := apitest.Start(t, builtin.Resources(), func(c *api.Config) {
		registry = c.Registry
		if err := crd.Follow(t.Context(), crd.Options{
			Store: c.Store, Registry: c.Registry, Logger: slog.New(slog.DiscardHandler),
			Converter: crd.Webhooks(nil, func(r webhook.AuthenticationInfoResolver) webhook.AuthenticationInfoResolver { return r }),
		}); err != nil {
			t.Fatal(err)
		}
	})
	out := server{s, t, registry}
	out.want(201, "POST", "/api/v1/namespaces", `{"metadata":{"name":"default"}}`)
	return out
}

// want sends a request and gives the answer, whose status must be code.
func (s server) want(code int, method, path, body string) string {
	s.t.Helper()
	kind := "application/json"
	switch {
	case method == "PATCH" && strings.HasPrefix(body, "["):
		kind = "application/json-patch+json"
	case method == "PATCH":
		kind = "application/merge-patch+json"
	}
	got, answer := s.Do(method, path, body, "Content-Type", kind)
	if got != code {
		s.t.Fatalf("%s %s is answered %d, want %d: %s", method, path, got, code, answer)
	}
	return answer
}

// define makes the definition and accepts its names.
func (s server) define(text string) {
	s.t.Helper()
	s.want(201, "POST", definitions, text)
	s.want(200, "PATCH", definitions+"/widgets.example.com/status", accepted)
}

// TestServed: from the write on that accepts its names until it is gone, a definition is served, by its schema.
func TestServed(t *testing.T) {
	s := startWithCRDs(t)
	s.want(404, "GET", widgets, "")
	s.want(201, "POST", definitions, definition)
	s.want(404, "GET", widgets, "")
	s.want(200, "PATCH", definitions+"/widgets.example.com/status", accepted)
	made := s.want(201, "POST", widgets, `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"a"},"spec":{"odd":1},"status":{"x":1}}`)
	if !strings.Contains(made, `"spec":{"color":"red"}`) || strings.Contains(made, `"status"`) {
		t.Errorf("the new object has no default, or what the schema does not know: %s", made)
	}
	doc, err := s.registry.Get(schema.GroupResource{Group: "example.com", Resource: "widgets"}).Version("v1").Swagger()
	if text, _ := json.Marshal(doc); err != nil || !strings.Contains(string(text), `"enum":["lid","handle"]`) {
		t.Errorf("what kubectl explains of the schema lacks a rule: %v", err)
	}
	if refused := s.want(422, "PATCH", widgets+"/a", `{"spec":{"color":"pink"}}`); !strings.Contains(refused, "not pink") {
		t.Errorf("the refusal does not say the rule's message: %s", refused)
	}
	s.want(200, "DELETE", definitions+"/widgets.example.com", "")
	s.want(403, "POST", widgets, `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"late"}}`)
	s.want(200, "PATCH", definitions+"/widgets.example.com", `{"metadata":{"finalizers":null}}`)
	s.want(404, "GET", widgets, "")
}

// TestDefaultsOfWhatClientsCannotSet: many operators wait for a status that has observedGeneration -1 until they have seen the object.
// The default is there after a create and an update, which may not write status, and comes back when somebody takes it out.
func TestDefaultsOfWhatClientsCannotSet(t *testing.T) {
	s := startWithCRDs(t)
	s.define(strings.Replace(definition, `"properties":{"spec"`, `"properties":{"status":{"type":"object","default":{"observedGeneration":-1},
		"properties":{"observedGeneration":{"type":"integer"}}},"spec"`, 1))
	seen := func(what, answer string) {
		t.Helper()
		if !strings.Contains(answer, `"status":{"observedGeneration":-1}`) {
			t.Errorf("%s has no default status: %s", what, answer)
		}
	}
	seen("a new object", s.want(201, "POST", widgets, `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"a"},"status":{"observedGeneration":7}}`))
	seen("a read", s.want(200, "GET", widgets+"/a", ""))
	seen("a changed object", s.want(200, "PATCH", widgets+"/a", `{"spec":{"color":"blue"}}`))
	s.want(200, "PATCH", widgets+"/a/status", `{"status":{"observedGeneration":2}}`)
	seen("an emptied status", s.want(200, "PATCH", widgets+"/a/status", `{"status":null}`))
}

// TestAppliedIntegers: what a client applies has the integers that it wrote, also in a field that the scale subresource reads.
func TestAppliedIntegers(t *testing.T) {
	s := startWithCRDs(t)
	s.define(strings.NewReplacer(`"subresources":{`, `"subresources":{"scale":{"specReplicasPath":".spec.replicas","statusReplicasPath":".status.replicas"},`,
		`"color":{`, `"replicas":{"type":"integer"},"bytes":{"type":"integer","format":"int64"},"color":{`).Replace(definition))
	for _, body := range []string{
		`{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"a"},"spec":{"replicas":1,"bytes":9007199254740993}}`,
		"apiVersion: example.com/v1\nkind: Widget\nmetadata: {name: a}\nspec: {replicas: 2, bytes: 9007199254740993}",
	} {
		code, answer := s.Do("PATCH", widgets+"/a?fieldManager=me", body, "Content-Type", "application/apply-patch+yaml")
		if code/100 != 2 || !strings.Contains(answer, `"bytes":9007199254740993,`) {
			t.Errorf("apply is answered %d: %s", code, answer)
		}
	}
}

// TestTextsWithFormats: that a moment is no number is found by the object's validation, and managedFields do not stumble over it before.
func TestTextsWithFormats(t *testing.T) {
	s := startWithCRDs(t)
	s.define(strings.Replace(definition, `"color":{`, `"due":{"type":"string","format":"date-time"},"color":{`, 1))
	code, answer := s.Do("PATCH", widgets+"/a?fieldManager=me", `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"a"},"spec":{"due":7}}`,
		"Content-Type", "application/apply-patch+yaml")
	if code != 422 || !strings.Contains(answer, "spec.due in body must be of type date-time") {
		t.Errorf("apply is answered %d: %s", code, answer)
	}
}

// TestAppliedNulls: a null that may not be is refused in every version, not only in the one that is stored.
func TestAppliedNulls(t *testing.T) {
	s := startWithCRDs(t)
	s.define(strings.Replace(definition, `"versions":[`, `"versions":[{"name":"v0","served":true,"storage":false,"schema":{"openAPIV3Schema":{"type":"object",
		"properties":{"spec":{"type":"object","properties":{"parts":{"type":"array","items":{"type":"string"}}}}}}}},`, 1))
	for _, version := range []string{"v0", "v1"} {
		code, answer := s.Do("PATCH", strings.Replace(widgets, "/v1/", "/"+version+"/", 1)+"/a?fieldManager=me",
			`{"apiVersion":"example.com/`+version+`","kind":"Widget","metadata":{"name":"a"},"spec":{"parts":null}}`, "Content-Type", "application/apply-patch+yaml")
		if code != 422 || !strings.Contains(answer, `spec.parts in body must be of type array: \"null\"`) {
			t.Errorf("%s: apply is answered %d: %s", version, code, answer)
		}
	}
}

// TestOldRows: an object that was written under an older definition is read as the new one has it, and its row stays as it is.
func TestOldRows(t *testing.T) {
	s := startWithCRDs(t)
	s.define(definition)
	s.want(201, "POST", widgets, `{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"old"},"spec":{"color":"blue"}}`)
	s.want(200, "PATCH", definitions+"/widgets.example.com", `[
		{"op":"add","path":"/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/size","value":{"type":"integer","default":3}},
		{"op":"replace","path":"/spec/versions/0/storage","value":false},
		{"op":"add","path":"/spec/versions/-","value":{"name":"v2","served":true,"storage":true,
			"schema":{"openAPIV3Schema":{"type":"object","properties":{"spec":{"type":"object","properties":{"color":{"type":"string"}}}}}}}}]`)
	v2 := strings.Replace(widgets, "/v1/", "/v2/", 1)
	for path, want := range map[string]string{
		widgets + "/old": `"spec":{"color":"blue","size":3}`, widgets: `"spec":{"color":"blue","size":3}`,
		v2 + "/old": `"spec":{"color":"blue"}`, v2: `"spec":{"color":"blue"}`,
	} {
		if got := s.want(200, "GET", path, ""); !strings.Contains(got, want) || !strings.Contains(got, `"apiVersion":"example.com/`+strings.Split(path, "/")[3]) {
			t.Errorf("GET %s: want %s, got %s", path, want, got)
		}
	}
	kv, _, err := s.Store.Get(t.Context(), "/registry/example.com/widgets/default/old", 0)
	if err != nil || !strings.Contains(string(kv.Value), `"apiVersion":"example.com/v1"`) || strings.Contains(string(kv.Value), "size") {
		t.Errorf("the row has changed: %s, %v", kv.Value, err)
	}
	s.want(200, "PATCH", widgets+"/old", `{"spec":{"color":"green"}}`)
	if kv, _, err = s.Store.Get(t.Context(), "/registry/example.com/widgets/default/old", 0); err != nil || !strings.Contains(string(kv.Value), `"apiVersion":"example.com/v2"`) {
		t.Errorf("a write does not bring the row to the version that is stored: %s, %v", kv.Value, err)
	}
}

// TestApplyBesideOlderWrites: fields that were set by way of a version which lacks what the object has got since cannot be compared, as upstream has it,
// until their entry names the newer version. Whether the older version is still served changes nothing.
func TestApplyBesideOlderWrites(t *testing.T) {
	for _, served := range []string{"true", "false"} {
		s := startWithCRDs(t)
		s.define(definition)
		apply := func(version, manager string) (int, string) {
			return s.Do("PATCH", strings.Replace(widgets, "/v1/", "/"+version+"/", 1)+"/a?fieldManager="+manager,
				`{"apiVersion":"example.com/`+version+`","kind":"Widget","metadata":{"name":"a"},"spec":{"color":"blue"}}`, "Content-Type", "application/apply-patch+yaml")
		}
		if code, answer := apply("v1", "old"); code != 201 {
			t.Fatalf("apply is answered %d: %s", code, answer)
		}
		s.want(200, "PATCH", definitions+"/widgets.example.com", `[
			{"op":"replace","path":"/spec/versions/0/storage","value":false}, {"op":"replace","path":"/spec/versions/0/served","value":`+served+`},
			{"op":"add","path":"/spec/versions/-","value":{"name":"v2","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object",
				"properties":{"spec":{"type":"object","properties":{"color":{"type":"string"},"size":{"type":"integer","default":3}}}}}}}}]`)
		v2 := strings.Replace(widgets, "/v1/", "/v2/", 1)
		s.want(200, "PATCH", v2+"/a", `{"metadata":{"annotations":{"stored":"as v2"}}}`)
		if code, answer := apply("v2", "old"); code != 500 || !strings.Contains(answer, ".spec.size: field not declared in schema") {
			t.Errorf("served %s: apply is answered %d: %s", served, code, answer)
		}
		s.want(200, "PATCH", v2+"/a", `[{"op":"replace","path":"/metadata/managedFields/0/apiVersion","value":"example.com/v2"}]`)
		if code, answer := apply("v2", "old"); code != 200 {
			t.Errorf("served %s: apply after its entry was renewed is answered %d: %s", served, code, answer)
		}
	}
}

// TestConversionByWebhook: a list in another version than the stored one costs one call, and what the webhook makes is what clients see.
func TestConversionByWebhook(t *testing.T) {
	calls := 0
	hook := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		calls++
		review := struct {
			APIVersion, Kind string
			Request          struct {
				UID               string
				DesiredAPIVersion string
				Objects           []map[string]any
			} `json:"request"`
		}{}
		if err := json.NewDecoder(req.Body).Decode(&review); err != nil {
			t.Error(err)
		}
		for _, obj := range review.Request.Objects { // v1 has a color, v2 calls it colour
			spec := obj["spec"].(map[string]any)
			from, to := "color", "colour"
			if strings.HasSuffix(review.Request.DesiredAPIVersion, "/v1") {
				from, to = to, from
			}
			obj["apiVersion"], spec[to] = review.Request.DesiredAPIVersion, spec[from]
			delete(spec, from)
			meta := obj["metadata"].(map[string]any)
			if to == "color" {
				delete(meta, "annotations")
				continue
			}
			meta["annotations"] = map[string]string{"had": fmt.Sprint(obj["status"], spec[to])} // as Cluster API keeps what the other version lacks
			obj["status"] = map[string]any{"ready": false}
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"apiVersion": review.APIVersion, "kind": review.Kind, "response": map[string]any{
			"uid": review.Request.UID, "result": map[string]any{"status": "Success"}, "convertedObjects": review.Request.Objects,
		}})
	}))
	defer hook.Close()
	authority := base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: hook.Certificate().Raw}))
	s := startWithCRDs(t)
	s.define(strings.Replace(definition, `"versions":[`, `"conversion":{"strategy":"Webhook","webhook":{"conversionReviewVersions":["v1"],
		"clientConfig":{"url":"`+hook.URL+`","caBundle":"`+authority+`"}}},"versions":[{"name":"v2","served":true,"storage":false,"selectableFields":[{"jsonPath":".spec.colour"}],
		"schema":{"openAPIV3Schema":{"type":"object","properties":{"status":{"type":"object","properties":{"ready":{"type":"boolean"}}},
			"spec":{"type":"object","properties":{"colour":{"type":"string"}}}}}}},`, 1))
	v2 := strings.Replace(widgets, "/v1/", "/v2/", 1)
	for i := range 5 {
		s.want(201, "POST", widgets, fmt.Sprintf(`{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"w%d"},"spec":{"color":"blue"}}`, i))
	}
	calls = 0
	if got := s.want(200, "GET", v2, ""); strings.Count(got, `"spec":{"colour":"blue"}`) != 5 || calls != 1 {
		t.Errorf("a list of 5 objects took %d calls: %s", calls, got)
	}
	s.want(201, "POST", v2, `{"apiVersion":"example.com/v2","kind":"Widget","metadata":{"name":"new"},"spec":{"colour":"green"}}`)
	if got := s.want(200, "GET", widgets+"/new", ""); !strings.Contains(got, `"spec":{"color":"green"}`) {
		t.Errorf("what was made in version 2 is in version 1 %s", got)
	}
	if got := s.want(200, "GET", v2+"?fieldSelector=spec.colour%3Dgreen", ""); strings.Count(got, `"spec":`) != 1 || !strings.Contains(got, `"name":"new"`) {
		t.Errorf("selected by a field that only version 2 has: %s", got)
	}
	got := s.want(200, "PATCH", v2+"/new?fieldManager=second", `{"spec":{"colour":"red"}}`)
	if !strings.Contains(got, `"manager":"second"`) || strings.Contains(got, `"f:had"`) {
		t.Errorf("who changed the colour changed what the webhook added, too: %s", got)
	}
	version := regexp.MustCompile(`"resourceVersion":"\d+"`).FindString(got)
	got = s.want(200, "PUT", v2+"/new?fieldManager=third", `{"apiVersion":"example.com/v2","kind":"Widget","metadata":{"name":"new",`+version+`},"spec":{"colour":"grey"}}`)
	if !strings.Contains(got, `"manager":"third"`) || strings.Contains(got, `"f:had"`) {
		t.Errorf("who replaced it wrote what the webhook added, too: %s", got)
	}
	hook.Close()
	if got := s.want(500, "GET", v2+"/new", ""); !strings.Contains(got, "conversion webhook for example.com/v1, Kind=Widget failed") {
		t.Errorf("without the webhook: %s", got)
	}
	s.want(200, "GET", widgets+"/new", "")
}
