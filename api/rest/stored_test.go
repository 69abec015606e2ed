package rest_test

import (
	"encoding/json"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"kuberow/api/encryption/upstreamtest"
	"kuberow/api/kinds"
	"kuberow/api/kinds/core"
	"kuberow/api/rest"
	"kuberow/sqlstore"
)

func storedAt(t *testing.T, store *sqlstore.Store, key string) sqlstore.KV {
	t.Helper()
	kv, exists, err := store.Get(t.Context(), key, 0)
	if !exists {
		t.Fatalf("%s is not stored: %v", key, err)
	}
	return kv
}

func TestOnlyRowsAsTheServerWritesThemAreAccepted(t *testing.T) {
	const key = "/registry/secrets/default/a"
	for _, s := range []*rawServer{startRaw(t), startRaw(t, upstreamtest.Key{Provider: "aescbc", Name: "k"})} {
		s.expect("POST "+inDefault+"secrets", `{"metadata": {"name": "a"}, "type": "mine"}`, 201)
		s.expect("POST "+inDefault+"secrets", `{"metadata": {"name": "a"}}`, 409)
		s.expect("POST "+inDefault+"events",
			`{"metadata": {"name": "a"}, "involvedObject": {"namespace": "default"}}`, 201)
		secrets := s.Registry.Get(corev1.Resource("secrets"))
		value := string(storedAt(t, s.Store, key).Value)
		for _, c := range []struct {
			key, value string
			want       bool
		}{
			{key, value, true},
			{key + "b", value, false},
			{key, strings.Replace(value, `"name":"a"`, `"name":"b","name":"a"`, 1), false},
		} {
			if err := rest.CheckStored(secrets, c.key, []byte(c.value)); (err == nil) != c.want {
				t.Errorf("%+v: got %v", c, err)
			}
		}
		events := s.Registry.Get(corev1.Resource("events"))
		if rest.CheckStored(events, "/registry/events/default/a", []byte(value)) == nil {
			t.Error("a Secret was accepted as an Event")
		}
		if fields := must(rest.FieldsOf(secrets, []byte(value))); len(fields) != 1 || fields[0].Value != "mine" {
			t.Errorf("the selectable fields are %v, want only the type", fields)
		}
	}
}

// Upstream reuses a lease for a minute, and each write restarts an Event's time to live.
func TestUpdatedEventGetsALaterLease(t *testing.T) {
	const key = "/registry/events/default/e"
	s := startFrozen(t, nil)
	s.play(t, []exchange{{"POST events", "metadata: {name: e}, involvedObject: {namespace: default}", 201, ""}})
	first := storedAt(t, s.Store, key).Lease
	s.seconds.Store(61)
	s.play(t, []exchange{{"MERGE events/e", "count: 2", 200, ""}})
	if storedAt(t, s.Store, key).Lease == first {
		t.Error("the Event kept its first lease")
	}
}

func TestChangedOwnerIsIndexed(t *testing.T) {
	owned := func(uid string) string {
		return "metadata: {name: a, ownerReferences: [{apiVersion: v1, kind: Pod, name: p, uid: " + uid + "}]}"
	}
	s := startFrozen(t, nil)
	s.play(t, []exchange{
		{"POST configmaps", owned("first"), 201, ""},
		{"PUT configmaps/a", owned("second"), 200, ""},
	})
	var owner string
	err := s.Store.Reader().GetContext(t.Context(), &owner, "SELECT uid FROM owner")
	if owner != "second" {
		t.Errorf("the indexed owner is %q: %v", owner, err)
	}
}

func TestLargestObject(t *testing.T) {
	res := must(kinds.NewRegistry(core.Resources()...)).Get(configmapsGR)
	object := &corev1.ConfigMap{Data: map[string]string{"k": ""}}
	empty := must(rest.OpOf(res, object))
	for size, fits := range map[int]bool{3 << 19: true, 3<<19 + 1: false} {
		object.Data["k"] = strings.Repeat("x", size-len(empty.Value))
		_, written := rest.OpOf(res, object)
		imported := rest.CheckStored(res, empty.Key, must(json.Marshal(object)))
		if (written == nil) != fits || (imported == nil) != fits {
			t.Errorf("%d bytes: got the errors %v and %v", size, written, imported)
		}
	}
}

func TestForkDecodesNoRowWithoutSelectableFields(t *testing.T) {
	for _, res := range []*kinds.Resource{{}, must(kinds.NewRegistry(core.Resources()...)).Get(configmapsGR)} {
		if fields, err := rest.FieldsOf(res, []byte("garbage")); fields != nil || err != nil {
			t.Errorf("%q: got %v, %v", res.Name, fields, err)
		}
	}
}
