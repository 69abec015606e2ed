package simulator

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"kuberow/internal/model/imagemodel"
	"kuberow/simulator/internal/kernel"
)

// ReadDescriptions applies what the cluster's users have stated about images, to running containers too. If that
// cannot be read, nothing is stated, so containers wait.
func (r *Runtime) ReadDescriptions(ctx context.Context) {
	stored, err := r.storedDescriptions(ctx)
	if err != nil {
		r.config.Logger.Warn("failed to read the descriptions of images", "error", err)
	}
	r.kernel.Do(func() {
		r.descriptions = slices.Concat(r.config.Images, stored)
		for _, id := range slices.Sorted(maps.Keys(r.containers)) {
			if c := r.containers[id]; c.running() {
				c.redescribe()
			}
		}
	})
}

func (r *Runtime) storedDescriptions(ctx context.Context) (imagemodel.Descriptions, error) {
	if r.config.Reader == nil || r.config.Graded {
		return nil, nil
	}
	object, err := r.config.Reader.Get(ctx, corev1.Resource("configmaps"),
		imagemodel.ConfigMapNamespace, imagemodel.ConfigMapName)
	if err != nil && !apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("read the ConfigMap %s: %w", imagemodel.ConfigMapName, err)
	}
	configMap, found := object.(*corev1.ConfigMap)
	if !found || configMap == nil {
		return nil, nil
	}
	all, err := imagemodel.ParseDescriptions(configMap.Data[imagemodel.DescriptionsKey])
	if err != nil {
		return nil, fmt.Errorf("parse the ConfigMap %s: %w", imagemodel.ConfigMapName, err)
	}
	return all, nil
}

// redescribe ends a wait, or exchanges a stand-in. A program that the simulator runs is never interrupted.
func (c *container) redescribe() {
	r := c.pod.runtime
	was := c.image.Description
	isStandIn := c.assumed != "" || c.isDescribed() && !c.image.Known
	c.image.Description = c.ownDescription()
	c.acceptResult()
	isEnding := c.planned != nil || c.signaled
	if !isStandIn || isEnding || c.suspended || c.processes == nil || reflect.DeepEqual(was, c.image.Description) {
		return
	}
	if c.NotSimulated != "" || c.hasUnknownResult() {
		return
	}
	retired := c.processes
	c.renewProcesses()
	retired.Kill(kernel.Exit{})
	r.kernel.Run() // frees its ports
	c.pinned = r.config.KeepReady
	c.planExit()
	c.pod.markChanged()
	switch {
	case c.isDescribed() && !c.isDescribedTask():
		c.startDescribed()
	case c.assumed == "":
		c.fallBack("the image " + c.Image)
	default:
		c.fallBack(c.assumed)
	}
}
