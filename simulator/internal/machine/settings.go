package machine

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kuberow/simulator/internal/componentconfig"
)

// The kubelet's authorization modes.
const alwaysAllow, webhook = "AlwaysAllow", "Webhook"

// settings is the part of a KubeletConfiguration that has an effect.
type settings struct {
	APIVersion, Kind          string
	Anonymous                 bool
	AuthorizationMode         string
	ClientCAFile              string
	ClusterDNS                []string
	ClusterDomain             string
	ContainerRuntimeEndpoint  string
	HealthzPort, ReadOnlyPort uint16
	MaxPods                   uint32
	StaticPodPath             string

	connected, trustsAPI bool
}

// setting is a field of settings, with its path in the file and the flag that overrides it.
type setting struct {
	path, flag string
	field      any
}

func (s *settings) all() []setting {
	return []setting{
		{"apiVersion", "", &s.APIVersion},
		{"kind", "", &s.Kind},
		{"authentication.anonymous.enabled", "anonymous-auth", &s.Anonymous},
		{"authentication.x509.clientCAFile", "client-ca-file", &s.ClientCAFile},
		{"authorization.mode", "authorization-mode", &s.AuthorizationMode},
		{"clusterDNS", "cluster-dns", &s.ClusterDNS},
		{"clusterDomain", "cluster-domain", &s.ClusterDomain},
		{"containerRuntimeEndpoint", "container-runtime-endpoint", &s.ContainerRuntimeEndpoint},
		{"healthzPort", "healthz-port", &s.HealthzPort},
		{"maxPods", "max-pods", &s.MaxPods},
		{"readOnlyPort", "read-only-port", &s.ReadOnlyPort},
		{"staticPodPath", "pod-manifest-path", &s.StaticPodPath},
	}
}

// fixedSettings are in the original file, as JSON. They get a note only if they are changed.
var fixedSettings = map[string]string{
	"authentication.webhook.cacheTTL": `"0s"`,
	"authentication.webhook.enabled":  "true",
	"cgroupDriver":                    `"systemd"`,
	"rotateCertificates":              "true",
}

func (m *Machine) loadSettings(flags map[string]string) (*settings, error) {
	s := &settings{HealthzPort: 10248}
	name, hasFile := flags["config"]
	if !hasFile { // upstream's flags have older defaults than its file
		s.Anonymous = true
		s.AuthorizationMode = alwaysAllow
		s.ReadOnlyPort = 10255
	} else if err := m.readSettings(name, s); err != nil {
		return nil, fmt.Errorf("failed to load kubelet config file %s: %w", name, err)
	}
	s.AuthorizationMode = cmp.Or(s.AuthorizationMode, webhook)
	s.ContainerRuntimeEndpoint = cmp.Or(s.ContainerRuntimeEndpoint, runtimeSocket)
	s.MaxPods = cmp.Or(s.MaxPods, 110)
	if err := m.applyFlags(maps.Clone(flags), s); err != nil {
		return nil, err
	}
	if s.AuthorizationMode != webhook && s.AuthorizationMode != alwaysAllow {
		return nil, fmt.Errorf("unknown authorization mode %s", s.AuthorizationMode)
	}
	return s, nil
}

func (m *Machine) readSettings(name string, s *settings) error {
	data, err := m.read(name)
	if err != nil {
		return err
	}
	file, err := componentconfig.ParseKubelet(data)
	if err != nil {
		return err
	}
	for _, one := range s.all() {
		if value, ok := file.Values[one.path]; ok {
			if err := json.Unmarshal(value, one.field); err != nil {
				return fmt.Errorf("%s: %w", one.path, err)
			}
			delete(file.Values, one.path)
		}
	}
	if s.Kind != "KubeletConfiguration" || s.APIVersion != "kubelet.config.k8s.io/v1beta1" {
		return fmt.Errorf("no kind %q is registered for version %q", s.Kind, s.APIVersion)
	}
	for _, path := range file.Unknown {
		m.note(path + " in " + name + " is an unknown field, which a real kubelet skips too")
	}
	for _, path := range slices.Sorted(maps.Keys(file.Values)) {
		if string(file.Values[path]) != fixedSettings[path] {
			m.ignore(path + " in " + name)
		}
	}
	return nil
}

// applyFlags consumes flags.
func (m *Machine) applyFlags(flags map[string]string, s *settings) error {
	for _, one := range s.all() {
		value, given := flags[one.flag]
		if !given {
			continue
		}
		delete(flags, one.flag)
		switch field := one.field.(type) {
		case *string:
			*field = value
		case *[]string:
			*field = strings.Split(value, ",")
		default:
			if _, err := fmt.Sscan(value, field); err != nil {
				return fmt.Errorf("invalid argument %q for --%s: %w", value, one.flag, err)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(flags)) {
		if name != "config" && name != "kubeconfig" {
			m.ignore("the flag --" + name)
		}
	}
	return nil
}
