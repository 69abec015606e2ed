package optest

import (
	"errors"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/api/traffic"
)

func immutable(name string) *apierrors.StatusError {
	invalid := field.Invalid(field.NewPath(name), strings.Repeat("long", 200), "field is immutable")
	return apierrors.NewInvalid(schema.GroupKind{Kind: "Job"}, "a", field.ErrorList{invalid})
}

var cannedErrors = map[string]*apierrors.StatusError{
	"selector": immutable("selector"),
	"template": immutable("template"),
	"exists":   apierrors.NewAlreadyExists(schema.GroupResource{}, "a"),
	"gone":     apierrors.NewNotFound(schema.GroupResource{}, "a"),
	"outdated": apierrors.NewConflict(schema.GroupResource{}, "a", errors.New("outdated")),
	"policy":   apierrors.NewForbidden(schema.GroupResource{}, "a", errors.New("policy")),
	"owned":    apierrors.NewApplyConflict([]metav1.StatusCause{{Type: metav1.CauseTypeFieldManagerConflict}}, "owned"),
}

// rejectionsOf takes writes of the form VERB:NAME:OUTCOME. An outcome is changed, same or a canned error.
func rejectionsOf(t *testing.T, encoder runtime.Encoder, writes string) rejections {
	all := rejections{ever: map[rejectionKind]bool{}}
	for write := range strings.FieldsSeq(writes) {
		parts := strings.Split(write, ":")
		c := &traffic.Request{Verb: parts[0], Resource: "jobs"}
		if parts[2] == "changed" {
			c.Revision = 1
		}
		var response traffic.Buffer
		if canned := cannedErrors[parts[2]]; canned != nil {
			status := canned.Status()
			status.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
			response.WriteHeader(int(status.Code))
			if err := encoder.Encode(&status, &response); err != nil {
				t.Fatal(err)
			}
		}
		all.add(c, "jobs/"+parts[1], &response)
	}
	return all
}

func TestStuckWrites(t *testing.T) {
	for name, c := range map[string]struct{ clean, upgrade, ignore, want string }{
		"retried in vain":      {upgrade: "update:a:selector update:a:selector", want: "field is immutable"},
		"other writes succeed": {upgrade: "update:a:selector update:b:changed patch:a:same", want: "is immutable"},
		"another manager":      {upgrade: "patch:a:owned", want: "jobs/a: the patch is rejected: owned"},
		"admission":            {upgrade: "create:a:policy", want: "policy"},
		"another field":        {clean: "update:a:template", upgrade: "update:a:selector", want: "is immutable"},
		"as in a clean run":    {clean: "update:b:selector", upgrade: "update:a:selector"},
		"retried":              {upgrade: "update:a:selector update:a:same"},
		"fallback":             {upgrade: "update:a:selector patch:a:changed"},
		"routine":              {upgrade: "create:a:exists delete:b:gone update:c:outdated"},
		"ignored object":       {upgrade: "update:a:selector", ignore: "jobs/a"},
		"ignored request":      {upgrade: "update:a:selector", ignore: "update jobs"},
	} {
		for _, format := range scheme.Codecs.SupportedMediaTypes() {
			r := &run{
				test:      &test{ignored: matcher([]string{c.ignore})},
				reference: &reference{rejections: rejectionsOf(t, format.Serializer, c.clean).ever},
			}
			r.rejections = rejectionsOf(t, format.Serializer, c.upgrade)
			got := r.stuckWrites()
			if len(got) != min(len(c.want), 1) || !strings.HasSuffix(strings.Join(got, ""), c.want) {
				t.Errorf("%s in %s: got %q", name, format.MediaType, got)
			}
		}
	}
}
