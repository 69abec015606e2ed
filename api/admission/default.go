package admission

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"k8s.io/client-go/rest"

	"kuberow/api/admission/dynamic"
	"kuberow/api/auth"
)

// Options of the built-in plugins.
type Options struct {
	Source auth.Source // the store
	// Dynamic is what webhooks and policies need beside it.
	Dynamic dynamic.Config
	// Enable and Disable are --enable-admission-plugins and --disable-admission-plugins.
	Enable, Disable []string
	// ConfigFile is --admission-control-config-file.
	ConfigFile string
	// ReadFile, if set, reads ConfigFile and the files that it names from somewhere other than this machine.
	ReadFile func(name string) ([]byte, error)
	// ImagePolicyClient, if set, loads the kubeconfig of ImagePolicyWebhook, which ReadFile alone does not allow.
	ImagePolicyClient func(kubeconfig string) (*rest.Config, error)
	// Now is the clock of rate limits and caches. The default is time.Now.
	Now func() time.Time
	// Logger reports settings that have no effect. It may be nil.
	Logger *slog.Logger
}

// deprecated are upstream's plugins that kuberow does not have.
var deprecated = []string{"AlwaysAdmit", "AlwaysDeny"}

// Default gives the plugins that are on, in kube-apiserver's order.
func Default(o Options) ([]Plugin, error) {
	all := plugins(o, newLookup(o.Source))
	var names []string
	for _, p := range all {
		names = append(names, p.Name)
	}
	const flags = "--enable-admission-plugins, --disable-admission-plugins"
	for _, name := range slices.Concat(o.Enable, o.Disable) {
		if slices.Contains(deprecated, name) {
			return nil, fmt.Errorf("%s: admission plugin %q is deprecated and not supported; remove it", flags, name)
		}
		if !slices.Contains(names, name) {
			return nil, fmt.Errorf("%s: unknown admission plugin %q; available plugins: %s",
				flags, name, strings.Join(names, ", "))
		}
	}
	all = slices.DeleteFunc(all, func(p Plugin) bool {
		return slices.Contains(o.Disable, p.Name) || p.optional && !slices.Contains(o.Enable, p.Name)
	})
	if err := configure(all, o); err != nil {
		return nil, fmt.Errorf("--admission-control-config-file: %w", err)
	}
	return all, nil
}

// plugins lists all of them. ResourceQuota is last: what it charges should not be refused afterwards.
func plugins(o Options, l *lookup) []Plugin {
	optional := func(p Plugin) Plugin {
		p.optional = true
		return p
	}
	clock := passiveClock(o.Now)
	if clock == nil {
		clock = time.Now
	}
	all := []Plugin{
		optional(namespaceAutoProvision(l)),
		namespaceLifecycle(l),
		optional(namespaceExists(l)),
		optional(limitPodHardAntiAffinityTopology()),
		limitRanger(l),
		serviceAccount(l),
		nodeRestriction(),
		taintNodesByCondition(),
		optional(alwaysPullImages()),
		optional(imagePolicyWebhook(clock, o.ImagePolicyClient)),
		podSecurity(l),
		optional(podNodeSelector(l)),
		priority(l),
		defaultTolerationSeconds(),
		optional(podTolerationRestriction(l)),
		optional(eventRateLimit(clock)),
		optional(extendedResourceToleration()),
		defaultStorageClass(),
		storageObjectInUseProtection(),
		{Name: "PodGroupProtection"}, // idle, as upstream: PodGroups are behind a feature gate that is off
		optional(ownerReferencesPermissionEnforcement(o.Dynamic.Registry)),
		persistentVolumeClaimResize(),
		runtimeClass(),
		certificateApproval(),
		certificateSigning(),
		clusterTrustBundleAttest(),
		certificateSubjectRestriction(),
		defaultIngressClass(),
		optional(denyServiceExternalIPs()),
		podTopologyLabels(),
		nodeDeclaredFeatures(),
		podResize(),
	}
	return append(append(all, dynamicPlugins(o, l)...), resourceQuota(l))
}

// passiveClock adapts Options.Now to the clock interfaces of the Kubernetes libraries.
type passiveClock func() time.Time

func (c passiveClock) Now() time.Time                  { return c() }
func (c passiveClock) Since(t time.Time) time.Duration { return c().Sub(t) }
