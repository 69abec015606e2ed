package settings

import (
	"slices"
	"strings"

	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/controllers/scheduler"
	"kuberow/docker"
	"kuberow/server/metrics"
)

// HostPortsController opens the host's ports for Services and Ingresses.
const HostPortsController = "host-ports-controller"

// ControllersFor returns the controllers that every kind of node needs, with those of the kubelet in their place.
func ControllersFor(options controllers.Options, ofKubelet ...controllers.Controller) []controllers.Controller {
	withSystemPods := options.Fleet.Kubelet != nil
	newScheduler := scheduler.NewSampling
	if options.Fleet.Deterministic { // recordings depend on the placement
		newScheduler = scheduler.New
	}
	all := append(controllers.All(options), newScheduler())
	all = append(all, ofKubelet...)
	return append(all, metrics.Controller(withSystemPods))
}

// validateControllers checks --controllers against the names that a runtime has. For Auto, any runtime's do.
func (s *Settings) validateControllers(runtime Runtime) error {
	var all []controllers.Controller
	if runtime != None {
		all = ControllersFor(controllers.Options{}, controllers.Controller{Name: kubelet.Name})
		all = append(all, controllers.Controller{Name: HostPortsController})
	}
	anyRuntime := runtime == Auto || !s.Mode.Writable()
	if runtime == Docker || anyRuntime {
		all = append(all, docker.NewServiceProxy(nil).Controller())
	}
	if runtime == None || anyRuntime {
		all = append(all, ControllersFor(controllers.Options{RealNodes: true})...)
	}
	if _, err := controllers.Select(all, s.Controllers); err != nil {
		return WrongFlag("%v", err)
	}
	return nil
}

// Enables reports whether --controllers selects a controller.
func (s *Settings) Enables(name string) bool {
	// Select rejects names that are not in its list.
	items := slices.DeleteFunc(slices.Clone(s.Controllers), func(item string) bool {
		return item != "*" && !controllers.Named(strings.TrimPrefix(item, "-"), name)
	})
	selected, _ := controllers.Select([]controllers.Controller{{Name: name}}, items)
	return len(selected) > 0
}

// disablesKubelet reports whether --controllers names the kubelet with a minus, or leaves out one that would run.
func (s *Settings) disablesKubelet() bool {
	has := func(item string) bool { return slices.Contains(s.Controllers, item) }
	leftOut := !has("*") && !has("kubelet")
	return has("-kubelet") || leftOut && !s.hasRealNodes()
}
