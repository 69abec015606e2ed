package dynamic

// What the managers of webhook configurations read: informers, told of changes by the Mirror. The interfaces of client-go have
// many more methods; of an embedded nil interface none is called.

import (
	"strconv"
	"sync/atomic"

	registrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/informers/admissionregistration"
	"k8s.io/client-go/informers/core"
	"k8s.io/client-go/informers/internalinterfaces"
	"k8s.io/client-go/tools/cache"

	"kuberow/api/wire"
	"kuberow/internal/model/addons"
	"kuberow/sqlstore"
)

const (
	mutatingWebhookPrefix   = "/registry/mutatingwebhookconfigurations/"
	validatingWebhookPrefix = "/registry/validatingwebhookconfigurations/"
	mutatingPolicyPrefix    = "/registry/mutatingadmissionpolicies/"
	mutatingBindingPrefix   = "/registry/mutatingadmissionpolicybindings/"
	validatingPolicyPrefix  = "/registry/validatingadmissionpolicies/"
	validatingBindingPrefix = "/registry/validatingadmissionpolicybindings/"
)

func newInformers() map[string]*informer {
	all := map[string]*informer{}
	for prefix, empty := range map[string]func() runtime.Object{
		mutatingWebhookPrefix:   func() runtime.Object { return &registrationv1.MutatingWebhookConfiguration{} },
		validatingWebhookPrefix: func() runtime.Object { return &registrationv1.ValidatingWebhookConfiguration{} },
		mutatingPolicyPrefix:    func() runtime.Object { return &registrationv1.MutatingAdmissionPolicy{} },
		mutatingBindingPrefix:   func() runtime.Object { return &registrationv1.MutatingAdmissionPolicyBinding{} },
		validatingPolicyPrefix:  func() runtime.Object { return &registrationv1.ValidatingAdmissionPolicy{} },
		validatingBindingPrefix: func() runtime.Object { return &registrationv1.ValidatingAdmissionPolicyBinding{} },
	} {
		all[prefix] = &informer{empty: empty, objects: cache.NewIndexer(cache.MetaNamespaceKeyFunc, cache.Indexers{})}
	}
	return all
}

// informer follows one kind.
type informer struct {
	cache.SharedIndexInformer
	empty    func() runtime.Object
	objects  cache.Indexer // by name
	handlers []cache.ResourceEventHandler
	count    atomic.Int64 // of objects
	changes  atomic.Int64 // so far
}

func (i *informer) reset() {
	for _, o := range i.objects.List() {
		i.replace(o, nil)
	}
}

// put takes a row as it is now. It fails for a value that is not the object: the etcd API can put anything under a key.
func (i *informer) put(name string, kv *sqlstore.KV) error {
	old, _, _ := i.objects.GetByKey(name)
	if kv.Version == 0 {
		i.replace(old, nil)
		return nil
	}
	obj := i.empty()
	m := obj.(metav1.Object)
	if err := wire.DecodeNamed(kv, m); err != nil {
		i.replace(old, nil)
		return err
	}
	if _, ok := obj.(*registrationv1.ValidatingWebhookConfiguration); ok && addons.Substituted(m) {
		i.replace(old, nil)
		return nil
	}
	m.SetResourceVersion(strconv.FormatInt(kv.ModRevision, 10))
	i.replace(old, obj)
	return nil
}

// replace tells the handlers of a change; nil is an object that is not there.
func (i *informer) replace(old, obj any) {
	switch {
	case old == nil && obj == nil:
		return
	case obj == nil:
		_ = i.objects.Delete(old)
		i.count.Add(-1)
	default:
		_ = i.objects.Update(obj)
		if old == nil {
			i.count.Add(1)
		}
	}
	i.changes.Add(1)
	for _, h := range i.handlers {
		switch {
		case old == nil:
			h.OnAdd(obj, false)
		case obj == nil:
			h.OnDelete(old)
		default:
			h.OnUpdate(old, obj)
		}
	}
}

// AddEventHandler implements cache.SharedIndexInformer. Handlers are added before anything is asked of them.
func (i *informer) AddEventHandler(h cache.ResourceEventHandler) (cache.ResourceEventHandlerRegistration, error) {
	i.handlers = append(i.handlers, h)
	return registration{}, nil
}

// HasSynced implements cache.SharedIndexInformer: the Mirror was brought up to date before anybody asks.
func (i *informer) HasSynced() bool { return true }

type registration struct {
	cache.ResourceEventHandlerRegistration
}

func (registration) HasSynced() bool { return true }

// GetIndexer implements cache.SharedIndexInformer.
func (i *informer) GetIndexer() cache.Indexer { return i.objects }

// factory gives the informers that the plugins want.
type factory struct {
	informers.SharedInformerFactory
	hooks *Hooks
}

// InformerFor implements informers.SharedInformerFactory.
func (f factory) InformerFor(obj runtime.Object, _ internalinterfaces.NewInformerFunc) cache.SharedIndexInformer {
	switch obj.(type) {
	case *registrationv1.MutatingWebhookConfiguration:
		return f.hooks.informers[mutatingWebhookPrefix]
	case *registrationv1.ValidatingWebhookConfiguration:
		return f.hooks.informers[validatingWebhookPrefix]
	}
	return &informer{objects: namespaces{hooks: f.hooks}}
}

// Admissionregistration implements informers.SharedInformerFactory.
func (f factory) Admissionregistration() admissionregistration.Interface {
	return admissionregistration.New(f, "", nil)
}

// Core implements informers.SharedInformerFactory.
func (f factory) Core() core.Interface { return core.New(f, "", nil) }
