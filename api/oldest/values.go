package oldest

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// A setting is a field's value in a request.
type setting struct {
	resource, field string
	value           any
}

func (s setting) text() string { return fmt.Sprint(s.value) }

// A valueRule describes the values of an old field that only a feature gate allows. Upstream states these only in
// its validation code, so the rules are not generated. The versions of their gates are.
type valueRule struct {
	gate    string
	what    string
	matches func(setting) bool
}

var (
	serviceName = valueRule{"RelaxedServiceNameValidation", "a Service name that starts with a digit", namesNewService}
	envName     = valueRule{"RelaxedEnvironmentVariableValidation", "a name with these characters", isNewEnvName}
	scaleToZero = oneOf("HPAScaleToZero", "0")
	preferSame  = oneOf("PreferSameTrafficDistribution", "PreferSameZone", "PreferSameNode")
	restartAll  = oneOf("RestartAllContainersOnContainerExits", "RestartAllContainers")
)

// valueRules has the same keys as the fields of facts.txt.
var valueRules = map[string]valueRule{
	"meta/v1.ObjectMeta.name":                  serviceName,
	"meta/v1.ObjectMeta.generateName":          serviceName,
	"networking/v1.IngressServiceBackend.name": serviceName,
	"core/v1.ServiceSpec.trafficDistribution":  preferSame,

	"autoscaling/v1.HorizontalPodAutoscalerSpec.minReplicas": scaleToZero,
	"autoscaling/v2.HorizontalPodAutoscalerSpec.minReplicas": scaleToZero,

	"core/v1.EnvVar.name":                 envName,
	"core/v1.EnvFromSource.prefix":        envName,
	"core/v1.ContainerRestartRule.action": restartAll,

	"core/v1.Container.restartPolicy": {"ContainerRestartRules", "any use but a sidecar", isNewRestartPolicy},
	"core/v1.PodDNSConfig.searches":   {"RelaxedDNSSearchValidation", `"." or an underscore`, hasNewSearchDomain},

	"apps/v1.StatefulSetUpdateStrategy.type":         oneOf("StatefulSetRecreateStrategy", "Recreate"),
	"authentication/v1.BoundObjectReference.kind":    oneOf("ServiceAccountTokenNodeBinding", "Node"),
	"core/v1.PodSecurityContext.seLinuxChangePolicy": oneOf("SELinuxMount", "MountOption"),
	"core/v1.SleepAction.seconds":                    oneOf("PodLifecycleSleepActionAllowZero", "0"),
}

func (w *walker) checkValue(id string, s setting, floor Version) {
	rule, ok := valueRules[id]
	if !ok {
		return
	}
	if gate := w.facts.gates[rule.gate]; gate.enabled > floor && rule.matches(s) {
		w.uses = append(w.uses, use{s.field, rule.what + " " + gate.explain(w.oldest)})
	}
}

func oneOf(gate string, values ...string) valueRule {
	return valueRule{gate, "the value " + strings.Join(values, " or "), func(s setting) bool {
		return slices.Contains(values, s.text())
	}}
}

func namesNewService(s setting) bool {
	isName := s.resource == "services" || strings.HasSuffix(s.field, "service.name")
	return isName && strings.IndexAny(s.text(), "0123456789") == 0
}

func isNewEnvName(s setting) bool { return len(validation.IsEnvVarName(s.text())) > 0 }

func isNewRestartPolicy(s setting) bool {
	isSidecar := strings.Contains(s.field, "initContainers[") && s.value == "Always"
	return !isSidecar
}

func hasNewSearchDomain(s setting) bool {
	domains, _ := s.value.([]any)
	if added, ok := s.value.(map[string]any); ok { // by a JSON patch
		for _, domain := range added {
			domains = append(domains, domain)
		}
	}
	return slices.ContainsFunc(domains, func(domain any) bool {
		return domain == "." || strings.Contains(fmt.Sprint(domain), "_")
	})
}

// neutralValues ask for what a version does anyway while the field's gate is off. Clients get some of them as
// defaults, and send them back when they copy an object.
var neutralValues = map[string]string{
	"apps/v1.RollingUpdateStatefulSetStrategy.maxUnavailable": "1",
	"core/v1.GRPCAction.mode":                                 "Plaintext",
	"core/v1.HTTPGetAction.protocol":                          "HTTP1",
	"core/v1.PodSpec.hostUsers":                               "true",
	"core/v1.SecurityContext.procMount":                       "Default",
}

// hasNoEffect reports whether the oldest version drops a neutral value, and so does what the client asked for.
func (w *walker) hasNoEffect(id string, value any) bool {
	neutral, ok := neutralValues[id]
	isRefused := w.strict && w.facts.fields[id].added > w.oldest
	return ok && fmt.Sprint(value) == neutral && !isRefused
}
