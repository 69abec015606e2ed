package imagemodel

import (
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"kuberow/internal/base/yamllimit"
)

// A cluster keeps what users have stated about images in a ConfigMap, so that forks, snapshots and members have it too.
const (
	ConfigMapNamespace = "kube-system"
	ConfigMapName      = "simulated-registry"
	// DescriptionsKey holds Descriptions, as YAML.
	DescriptionsKey = "images"
)

// maxStored bounds the work for each container that starts.
const maxStored = 500

// ParseDescriptions reads and validates the value of DescriptionsKey.
func ParseDescriptions(text string) (all Descriptions, err error) {
	if err := yamllimit.UnmarshalStrict([]byte(text), &all); err != nil {
		return nil, err
	}
	if len(all) > maxStored {
		return nil, fmt.Errorf("a cluster can have at most %d descriptions of images", maxStored)
	}
	return all, all.Validate()
}

// YAML returns the text that ParseDescriptions reads.
func (all Descriptions) YAML() (string, error) {
	if len(all) == 0 {
		return "", nil
	}
	text, err := yaml.Marshal(all)
	// The field lacks omitempty, because a lab's identity is a hash of this encoding.
	return strings.ReplaceAll(string(text), "\n  ports: null\n", "\n"), err
}

// Index returns the position of the description whose name means the same images, or -1.
func (all Descriptions) Index(name string) int {
	repository, tag := Split(name)
	return slices.IndexFunc(all, func(d Description) bool {
		ownRepository, ownTag := Split(d.Name)
		return ownRepository == repository && ownTag == tag
	})
}

// With returns the descriptions with one more. It precedes those that would hide it.
func (all Descriptions) With(d Description) Descriptions {
	isWider := func(other Description) bool { return other.matches(d.Name) && hidesAllTags(other.Name, d.Name) }
	if i := slices.IndexFunc(all, isWider); i >= 0 {
		return slices.Concat(all[:i], Descriptions{d}, all[i:])
	}
	return slices.Concat(all, Descriptions{d})
}

// WithoutTag returns the name that matches every version of an image.
func WithoutTag(reference string) string {
	reference, _, _ = strings.Cut(reference, "@")
	if name, tag, found := strings.CutLast(reference, ":"); found && !strings.Contains(tag, "/") {
		return name
	}
	return reference
}
