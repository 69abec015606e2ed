//go:build !race && unix

// Under the race detector, which makes all of it ten times dearer, it would take minutes and tell nothing new.

package api_test

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"kuberow/api/apitest"
)

// A client may send as much as fits into a request. So what a request costs must grow as its
// length does: a list that is compared pair by pair makes half a megabyte cost half a minute. Four times the input may
// take ten times as long; what takes no time at all is not looked at.

const (
	longInput  = 1200                  // items
	noTime     = 80 * time.Millisecond // of CPU, for the long input
	mostGrowth = 10                    // for an input that is four times as long
)

// spent is the CPU time of this process so far: other load on the machine does not count.
func spent() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		panic(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// growsWith fails the test when a request's cost grows with the square of n.
func growsWith(t *testing.T, s *apitest.Server, name string, request func(n int) *http.Request) {
	t.Helper()
	growsTo(t, s, name, longInput, request)
}

// growsTo is growsWith for another length than longInput.
func growsTo(t *testing.T, s *apitest.Server, name string, length int, request func(n int) *http.Request) {
	t.Helper()
	cost := func(n int) time.Duration {
		req, w := request(n).WithContext(t.Context()), httptest.NewRecorder()
		start := spent()
		s.ServeHTTP(w, req)
		return spent() - start
	}
	var short, long time.Duration
	for try := range 3 { // a garbage collection may fall into one of them
		if long = cost(length); long < noTime {
			return
		}
		short = max(short, cost(length/4))
		t.Logf("%s: %d items take %v, %d take %v", name, length/4, short, length, long)
		if long < mostGrowth*short {
			return
		}
		if try == 2 {
			t.Errorf("%s costs the square of its length", name)
		}
	}
}

// TestTimeGrowsWithTheFields: what moves memory and not much else shows its square only where a request is nearly as long as it may be.
func TestTimeGrowsWithTheFields(t *testing.T) {
	s := fuzzServer(t)
	configMap := func(n int) string {
		return `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a"},"data":{` + strings.Join(times(n, func(i int) string { return fmt.Sprintf(`"k%x":""`, i) }), ",") + "}}"
	}
	growsTo(t, s, "create of many keys", 120_000, func(n int) *http.Request {
		return httptest.NewRequest("POST", configmaps+"?dryRun=All", strings.NewReader(configMap(n)))
	})
	growsTo(t, s, "apply of many keys", 120_000, func(n int) *http.Request {
		req := httptest.NewRequest("PATCH", configmaps+"/a?dryRun=All&fieldManager=a", strings.NewReader(configMap(n)))
		req.Header.Set("Content-Type", "application/apply-patch+yaml")
		return req
	})
	growsTo(t, s, "create of many elements with keys, in no order", 60_000, func(n int) *http.Request {
		env := times(n, func(i int) string { return fmt.Sprintf(`{"name":"k%x"}`, uint16(i*31337)) })
		return httptest.NewRequest("POST", "/api/v1/namespaces/default/pods?dryRun=All", strings.NewReader(
			`{"metadata":{"name":"a"},"spec":{"containers":[{"name":"a","image":"a","env":[`+strings.Join(env, ",")+"]}]}}"))
	})
}

// TestTimeGrowsWithTheObject makes each list and map of a valid object of each kind long: of equal items, and of
// items with names of their own.
func TestTimeGrowsWithTheObject(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	s := fuzzServer(t)
	files, err := filepath.Glob("../test/reference/objects/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatal("no objects: ", err)
	}
	seen := map[string]bool{}
	for _, f := range files {
		text, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		for _, doc := range bytes.Split(text, []byte("\n---\n")) {
			var obj map[string]any
			if err := yaml.Unmarshal(doc, &obj); err != nil {
				t.Fatalf("%s: %v", f, err)
			}
			collection := collectionOf(s, obj)
			if collection == "" {
				continue
			}
			if m, ok := obj["metadata"].(map[string]any); ok {
				delete(m, "namespace")
				maps.Copy(m, commonMeta())
			}
			eachList(fmt.Sprint(obj["kind"]), obj, func(where string, lengthen func(n int, named bool)) {
				if i := strings.LastIndex(where, ".template."); i >= 0 {
					where = "Pod" + where[i+len(".template"):]
				}
				if _, meta, ok := strings.Cut(where, ".metadata."); ok {
					where = meta
				}
				if seen[where] {
					return
				}
				seen[where] = true
				for _, named := range []bool{false, true} {
					growsWith(t, s, where, func(n int) *http.Request {
						lengthen(n, named)
						body, err := json.Marshal(obj)
						if err != nil {
							t.Fatal(err)
						}
						return httptest.NewRequest("POST", collection+"?dryRun=All", bytes.NewReader(body))
					})
				}
			})
		}
	}
	if len(seen) < 300 {
		t.Errorf("only %d lists were tried", len(seen))
	}
}

func commonMeta() map[string]any {
	return map[string]any{
		"labels": map[string]any{"a": "b"}, "annotations": map[string]any{"a": "b"}, "finalizers": []any{"a.b/c"},
		"ownerReferences": []any{map[string]any{"apiVersion": "v1", "kind": "Pod", "name": "p", "uid": "u"}},
		"managedFields": []any{map[string]any{"apiVersion": "v1", "manager": "m", "operation": "Update",
			"fieldsType": "FieldsV1", "fieldsV1": map[string]any{"f:a": map[string]any{}}}},
	}
}

// collectionOf is where an object is created; "" when its kind is not stored.
func collectionOf(s *apitest.Server, obj map[string]any) string {
	gv, _ := schema.ParseGroupVersion(fmt.Sprint(obj["apiVersion"]))
	for _, r := range s.Registry.All() {
		if r.Group != gv.Group || r.Kind != obj["kind"] || r.Version(gv.Version) == nil || r.Prefix == "" {
			continue
		}
		path := "/apis/" + gv.String()
		if gv.Group == "" {
			path = "/api/v1"
		}
		if r.Namespaced {
			path += "/namespaces/default"
		}
		return path + "/" + r.Name
	}
	return ""
}

// TestNoNumberTakesForEver: a quantity of thirteen bytes can mean two billion digits.
func TestNoNumberTakesForEver(t *testing.T) {
	s := fuzzServer(t)
	const pods = "/api/v1/namespaces/default/pods"
	limits := func(name, amount string) string {
		return `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i","resources":{"limits":{"` + name + `":"` + amount + `"}}}]}}`
	}
	const scaler = "/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers"
	if code, answer := s.Do("POST", scaler, `{"metadata":{"name":"a"},"spec":{"maxReplicas":3,"scaleTargetRef":{"apiVersion":"apps/v1","kind":"Deployment","name":"web"}}}`,
		"Content-Type", "application/json"); code != 201 {
		t.Fatalf("prepare: %d %s", code, answer)
	}
	patch := strings.Replace(web, `"ports":`, `"resources":{"limits":{"cpu":"1e-2000000000"}},"ports":`, 1)
	for name, c := range map[string]struct {
		method, path, contentType, body string
		code                            int
	}{
		"tiny":            {"POST", pods, "application/json", limits("cpu", "1e-2000000000"), 400},
		"huge":            {"POST", pods, "application/json", limits("cpu", "11111111111111111111e2000000000"), 400},
		"digits":          {"POST", pods, "application/json", limits("cpu", strings.Repeat("9", 1<<20)), 400},
		"merge patch":     {"PATCH", deployments + "/web", "application/merge-patch+json", patch, 422},
		"strategic patch": {"PATCH", deployments + "/web", strategic, patch, 400},
		"apply":           {"PATCH", deployments + "/web", "application/apply-patch+yaml", patch, 400},
		"JSON patch": {"PATCH", deployments + "/web", "application/json-patch+json",
			`[{"op":"add","path":"/spec/template/spec/overhead","value":{"cpu":"1e-2000000000"}}]`, 422},
		"moved there": {"PATCH", deployments + "/web", "application/json-patch+json",
			`[{"op":"add","path":"/metadata/labels/cpu","value":"1e-2000000000"},{"op":"move","from":"/metadata/labels","path":"/spec/template/spec/overhead"}]`, 422},
		"in another version": {"PATCH", scaler + "/a", "application/merge-patch+json",
			`{"apiVersion":"autoscaling/v2","spec":{"metrics":[{"type":"Resource","resource":{"name":"cpu","target":{"type":"AverageValue","averageValue":"1e-2000000000"}}}]}}`, 422},
		"in an annotation": {"PATCH", scaler + "/a", strategic,
			`{"metadata":{"annotations":{"autoscaling.alpha.kubernetes.io/metrics":"[{\"type\":\"Resource\",\"resource\":{\"name\":\"cpu\",\"targetAverageValue\":\"1e-2000000000\"}}]"}}}`, 200},
		"a commit":       {"PATCH", deployments + "/web", strategic, `{"metadata":{"labels":{"commit":"7e12345"}}}`, 200},
		"name of a page": {"POST", pods, "application/json", limits("hugepages-1e-2000000000", "1"), 422},
		"a real one":     {"POST", pods, "application/json", limits("cpu", "1e-3"), 201},
	} {
		req := httptest.NewRequest(c.method, c.path+"?dryRun=All&fieldManager=m", strings.NewReader(c.body))
		req.Header.Set("Content-Type", c.contentType)
		w := httptest.NewRecorder()
		s.ServeHTTP(w, req.WithContext(t.Context()))
		if w.Code != c.code {
			t.Errorf("%s: %d %.300s", name, w.Code, w.Body)
		}
	}
}

// TestNoMessageIsTooDeep: the schema of a definition may hold a schema, and a stack that is full ends the process.
func TestNoMessageIsTooDeep(t *testing.T) {
	const not = 28 // the field of a schema
	field := func(number uint64, value []byte) []byte {
		return append(binary.AppendUvarint(binary.AppendUvarint(nil, number<<3|2), uint64(len(value))), value...)
	}
	var schema []byte // written from its end, as each length comes before what it counts
	for range 300_000 {
		head := append(binary.AppendUvarint(nil, not<<3|2), binary.AppendUvarint(nil, uint64(len(schema)))...)
		slices.Reverse(head)
		schema = append(schema, head...)
	}
	slices.Reverse(schema)
	kind := append(field(1, []byte("apiextensions.k8s.io/v1")), field(2, []byte("CustomResourceDefinition"))...)
	version := append(field(1, []byte("v1")), field(4, field(1, schema))...)
	body := "k8s\x00" + string(append(field(1, kind), field(2, field(2, field(7, version)))...))
	code, answer := fuzzServer(t).Do("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", body, "Content-Type", "application/vnd.kubernetes.protobuf")
	if code != 400 || !strings.Contains(answer, "max depth") {
		t.Errorf("%d %.300s", code, answer)
	}
}

// TestTimeGrowsWithTheRequest: what else of a request can be long.
func TestTimeGrowsWithTheRequest(t *testing.T) {
	s := fuzzServer(t)
	env := func(n int, item string) string {
		return strings.Join(times(n, func(i int) string { return fmt.Sprintf(item, i) }), ",")
	}
	long := strings.Replace(web, `"env":[`, `"env":[`+env(longInput, `{"name":"E%d","value":"x"}`)+`,`, 1)
	if code, answer := s.Do("PUT", deployments+"/web", long, "Content-Type", "application/json"); code != 200 {
		t.Fatalf("prepare: %d %s", code, answer)
	}
	patch := func(contentType string, body func(n int) string) func(int) *http.Request {
		return func(n int) *http.Request {
			req := httptest.NewRequest("PATCH", deployments+"/web?dryRun=All&fieldManager=m&force=true", strings.NewReader(body(n)))
			req.Header.Set("Content-Type", contentType)
			return req
		}
	}
	get := func(name string, value func(n int) string) func(int) *http.Request {
		return func(n int) *http.Request {
			return httptest.NewRequest("GET", configmaps+"?"+url.Values{name: {value(n)}}.Encode(), nil)
		}
	}
	const list = "/spec/template/spec/containers/0/env"
	apply := `{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},"spec":{"selector":{"matchLabels":{"app":"web"}},"template":{"metadata":{"labels":{"app":"web"}},"spec":{"containers":[{"name":"c","image":"i","env":[%s]}]}}}}`
	for name, request := range map[string]func(n int) *http.Request{
		"JSON patch that inserts": patch("application/json-patch+json", func(n int) string {
			return "[" + env(n, `{"op":"add","path":"`+list+`/0","value":{"name":"A%d"}}`) + "]"
		}),
		"JSON patch that copies": patch("application/json-patch+json", func(n int) string {
			return "[" + env(n, `{"op":"copy","from":"/metadata/labels/a","path":"/metadata/labels/a%d"}`) + "]"
		}),
		"JSON patch that tests": patch("application/json-patch+json", func(n int) string {
			return "[" + strings.Join(times(n, func(int) string { return `{"op":"test","path":"/spec/replicas","value":2}` }), ",") + "]"
		}),
		"strategic patch": patch(strategic, func(n int) string {
			return `{"spec":{"template":{"spec":{"containers":[{"name":"c","env":[` + env(n, `{"name":"S%d","value":"x"}`) + `]}]}}}}`
		}),
		"strategic patch that orders": patch(strategic, func(n int) string {
			return `{"spec":{"template":{"spec":{"containers":[{"name":"c","$setElementOrder/env":[` + env(n, `{"name":"E%d"}`) + `]}]}}}}`
		}),
		"strategic patch that deletes": patch(strategic, func(n int) string {
			return `{"spec":{"template":{"spec":{"containers":[{"name":"c","env":[` + env(n, `{"name":"E%d","$patch":"delete"}`) + `]}]}}}}`
		}),
		"merge patch": patch("application/merge-patch+json", func(n int) string {
			return `{"metadata":{"labels":{` + env(n, `"l%d":"x"`) + `}}}`
		}),
		"apply":               patch("application/apply-patch+yaml", func(n int) string { return fmt.Sprintf(apply, env(n, `{"name":"E%d","value":"y"}`)) }),
		"apply of equal keys": patch("application/apply-patch+yaml", func(n int) string { return fmt.Sprintf(apply, env(n, `{"name":"E","value":"%d"}`)) }),
		"deep JSON":           patch("application/merge-patch+json", func(n int) string { return strings.Repeat(`{"a":`, n) + "1" + strings.Repeat("}", n) }),
		"deep YAML":           patch("application/apply-patch+yaml", func(n int) string { return strings.Repeat("[", n) + strings.Repeat("]", n) }),
		"YAML of many lines":  patch("application/apply-patch+yaml", func(n int) string { return strings.ReplaceAll(env(n, "k%d: 1"), ",", "\n") }),
		"YAML that repeats": patch("application/apply-patch+yaml", func(n int) string {
			return "a: &a [" + env(n/10, "x%d") + "]\nb: [" + strings.Join(times(n/10, func(int) string { return "*a" }), ",") + "]\n"
		}),
		"label selector of many values": get("labelSelector", func(n int) string { return "a in (" + env(20*n, "v%d") + ")" }),
		"label selector of many terms":  get("labelSelector", func(n int) string { return env(10*n, "a%d!=b") }),
		"field selector of many terms":  get("fieldSelector", func(n int) string { return env(10*n, "metadata.name!=b%d") }),
		"unknown fields": func(n int) *http.Request {
			return httptest.NewRequest("POST", configmaps+"?dryRun=All", strings.NewReader(`{"metadata":{"name":"u"},`+env(10*n, `"u%d":1`)+`}`))
		},
		"parameters": func(n int) *http.Request {
			return httptest.NewRequest("GET", configmaps+"?"+strings.ReplaceAll(env(10*n, "p%d=1"), ",", "&"), nil)
		},
		"media types": func(n int) *http.Request {
			req := httptest.NewRequest("GET", configmaps, nil)
			req.Header.Set("Accept", env(10*n, "application/x%d;q=0.1"))
			return req
		},
		"impersonated groups": func(n int) *http.Request {
			req := httptest.NewRequest("GET", configmaps, nil)
			req.Header.Set("Impersonate-User", "u")
			req.Header["Impersonate-Group"] = times(10*n, func(i int) string { return fmt.Sprint("g", i) })
			return req
		},
		"path": func(n int) *http.Request {
			return httptest.NewRequest("GET", "/api/v1"+strings.Repeat("/x", 20*n), nil)
		},
	} {
		growsWith(t, s, name, request)
	}
}

func times(n int, item func(i int) string) []string {
	out := make([]string, n)
	for i := range out {
		out[i] = item(i)
	}
	return out
}
