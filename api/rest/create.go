package rest

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/sqlstore"
)

// Creating an object, by POST, PUT or server-side apply. The key must not exist when the proposal is applied: that
// is the whole concurrency control of a create.

// maxNames is how many generated names are tried.
const maxNames = 8

// createFromPost prepares a decoded object as a change does for the other verbs, and creates it.
// The object belongs to the pipeline from here on.
func (o *op) createFromPost(obj runtime.Object) (row, error) {
	m, err := meta.Accessor(obj)
	if err != nil {
		return row{}, fmt.Errorf("create %s: %w", o.Resource.Name, err)
	}
	wipeSystemMeta(m)
	if err := o.checkNamespace(m); err != nil {
		return row{}, err
	}
	o.dedupeOwners(m, false)
	o.Name = m.GetName()
	o.asked = o.Name
	if o.Resource.Group == "" && o.Resource.Name == "namespaces" {
		o.Namespace = o.Name
	}
	o.defaults(obj)
	o.fields().Update(nil, obj)
	return o.create(obj, m)
}

// create admits, validates and stores a new object that has its defaults and managedFields. m is its metadata.
func (o *op) create(obj runtime.Object, m metav1.Object) (written row, _ error) {
	defer o.endWrite(&written)
	if o.Resource.Ending {
		return row{}, apierrors.NewForbidden(o.groupResource(), m.GetName(),
			errors.New("create not allowed while custom resource definition is terminating"))
	}
	if err := o.mutatingAdmission(opCreate, obj, nil); err != nil {
		return row{}, err
	}
	o.dedupeOwners(m, true)
	if err := o.checkNamespace(m); err != nil { // a webhook must not move the object to another namespace
		return row{}, err
	}
	if o.Verb != "create" {
		if err := o.resetForCreate(m); err != nil {
			return row{}, err
		}
	}
	o.generated = m.GetName() == "" && m.GetGenerateName() != ""
	o.systemMeta(m)
	clone := runtime.Object.DeepCopyObject
	if o.strategy.Copy != nil && !o.generated {
		clone = o.strategy.Copy
	}
	names, admitted := 1, false
	for range maxRounds {
		res, err := o.tryCreate(clone(obj), admitted)
		switch {
		case errors.Is(err, errRetry): // an allocated address or port was taken, or the namespace changed
			admitted = true
		case errors.As(err, &nameTakenError{}) && o.generated && names < maxNames:
			names, admitted = names+1, false
			m.SetName("")
			o.systemMeta(m)
		default:
			return res, err
		}
	}
	return row{}, o.overtaken()
}

// resetForCreate drops the metadata of a PUT or apply that only makes sense for an existing object.
func (o *op) resetForCreate(m metav1.Object) error {
	if _, err := parseVersion(m.GetResourceVersion()); err != nil {
		return err
	}
	if !o.DryRun { // upstream echoes it in a dry run
		m.SetResourceVersion("")
	}
	wipeSystemMeta(m)
	return o.checkName(m) // a webhook may have renamed the object
}

// tryCreate is one attempt. Validating admission runs once per name, so that a retry does not charge a quota twice.
func (o *op) tryCreate(obj runtime.Object, admitted bool) (row, error) {
	if err := o.prepareCreate(obj); err != nil {
		return row{}, err
	}
	if !admitted {
		if err := o.validatingAdmission(opCreate, obj, nil); err != nil {
			return row{}, err
		}
	}
	return o.insert(obj)
}

// insert proposes the new object.
func (o *op) insert(obj runtime.Object) (row, error) {
	named, err := o.namedVersion(obj)
	if err != nil {
		return row{}, err
	}
	obj, put, err := o.toStorage(obj)
	if err == nil {
		err = CheckDepth(&put)
	}
	if err != nil {
		return row{}, err
	}
	if o.DryRun {
		if kv, there, err := o.rest.read(o.Ctx, o.Resource, put.Key); err != nil || there {
			if err == nil {
				err = o.alreadyExists(&kv)
			}
			return row{}, err
		}
		return unwritten(put, named, obj), nil
	}
	ops, compares, err := o.related(obj, nil)
	if err != nil {
		return row{}, err
	}
	premises, err := o.premises()
	if err != nil {
		return row{}, err
	}
	defer o.rest.objects.Expect(put.Value)()
	res, err := o.propose(&sqlstore.Txn{
		Compare: slices.Concat([]sqlstore.Compare{free(put.Key)}, compares, premises),
		Then:    append([]sqlstore.Op{put}, ops...),
	}, nil, obj)
	switch {
	case err != nil:
		return row{}, err
	case res.Succeeded:
		return o.written(res, obj), nil
	case res.Current[0].ModRevision != 0:
		return row{}, o.alreadyExists(&res.Current[0])
	}
	return row{}, errRetry
}

// namedVersion is the resourceVersion that a client gave a new object. It is refused
// where it reads as one, and only when the object would be written: upstream's storage looks, not its handler.
func (o *op) namedVersion(obj runtime.Object) (int64, error) {
	m, err := meta.Accessor(obj)
	if err != nil {
		return 0, fmt.Errorf("create %s: %w", o.Resource.Name, err)
	}
	version, err := strconv.ParseInt(m.GetResourceVersion(), 10, 64)
	if err != nil || version == 0 {
		return 0, nil
	}
	if !o.DryRun {
		return 0, errors.New("resourceVersion should not be set on objects to be created")
	}
	return version, nil
}

// alreadyExists is the 409 of a create, which says more when the object is on its way out.
func (o *op) alreadyExists(kv *sqlstore.KV) error {
	err := apierrors.NewAlreadyExists(o.groupResource(), o.Name)
	plain := *kv
	if _, unreadable := o.rest.decrypt(&plain); unreadable != nil {
		return nameTakenError{err}
	}
	if current, decodeErr := o.rest.objects.Transient(&plain, o.Resource); decodeErr == nil {
		if m, accessErr := meta.Accessor(current); accessErr == nil && m.GetDeletionTimestamp() != nil {
			err.ErrStatus.Message = "object is being deleted: " + err.ErrStatus.Message
		}
	}
	return nameTakenError{err}
}

// nameTakenError is an AlreadyExists from storage. Unlike one from a webhook, it can be worth a retry.
type nameTakenError struct{ error }

func (e nameTakenError) Unwrap() error { return e.error }

// overtaken ends a create that others were faster than in every round.
func (o *op) overtaken() error {
	err := apierrors.NewServerTimeout(o.groupResource(), o.Verb, 1)
	err.ErrStatus.Message = fmt.Sprintf("%s: create conflicted with concurrent writes %d times; try again", o.Resource.Name, maxRounds)
	return err
}

// post reads what a POST brings.
func (c *call) post() (body []byte, mediaType string, o *metav1.CreateOptions, err error) {
	if mediaType, err = c.inputType(); err != nil {
		return nil, "", nil, err
	}
	if body, err = c.readBody(); err != nil {
		return nil, "", nil, err
	}
	o = &metav1.CreateOptions{}
	return body, mediaType, o, c.createOptions(o)
}

// serveCreate answers POST on a collection.
func (c *call) serveCreate() error {
	body, mediaType, options, err := c.post()
	if err != nil {
		return err
	}
	obj, err := c.decode(body, mediaType, options.FieldValidation)
	if err != nil {
		return err
	}
	res, err := c.createFromPost(obj)
	if err != nil {
		return err
	}
	return c.response().Row(http.StatusCreated, res.kv, res.obj)
}
