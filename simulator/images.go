package simulator

import (
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/distribution/reference"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/simulate"
	"kuberow/controllers/kubelet"
	"kuberow/internal/model/imagemodel"
	"kuberow/simulator/internal/images"
)

// Nobody is asked whether an image exists: all do, but for those of which somebody says that they do not. That is
//
//	the pod, by its annotation simulate-missing-image,
//	the cluster, by the ConfigMap simulated-registry in kube-system (kuberow fail image/busybox:1.38 writes it),
//	the name itself: busybox:1.37.typo, nginx:no-such-tag,
//	an exercise that half the world has typed,
//	or, unless pods are kept Ready, its likeness to a modelled image: ngnix, nginx:latests.

// Missing is the key of imagemodel.ConfigMapName that has the images that do not exist, one on a line.
const Missing = "missing"

// typos are wrong on purpose where people learn: on kubernetes.io (Deployments; the tutorial on rolling updates), in the
// exercises for the CKAD, and in upstream's own tests.
var typos = []string{"nginx:1.161", "kubernetes-bootcamp:v10", "nginx:1.91", "nginx:2.3.5", "webserver:404"}

// A tag says that it does not exist in one of these words, which may follow a version; a name wants to be plainer. fix-typo
// and missing-header are branches that somebody built.
var (
	absentTag  = regexp.MustCompile(`^(v?\d[\d.]*[-_.]?)?(typo|missing|wrong|invalid|not-?found|` + absent + `)(-?(tag|version|image))?$`)
	absentName = regexp.MustCompile(`^(` + absent + `)(-?image)?$`)
)

const absent = `no-?such|non-?existent|does-?not-?exist`

// FullName is an image's name with its registry and tag; "" when it is none.
func FullName(image string) string {
	named, err := reference.ParseNormalizedNamed(image)
	if err != nil {
		return ""
	}
	return reference.TagNameOnly(named).String()
}

// missing says whether somebody says that an image does not exist.
func (r *Runtime) missing(ctx context.Context, pod *corev1.Pod, image string) (bool, error) {
	full := FullName(image)
	base := path.Base(full)
	name, tag, _ := strings.Cut(base, ":")
	if slices.Contains(typos, base) || absentName.MatchString(name) || absentTag.MatchString(tag) ||
		r.misspelling(full) != "" {
		return true, nil
	}
	if r.lacksComponent(pod, image) {
		return true, nil
	}
	said := pod.Annotations[simulate.MissingImage]
	if r.config.Reader != nil {
		o, err := r.config.Reader.Get(ctx, schema.GroupResource{Resource: "configmaps"},
			imagemodel.ConfigMapNamespace, imagemodel.ConfigMapName)
		if err != nil && !apierrors.IsNotFound(err) { // without it, all images exist
			return false, fmt.Errorf("read the list of missing images: %w", err)
		}
		if m, ok := o.(*corev1.ConfigMap); ok {
			said += "\n" + m.Data[Missing]
		}
	}
	matches := func(s string) bool { return s == "*" || FullName(s) == full }
	return slices.ContainsFunc(strings.FieldsFunc(said, separates), matches), nil
}

func (r *Runtime) misspelling(full string) string {
	if r.config.KeepReady || r.config.Imported {
		return ""
	}
	return images.Misspelling(full)
}

func separates(c rune) bool { return c == ',' || c == ' ' || c == '\n' }

// ImagePresent says that every image is there that exists.
func (r *Runtime) ImagePresent(ctx context.Context, pod *corev1.Pod, image string) (bool, error) {
	missing, err := r.missing(ctx, pod, image)
	return err == nil && !missing, err
}

// PullImage pulls nothing, and fails in containerd's words.
func (r *Runtime) PullImage(ctx context.Context, pod *corev1.Pod, image string, _ []kubelet.RegistryAuth) (kubelet.Image, error) {
	if missing, err := r.missing(ctx, pod, image); !missing {
		return kubelet.Image{}, err
	}
	full, note := FullName(image), "simulated, see kuberow fail --help"
	if why := r.misspelling(full); why != "" && !slices.Contains(typos, path.Base(full)) {
		note = "simulated: " + why
	} else if r.lacksComponent(pod, image) {
		note = "simulated: the control plane has only its original images"
	}
	return kubelet.Image{}, fmt.Errorf("rpc error: code = NotFound desc = failed to pull and unpack image %q: "+
		"failed to resolve reference %q: %s: not found (%s)", full, full, full, note)
}
