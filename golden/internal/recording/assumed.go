package recording

import (
	"fmt"
	"slices"
	"strings"

	"kuberow/internal/model/imagemodel"
)

// A file names the images whose init containers and Helm hooks succeed if the simulator cannot run them.

const (
	assumeHeader = "# assume-success: "
	readyMode    = "ready" // assumes every success, so it needs no such line
)

func succeeding(name string) imagemodel.Descriptions {
	return imagemodel.Descriptions{{Name: name, TaskExitCode: new(0)}}
}

func (f *File) assume(name string) error {
	if succeeding(name).Validate() != nil {
		return fmt.Errorf("assume-success needs one image, such as team/migrate, not %.80q", name)
	}
	f.Assumed = append(f.Assumed, name)
	return nil
}

// Assumes reports whether one of the file's lines matches an image.
func (f *File) Assumes(image string) bool {
	return slices.ContainsFunc(f.Assumed, func(name string) bool {
		_, matches := succeeding(name).TaskExitCode(image)
		return matches
	})
}

// AssumeWritten is for commands that ran on the user's own server, which does not show what replay's simulator can
// run. It adds the images of the init containers and hooks that the commands have written.
func (f *File) AssumeWritten(isHelmTest func(hook string) bool) {
	if f.Simulation == readyMode || f.OnDocker {
		return
	}
	for _, s := range f.Steps {
		for _, r := range s.requests {
			for _, image := range r.setupImages(isHelmTest) {
				if !f.Assumes(image) {
					_ = f.assume(imagemodel.WithoutTag(image)) // a mask is no name
				}
			}
		}
	}
}

// setupImages returns the images of init containers outside Jobs and tests, and those of other hooks.
func (r *request) setupImages(isHelmTest func(hook string) bool) (images []string) {
	hook := r.field(`metadata.annotations["helm.sh/hook"]`)
	isJob := slices.Contains([]string{"jobs", "cronjobs"}, r.target().resource)
	if isHelmTest(hook) || isJob && hook == "" {
		return nil
	}
	for _, l := range r.sent {
		isSetup := hook != "" || strings.Contains(l.key, ".initContainers[")
		if isSetup && strings.HasSuffix(l.key, "].image") {
			images = append(images, l.text)
		}
	}
	return images
}
