package rest_test

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api"
	"kuberow/api/admission"
	"kuberow/api/apitest"
	"kuberow/api/encryption"
	"kuberow/api/encryption/upstreamtest"
	"kuberow/api/kinds/builtin"
	"kuberow/api/rest"
	"kuberow/api/wire"
	"kuberow/sqlstore"
)

const (
	inDefault = "/api/v1/namespaces/default/"
	unsafely  = "?ignoreStoreReadErrorWithClusterBreakingPotential=true"
	tableType = "application/json;as=Table;v=v1;g=meta.k8s.io"
)

// rawServer is an API server whose store a test also writes to directly, as an etcd client does.
type rawServer struct {
	*apitest.Server
	t        *testing.T
	proposer rest.Proposer
	keys     encryption.Source
}

func startRaw(t *testing.T, keys ...upstreamtest.Key) *rawServer {
	s := &rawServer{t: t}
	if len(keys) > 0 {
		s.keys.Set(upstreamtest.Config(t, keys...))
	}
	s.Server = apitest.Start(t, builtin.Resources(), func(c *api.Config) {
		s.proposer = c.Proposer
		c.Cluster.Encryption = &s.keys.Keys
		var err error
		if c.Admission, err = admission.Default(admission.Options{Source: c.Store}); err != nil {
			t.Fatal(err)
		}
	})
	s.expect("POST /api/v1/namespaces", `{"metadata":{"name":"default"}}`, http.StatusCreated)
	return s
}

func (s *rawServer) put(key string, value []byte) {
	s.t.Helper()
	_, err := s.proposer.Propose(s.t.Context(), &sqlstore.Command{
		Request: sqlstore.Request{At: time.Now().UnixNano()},
		Txn:     &sqlstore.Txn{Then: []sqlstore.Op{{Type: sqlstore.OpPut, Key: key, Value: value}}},
	})
	if err != nil {
		s.t.Fatal(err)
	}
}

// expect sends "METHOD path [Accept]", and checks the status and that the response contains each text.
func (s *rawServer) expect(request, body string, code int, texts ...string) string {
	s.t.Helper()
	parts := append(strings.Fields(request), "application/json")
	got, response := s.Do(parts[0], parts[1], body, "Content-Type", "application/json", "Accept", parts[2])
	if got != code {
		s.t.Errorf("%s: got %d, want %d: %s", request, got, code, response)
	}
	for _, text := range texts {
		if !strings.Contains(response, text) {
			s.t.Errorf("%s: the response lacks %s: %s", request, text, response)
		}
	}
	return response
}

// watchFrom returns a watch request from a revision. Only a failing test reaches its timeout.
func watchFrom(resource string, revision int64) string {
	return fmt.Sprintf("GET %s%s?watch=1&timeoutSeconds=60&resourceVersion=%d", inDefault, resource, revision)
}

// expectAddedRow reads a watch as Tables, until an event adds a row with the cells.
func (s *rawServer) expectAddedRow(request, cells string) {
	s.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	req, err := http.NewRequestWithContext(s.t.Context(), method, s.URL+path, nil)
	if err != nil {
		s.t.Fatal(err)
	}
	req.Header.Set("Accept", tableType)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		s.t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	var others []string
	events := bufio.NewScanner(resp.Body)
	for events.Scan() {
		event := events.Text()
		if strings.Contains(event, "ADDED") && strings.Contains(event, cells) {
			return
		}
		others = append(others, event)
	}
	s.t.Errorf("%s: no event adds %s: got %q, error %v", request, cells, others, events.Err())
}

func upstreamSecret(name string) *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "default", Name: name, UID: "uid-1", Labels: map[string]string{"app": "shop"},
			CreationTimestamp: metav1.Now(),
			ManagedFields: []metav1.ManagedFieldsEntry{{
				Manager: "helm", Operation: "Update", APIVersion: "v1", FieldsType: "FieldsV1",
				FieldsV1: metav1.NewFieldsV1(`{"f:type":{}}`),
			}},
		},
		Type: "example.com/a", Data: map[string][]byte{"pw": []byte("hello")},
	}
}

func TestSecretsThatUpstreamEncrypted(t *testing.T) {
	const data = `"pw":"aGVsbG8="`
	for _, c := range []struct{ provider, mediaType string }{
		{"aescbc", runtime.ContentTypeProtobuf}, {"aesgcm", runtime.ContentTypeJSON},
		{"secretbox", runtime.ContentTypeProtobuf},
	} {
		t.Run(c.provider, func(t *testing.T) {
			t.Parallel()
			key := upstreamtest.Key{Provider: c.provider, Name: "key1"}
			s := startRaw(t, key)
			before := s.Store.Revision()
			s.put(key.Encrypt(t, upstreamSecret("db"), c.mediaType))
			s.put(key.Encrypt(t, upstreamSecret("doomed"), c.mediaType))
			if err := s.keys.Check(t.Context(), s.Store.Reader()); err != nil {
				t.Error(err)
			}
			object := s.expect("GET "+inDefault+"secrets/db", "", 200, data, `"manager":"helm"`)
			selected := []string{"labelSelector=app=shop", "fieldSelector=type=example.com/a", "fieldSelector=metadata.name=db"}
			for _, selector := range selected {
				s.expect("GET "+inDefault+"secrets?"+selector, "", 200, `"name":"db"`, data)
			}
			s.expect("GET "+inDefault+"secrets?labelSelector=app!=shop", "", 200, `"items":[]`)
			s.expect("GET "+inDefault+"secrets "+runtime.ContentTypeProtobuf, "", 200, "hello", "helm")
			s.expect("GET "+inDefault+"secrets "+tableType, "", 200, `["db","example.com/a",1,`)
			s.expectAddedRow(watchFrom("secrets", before)+"&labelSelector=app=shop", `["db","example.com/a",1,`)
			s.expect("DELETE "+inDefault+"secrets/doomed", "", 200, "uid-1")

			s.expect("PUT "+inDefault+"secrets/db", object, 200, data, `"manager":"helm"`)
			row, _, err := s.Store.Get(t.Context(), "/registry/secrets/default/db", 0)
			if err != nil || encryption.ParseRow(row.Value) == nil {
				t.Errorf("an update without a change left %.40q, error %v", row.Value, err)
			}
			for _, selector := range selected { // now through the index
				s.expect("GET "+inDefault+"secrets?"+selector, "", 200, `"name":"db"`, data)
			}
		})
	}
}

func TestUpstreamSecretWithoutItsKey(t *testing.T) {
	lost := upstreamtest.Key{Provider: "aescbc", Name: "lost"}
	other := upstreamtest.Key{Provider: "aescbc", Name: "other"}
	for _, keys := range [][]upstreamtest.Key{nil, {other}, {other, {Provider: "identity"}}} {
		s := startRaw(t, keys...)
		if keys != nil { // readable ones on both sides, so that Check must tell the keys apart
			s.put(other.Encrypt(t, upstreamSecret("a"), runtime.ContentTypeProtobuf))
			s.put(other.Encrypt(t, upstreamSecret("z"), runtime.ContentTypeProtobuf))
		}
		s.put(lost.Encrypt(t, upstreamSecret("db"), runtime.ContentTypeProtobuf))
		for _, request := range []string{
			"GET secrets/db", "GET secrets", "GET secrets?labelSelector=app=shop", "DELETE secrets/db",
		} {
			s.expect(strings.Replace(request, " ", " "+inDefault, 1), "", 500, `with the aescbc key \"lost\"`)
		}
		err := s.keys.Check(t.Context(), s.Store.Reader())
		if err == nil || !strings.Contains(err.Error(), `key "lost"`) {
			t.Errorf("Check with %v: got %v", keys, err)
		}
		s.expect("DELETE "+inDefault+"secrets/db"+unsafely, "", 200)
		s.expect("GET "+inDefault+"secrets", "", 200)
	}
}

func TestUpstreamSecretUnderAnotherKey(t *testing.T) {
	key := upstreamtest.Key{Provider: "aescbc", Name: "key1"} // which does not authenticate the storage key
	s := startRaw(t, key)
	_, value := key.Encrypt(t, upstreamSecret("db"), runtime.ContentTypeProtobuf)
	s.put("/registry/secrets/default/copy", value)
	s.expect("GET "+inDefault+"secrets/copy", "", 500, "its value is the Secret default/db")
}

func TestUnsafeDeleteOfAnyUnreadableRow(t *testing.T) {
	s := startRaw(t)
	const service = `{"metadata":{"name":"a"},"spec":{"type":"NodePort","clusterIP":"10.96.0.77",
		"ports":[{"port":80,"nodePort":30001}]}}`
	for value, complaint := range map[string]string{
		"garbage":                    "/registry/services/specs/default/a",
		"":                           "not a JSON object",
		`{"metadata":{"name":"b"}}`:  `the name \"b\"`,
		`{"metadata":{},"spec":[]}`:  "cannot unmarshal",
		"k8s:enc:kms:v2:vault:\x00a": `the kms key \"vault\"`,
	} {
		s.expect("POST "+inDefault+"services", service, http.StatusCreated) // the last round released both numbers
		before := s.Store.Revision()
		s.put("/registry/services/specs/default/a", []byte(value))
		s.expect("DELETE "+inDefault+"services/a", "", 500, complaint)
		s.expect("DELETE "+inDefault+"services/a"+unsafely+"&dryRun=All", "", 200)
		s.expect("DELETE "+inDefault+"services/a"+unsafely, "", 200)
		s.expect("GET "+inDefault+"services/a", "", 404)
		s.expect(watchFrom("services", before)+"&labelSelector=a", "", 200, `"code":410`)
	}
}

func TestValueWithoutMetadataIsNamed(t *testing.T) {
	const key = "/registry/persistentvolumeclaims/default/a"
	const metadataType = "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io"
	s := startRaw(t)
	for _, value := range []string{`{}`, `{"metadata":1}`, `{"spec":{"metadata":{}}}`, `{"metadata":{"name"`} {
		before := s.Store.Revision()
		s.put(key, []byte(value))
		s.expect("GET "+inDefault+"persistentvolumeclaims "+metadataType, "", 500, key)
		for _, accept := range []string{"application/json", tableType, runtime.ContentTypeProtobuf} {
			s.expect("GET "+inDefault+"persistentvolumeclaims "+accept, "", 500, key)
			s.expect("GET "+inDefault+"persistentvolumeclaims/a "+accept, "", 500, key)
			s.expect(watchFrom("persistentvolumeclaims", before)+" "+accept, "", 200, "Expired", key)
		}
	}
}

func TestHistoryAfterKeyRotation(t *testing.T) {
	old := upstreamtest.Key{Provider: "aescbc", Name: "old"}
	next := upstreamtest.Key{Provider: "aescbc", Name: "new"}
	s := startRaw(t, old)
	before := s.Store.Revision()
	for _, name := range []string{"a", "b"} {
		s.expect("POST "+inDefault+"secrets", `{"metadata":{"name":"`+name+`"}}`, http.StatusCreated)
	}
	var page metav1.List
	if err := json.Unmarshal([]byte(s.expect("GET "+inDefault+"secrets?limit=1", "", 200)), &page); err != nil {
		t.Fatal(err)
	}
	exact := "GET " + inDefault + "secrets?resourceVersionMatch=Exact&resourceVersion=" + page.ResourceVersion
	s.keys.Set(upstreamtest.Config(t, next))
	s.expect(exact, "", 500, `key \"old\"`) // the rows are current, so starting over would not help

	s.keys.Set(upstreamtest.Config(t, next, old))
	for _, name := range []string{"a", "b"} {
		s.expect("PUT "+inDefault+"secrets/"+name, s.expect("GET "+inDefault+"secrets/"+name, "", 200), 200)
	}
	s.keys.Set(upstreamtest.Config(t, next))
	s.expect(exact, "", 410, `key \"old\"`)
	s.expect("GET "+inDefault+"secrets?limit=1&continue="+page.Continue, "", 410, `"continue":"`)
	for revision := before; revision < s.Store.Revision(); revision++ {
		events := s.expect(watchFrom("secrets", revision), "", 200, `"code":410`, `"reason":"Expired"`)
		if strings.Count(events, `"type":`) != 1 {
			t.Errorf("from revision %d, the watch skipped an event: %s", revision, events)
		}
	}
}

func TestAdmissionDoesNotIgnoreUnreadableRules(t *testing.T) {
	const pod = `{"metadata":{"generateName":"p"},"spec":{"containers":[{"name":"c","image":"a"}]}}`
	for key, path := range map[string]string{
		"limitranges/default/a":     inDefault + "limitranges/a",
		"resourcequotas/default/a":  inDefault + "resourcequotas/a",
		"priorityclasses/a":         "/apis/scheduling.k8s.io/v1/priorityclasses/a",
		"serviceaccounts/default/x": inDefault + "serviceaccounts/x",
		"validatingwebhookconfigurations/a": "/apis/admissionregistration.k8s.io/v1/" +
			"validatingwebhookconfigurations/a",
	} {
		s := startRaw(t)
		s.expect("POST "+inDefault+"serviceaccounts", `{"metadata":{"name":"default"}}`, http.StatusCreated)
		s.put("/registry/"+key, []byte("never an object"))
		s.expect("POST "+inDefault+"pods", pod, http.StatusCreated)

		s.put("/registry/"+key, []byte("k8s:enc:aescbc:v1:lost:\x00"))
		wanting := pod
		if strings.HasPrefix(key, "serviceaccounts") {
			wanting = strings.Replace(pod, `"spec":{`, `"spec":{"serviceAccountName":"x",`, 1)
		}
		code, response := s.Do("POST", inDefault+"pods", wanting, "Content-Type", "application/json")
		if code < 400 || !strings.Contains(response, key) {
			t.Errorf("with %s unreadable: got %d %s", key, code, response)
		}
		s.expect("DELETE "+path+unsafely, "", 200)
		s.expect("POST "+inDefault+"pods", pod, http.StatusCreated)
	}
}

func TestDamagedWebhookConfigurationStaysInForce(t *testing.T) {
	s := startRaw(t)
	s.expect("POST /apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", `{"metadata":{"name":"a"},
		"webhooks":[{"name":"a.example.com","sideEffects":"None","admissionReviewVersions":["v1"],
		"clientConfig":{"url":"https://127.0.0.1:1"},"matchConditions":[{"name":"fails","expression":"object.x == 1"}],
		"rules":[{"operations":["CREATE"],"apiGroups":[""],"apiVersions":["v1"],"resources":["configmaps"]}]}]}`,
		http.StatusCreated)
	s.put("/registry/validatingwebhookconfigurations/a", []byte("garbage"))
	s.expect("POST "+inDefault+"configmaps", `{"metadata":{"name":"a"}}`, http.StatusForbidden, "object.x")
	s.expect("POST "+inDefault+"secrets", `{"metadata":{"name":"a"}}`, http.StatusCreated)
}

func TestReaderReturnsTheReadableObjectsWithItsError(t *testing.T) {
	s := startRaw(t)
	for _, name := range []string{"a", "c"} {
		s.expect("POST "+inDefault+"configmaps", `{"metadata":{"name":"`+name+`"}}`, http.StatusCreated)
	}
	s.put("/registry/configmaps/default/b", []byte("garbage"))
	objs, err := s.Reader().List(t.Context(), corev1.Resource("configmaps"), "default", nil)
	if len(objs) != 2 || !errors.As(err, new(*wire.CorruptError)) {
		t.Errorf("got %d objects and the error %v", len(objs), err)
	}
}
