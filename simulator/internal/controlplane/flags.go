package controlplane

import (
	"bytes"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/componentconfig"
	"kuberow/simulator/internal/kernel"
)

// applied lists the flags whose values take effect. Changing any other flag leads to a warning.
var applied = map[string][]string{
	nodeos.Etcd: {"data-dir", "listen-client-urls"},
	nodeos.APIServer: {
		"admission-control-config-file", "disable-admission-plugins", "enable-admission-plugins",
		"encryption-provider-config", "etcd-servers", "secure-port",
		"anonymous-auth", "audit-log-path", "audit-policy-file", "authorization-mode", "token-auth-file",
		"event-ttl", "profiling", "service-node-port-range",
	},
	nodeos.ControllerManager: {"controllers"},
}

// required lists the flags of the original manifests without which a component cannot serve this cluster.
var required = map[string][]string{
	nodeos.Etcd: {
		"cert-file", "data-dir", "key-file", "listen-client-urls", "peer-cert-file", "peer-key-file", "trusted-ca-file",
	},
	nodeos.APIServer: {
		"client-ca-file", "etcd-cafile", "etcd-certfile", "etcd-keyfile", "etcd-servers", "service-account-key-file",
		"service-account-signing-key-file", "tls-cert-file", "tls-private-key-file",
	},
	nodeos.ControllerManager: {"kubeconfig"},
	nodeos.Scheduler:         {"kubeconfig"},
}

// checkFlags returns why the component cannot start, or else a warning for each flag that has no effect.
func (pl *Plane) checkFlags(c *component, p *kernel.Process, flags map[string]string) (ignored []string, err error) {
	for _, name := range slices.Sorted(maps.Keys(flags)) {
		value := flags[name]
		original := c.defaults[name]
		switch {
		case isRanges(original) && !isRanges(value):
			err = fmt.Errorf("invalid argument %q for the flag --%s", value, name)
		case pl.files[original] != nil:
			if err := pl.checkFile(c, p, flags, name); err != nil {
				return nil, fmt.Errorf("--%s: %w", name, err)
			}
		case value != original && !slices.Contains(applied[c.name], name):
			ignored = append(ignored, fmt.Sprintf("%s ignores --%s=%s, which is not simulated", c.name, name, value))
			if strings.HasPrefix(value, "/") && (strings.HasSuffix(name, "file") || strings.HasSuffix(name, "config")) {
				_, err = readFile(p, value)
			}
		}
		if err != nil {
			return nil, err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.defaults)) {
		original := c.defaults[name]
		switch _, given := flags[name]; {
		case given:
		case slices.Contains(required[c.name], name) && flags["config"] == "": // that file can name the kubeconfig
			return nil, fmt.Errorf("--%s must be specified", name)
		case slices.Contains(applied[c.name], name):
		default:
			ignored = append(ignored, fmt.Sprintf("%s still runs with --%s=%s", c.name, name, original))
		}
	}
	return ignored, nil
}

// hasMostFlags reports whether a command sets more than half of the component's original flags.
func (c *component) hasMostFlags(command []string) bool {
	shared := 0
	for name := range c.defaults {
		if slices.ContainsFunc(command, func(arg string) bool { return strings.HasPrefix(arg, "--"+name+"=") }) {
			shared++
		}
	}
	return 2*shared > len(c.defaults)
}

// isRanges reports whether a value is a list of CIDRs, which upstream declares as a plain string.
func isRanges(value string) bool {
	return !slices.ContainsFunc(strings.Split(value, ","), func(item string) bool {
		_, err := netip.ParsePrefix(item)
		return err != nil
	})
}

// checkFile accepts a certificate, key or kubeconfig at any path, if it means the same as the original file.
func (pl *Plane) checkFile(c *component, p *kernel.Process, flags map[string]string, flag string) error {
	name := flags[flag]
	original := c.defaults[flag]
	content, err := readFile(p, name)
	switch {
	case err != nil:
		return err
	case strings.HasSuffix(original, ".conf"):
		if err := pl.checkKubeconfig(c, p, content); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	case !pl.holds(content, original):
		return pl.credentialError(c, p, flags, flag)
	}
	return nil
}

// holds reports whether content includes an original file. PEM allows comments and further certificates around it.
func (pl *Plane) holds(content []byte, original string) bool {
	return bytes.Contains(content, bytes.TrimSpace(pl.files[original]))
}

func (pl *Plane) checkKubeconfig(c *component, p *kernel.Process, content []byte) error {
	config, err := componentconfig.ParseKubeconfig(content)
	if err != nil {
		return err
	}
	if err := config.Reach(pl.name, pl.node, "localhost", "127.0.0.1"); err != nil {
		return err
	}
	trusted := config.CAData == inlinePlaceholder+"ca.crt"
	if config.CAFile != "" {
		ca, err := readFile(p, config.CAFile)
		if err != nil {
			return err
		}
		trusted = pl.holds(ca, nodeos.CAFile)
	}
	own := inlinePlaceholder + c.name
	switch {
	case !trusted && !config.Insecure:
		return errUntrusted
	case strings.TrimSuffix(config.CertData, ".crt") != strings.TrimSuffix(config.KeyData, ".key"):
		return errKeyMismatch
	case config.CertData != own+".crt" || config.KeyData != own+".key":
		return fmt.Errorf("error retrieving resource lock kube-system/%[1]s: leases.coordination.k8s.io %[1]q is "+
			"forbidden (its user does not have the certificate and key of system:%[1]s)", c.name)
	}
	return nil
}

// readFile reads a file as the container sees it, so a missing mount is an error.
func readFile(p *kernel.Process, name string) ([]byte, error) {
	if !strings.HasPrefix(name, "/") {
		name = p.Dir + "/" + name
	}
	content, err := p.FS().ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("open %s: %s", name, strings.ToLower(err.Error()))
	}
	return content, nil
}
