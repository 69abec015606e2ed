package diagnose

// Rebuilding an image under the same tag changes a program without any write to a spec. Only the imageID in the status
// of its pods shows it.

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// An image is what a container asked for, and what it got.
type image struct {
	name   string
	source string // what precedes the digest; an image's own ID and a registry's digest are not comparable
	digest string // empty if it is unknown
}

func imageOf(pod *corev1.Pod, container string) image {
	r, _ := runOf(pod, container)
	source, digest, _ := strings.Cut(r.status.ImageID, "sha256:")
	return image{name: r.spec.Image, source: source, digest: digest}
}

// movedTag returns a sentence if the failing container has another image than it had under the same name in the pods
// that last worked, and otherwise "".
func (s *search) movedTag() (sentence string) {
	now := imageOf(&s.pod, s.facts.Container)
	for i := range s.workingPods {
		was := imageOf(&s.workingPods[i], s.facts.Container)
		if was.digest == now.digest || now.digest == "" {
			return ""
		}
		if was.name == now.name && was.source == now.source && was.digest != "" {
			sentence = fmt.Sprintf("%s now names another image. The pods worked with sha256:%.12s, and fail with "+
				"sha256:%.12s.", now.name, was.digest, now.digest)
		}
	}
	return sentence
}

// weighImage treats a moved tag as a rival of the write, which wins only if it is more than a setting.
func (s *search) weighImage(o origin) origin {
	o.movedTag = s.movedTag()
	if o.movedTag == "" {
		return o
	}
	o.isProven = false
	if o.write != nil && o.write.weight > setting {
		return o
	}
	o.whyNone = "the new image is the likely cause, and no write records a build or push"
	if o.write != nil {
		o.whyNone += "; " + notRuledOut(slices.Sorted(slices.Values(append(o.rivals, o.write.Revision))))
		o.write = nil
	}
	return o
}
