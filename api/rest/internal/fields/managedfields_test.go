package fields

import (
	"encoding/json"
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/client-go/applyconfigurations"
	clientscheme "k8s.io/client-go/kubernetes/scheme"

	"kuberow/api/kinds"
	"kuberow/api/wire/wiretest"
)

// TestManagedFieldsAreTheLibrarys: the short ways to managedFields, by the shape of a new object and by what differs in a
// changed one, and the order in which large objects are walked, give for every kind what apimachinery's manager gives when it
// checks and compares the whole objects.
func TestManagedFieldsAreTheLibrarys(t *testing.T) {
	r := builtinManagers(t)
	r.large = -1 // all are
	types := applyconfigurations.NewTypeConverter(clientscheme.Scheme)
	compared, known, applied := 0, 0, 0
	for _, o := range wiretest.Every(t) {
		res := storedAs(r.Registry, o)
		if res == nil {
			continue
		}
		c := Converter{res}
		library, err := managedfields.NewDefaultFieldManager(types, c, c, c, res.Hub.GVK, res.Hub.GVK.GroupVersion(), "", nil)
		if err != nil {
			t.Fatal(err)
		}
		both := trackers{t, library, trackerOn(r, res), &applied}
		both.op.Strategy = &kinds.Strategy[runtime.Object]{}
		random := rand.New(rand.NewPCG(1, 2))
		for range 4 {
			first := wiretest.Vary(t, random, o, o.JSON, wiretest.Odds{Drop: 8, Change: 8})
			both.create(first)
			second := wiretest.Vary(t, random, o, first, wiretest.Odds{Change: 3})
			if _, ok := r.ofShape(both.op.shapeKey(both.decode(second))); ok {
				known++
			}
			both.create(second)
			third := wiretest.Vary(t, random, o, first, wiretest.Odds{Drop: 3, Change: 3})
			both.update(first, third)
			both.apply(first, second, third)
		}
		compared++
	}
	if compared < 50 || known < 50 || applied < 50 {
		t.Errorf("compared %d kinds, %d objects of a known shape and %d applied ones, want at least 50", compared, known, applied)
	}
}

// storedAs gives the resource that stores objects of o's kind in o's version.
func storedAs(registry *kinds.Registry, o wiretest.Object) *kinds.Resource {
	for _, res := range registry.All() {
		if res.Prefix != "" && res.Hub.GVK == o.GVK && res.Group == o.GVK.Group {
			return res
		}
	}
	return nil
}

// trackers are the two whose managedFields must be the same.
type trackers struct {
	t       *testing.T
	library *managedfields.FieldManager
	op      *Tracker
	applied *int
}

func (b trackers) create(text []byte) {
	b.t.Helper()
	b.op.Manager = "creator"
	got, want := b.decode(text), b.decode(text)
	b.op.Update(nil, got)
	b.library.UpdateNoErrors(b.decode([]byte(`{}`)), want, b.op.Manager)
	b.compare(got, want, text)
}

func (b trackers) update(before, text []byte) {
	b.t.Helper()
	live := b.decode(before)
	b.library.UpdateNoErrors(b.decode([]byte(`{}`)), live, "creator")
	live.(metav1.Object).SetUID("u") // what has none is new to the library
	withoutTimes(live)
	b.op.Manager = "changer"
	got, want := b.decode(text), b.decode(text)
	b.op.Update(live.DeepCopyObject(), got)
	b.library.UpdateNoErrors(live, want, b.op.Manager)
	b.compare(got, want, text)
}

// apply applies two configurations, the second without some fields of the first.
func (b trackers) apply(before []byte, configs ...[]byte) {
	b.t.Helper()
	own, err := b.op.fieldManager(true)
	if err != nil {
		b.t.Fatal(err)
	}
	live := b.decode(before)
	b.library.UpdateNoErrors(b.decode([]byte(`{}`)), live, "creator")
	for _, text := range configs {
		config := &unstructured.Unstructured{}
		if err := json.Unmarshal(text, &config.Object); err != nil {
			b.t.Fatal(err)
		}
		config.SetGroupVersionKind(b.op.Resource.Hub.GVK)
		config.SetManagedFields(nil)
		got, gotErr := own.Apply(live.DeepCopyObject(), config.DeepCopy(), "applier", true)
		want, wantErr := b.library.Apply(live.DeepCopyObject(), config, "applier", true)
		if (gotErr == nil) != (wantErr == nil) {
			b.t.Errorf("apply %s: %v, the library says %v\n%s", b.op.Resource.Name, gotErr, wantErr, text)
		}
		if gotErr != nil || wantErr != nil {
			return
		}
		*b.applied++
		live = want.DeepCopyObject()
		b.compare(got, want, text)
		got.(metav1.Object).SetManagedFields(nil)
		want.(metav1.Object).SetManagedFields(nil)
		if diff := cmp.Diff(want, got); diff != "" {
			b.t.Errorf("apply %s (-library +kuberow):\n%s", b.op.Resource.Name, diff)
		}
	}
}

func (b trackers) decode(text []byte) runtime.Object {
	b.t.Helper()
	obj := b.op.Resource.Hub.New()
	if err := json.Unmarshal(text, obj); err != nil {
		b.t.Fatal(err)
	}
	obj.GetObjectKind().SetGroupVersionKind(b.op.Resource.Hub.GVK)
	m, err := meta.Accessor(obj)
	if err != nil {
		b.t.Fatal(err)
	}
	m.SetUID("")
	m.SetManagedFields(nil)
	return obj
}

func (b trackers) compare(got, want runtime.Object, text []byte) {
	b.t.Helper()
	if diff := cmp.Diff(withoutTimes(want), withoutTimes(got)); diff != "" {
		b.t.Errorf("%s (-library +kuberow):\n%s\nof %s", b.op.Resource.Name, diff, text)
	}
}

// withoutTimes takes the times out of managedFields: the library has a clock of its own.
func withoutTimes(obj runtime.Object) []metav1.ManagedFieldsEntry {
	entries := obj.(metav1.Object).GetManagedFields()
	for i := range entries {
		entries[i].Time = nil
	}
	return entries
}
