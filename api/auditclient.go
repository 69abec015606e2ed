package api

import (
	"context"
	"net/http"
	"time"
	"uuid"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	auditinternal "k8s.io/apiserver/pkg/apis/audit"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"kuberow/api/kinds"
	"kuberow/api/rest"
)

// Controllers write without HTTP, and stand in the audit log all the same: one
// event for each write, when it is done.

// client wraps a client so that its writes are audited.
func (a *Audit) client(c kinds.Client, registry *kinds.Registry) kinds.Client {
	if a == nil {
		return c
	}
	return auditedClient{c, a, registry}
}

type auditedClient struct {
	next     kinds.Client
	audit    *Audit
	registry *kinds.Registry
}

// Create implements kinds.Client.
func (c auditedClient) Create(ctx context.Context, w kinds.Write) (runtime.Object, error) {
	return c.write(ctx, "create", w, c.next.Create)
}

// Update implements kinds.Client.
func (c auditedClient) Update(ctx context.Context, w kinds.Write) (runtime.Object, error) {
	verb := "update"
	if w.Apply {
		verb = "patch"
	}
	return c.write(ctx, verb, w, c.next.Update)
}

// Mutate implements kinds.Client.
func (c auditedClient) Mutate(ctx context.Context, w kinds.Write) (runtime.Object, error) {
	verb := "update"
	if w.Patch {
		verb = "patch"
	}
	return c.write(ctx, verb, w, c.next.Mutate)
}

// Delete implements kinds.Client.
func (c auditedClient) Delete(ctx context.Context, w kinds.Write) (runtime.Object, error) {
	return c.write(ctx, "delete", w, c.next.Delete)
}

// write writes, with a place for the notes of webhooks, and tells of it.
func (c auditedClient) write(ctx context.Context, verb string, w kinds.Write, write func(context.Context, kinds.Write) (runtime.Object, error)) (runtime.Object, error) {
	res := c.registry.Get(w.Resource)
	if res == nil {
		return write(ctx, w)
	}
	start := time.Now()
	rule := c.audit.Policy.EvaluatePolicyRule(authorizer.AttributesRecord{
		User: w.User, Verb: verb, ResourceRequest: true, APIGroup: res.Group, APIVersion: res.Hub.GVK.Version,
		Resource: res.Name, Subresource: w.Subresource, Namespace: w.Namespace, Name: w.Name,
	})
	if rule.Level == auditinternal.LevelNone {
		return write(ctx, w)
	}
	ctx = audit.WithAuditContext(ctx)
	notes := audit.AuditContextFrom(ctx)
	_ = notes.Init(rule, nil)
	obj, err := write(ctx, w)
	c.tell(verb, start, rule, notes, res, &w, obj, err)
	return obj, err
}

// tell writes the event.
func (c auditedClient) tell(verb string, start time.Time, rule audit.RequestAuditConfig, notes *audit.AuditContext, res *kinds.Resource, w *kinds.Write, obj runtime.Object, err error) {
	t := &trail{audit: c.audit, rule: rule, notes: notes, event: auditv1.Event{
		TypeMeta: metav1.TypeMeta{Kind: "Event", APIVersion: auditv1.SchemeGroupVersion.String()},
		Level:    auditv1.Level(rule.Level), AuditID: types.UID(uuid.New().String()), Verb: verb, User: auditUser(w.User),
		RequestURI: rest.WritePath(res, w), UserAgent: w.Agent, SourceIPs: []string{"127.0.0.1"},
		RequestReceivedTimestamp: metav1.NewMicroTime(start),
		ObjectRef: &auditv1.ObjectReference{Resource: res.Name, Namespace: w.Namespace, Name: w.Name,
			APIGroup: res.Group, APIVersion: res.Hub.GVK.Version, Subresource: w.Subresource},
		ResponseStatus: &metav1.Status{Code: http.StatusOK},
	}}
	switch {
	case err != nil:
		s := rest.StatusOf(err)
		t.event.ResponseStatus = &metav1.Status{Status: s.Status, Message: s.Message, Reason: s.Reason, Details: s.Details, Code: s.Code}
	case verb == "create":
		t.event.ResponseStatus.Code = http.StatusCreated
	}
	if err == nil && obj != nil {
		if m, accessErr := meta.Accessor(obj); accessErr == nil {
			t.event.ObjectRef.Name, t.event.ObjectRef.UID = m.GetName(), m.GetUID()
		}
	}
	t.addObjects(w.Object, obj, err)
	t.emit(auditv1.StageResponseComplete)
}

// addObjects tells the objects that the level wants.
func (t *trail) addObjects(sent, stored runtime.Object, err error) {
	if t.tells() {
		t.addObject(&t.event.RequestObject, sent)
	}
	if t.event.Level == auditv1.LevelRequestResponse && err == nil {
		t.addObject(&t.event.ResponseObject, stored)
	}
}
