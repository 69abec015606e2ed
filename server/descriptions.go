package server

import (
	"errors"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/admission"
	"kuberow/internal/model/imagemodel"
	"kuberow/server/settings"
)

// descriptionCheck rejects descriptions of images that would have no effect, whichever client writes them.
func (a *apiServer) descriptionCheck() admission.Plugin {
	return admission.Plugin{Name: "ImageDescriptions", Validate: func(request *admission.Attributes) error {
		if request.Namespace != imagemodel.ConfigMapNamespace || request.Name != imagemodel.ConfigMapName {
			return nil
		}
		text := descriptionsIn(request.Object)
		if text == "" || text == descriptionsIn(request.Old) {
			return nil
		}
		forbid := func(reason string) error {
			return apierrors.NewForbidden(corev1.Resource("configmaps"), request.Name, errors.New(reason))
		}
		switch {
		case a.config.Graded:
			return forbid("in a lab, only its author can describe images")
		case a.config.Runtime != settings.Simulated && a.leader.Simulator.Load() == nil:
			return forbid("this cluster runs real containers, so descriptions of images have no effect")
		}
		if _, err := imagemodel.ParseDescriptions(text); err != nil {
			return apierrors.NewBadRequest("invalid descriptions of images: " + err.Error())
		}
		return nil
	}}
}

func descriptionsIn(object runtime.Object) string {
	if configMap, ok := object.(*corev1.ConfigMap); ok && configMap != nil {
		return configMap.Data[imagemodel.DescriptionsKey]
	}
	return ""
}
