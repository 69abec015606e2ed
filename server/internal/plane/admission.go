package plane

import (
	"errors"
	"slices"

	"k8s.io/client-go/rest"

	"kuberow/api/admission"
	"kuberow/internal/model/nodeos"
)

// Admission returns plugins that follow the API server's manifest. standard are those that options give.
func (p *Components) Admission(options admission.Options, standard []admission.Plugin) []admission.Plugin {
	if p == nil {
		return standard
	}
	p.admission = options
	p.standard = standard
	p.plugins.Store(&standard)
	each := func(stage func(*admission.Plugin) func(*admission.Attributes) error) func(*admission.Attributes) error {
		return func(a *admission.Attributes) error {
			plugins := *p.plugins.Load()
			for i := range plugins {
				if admit := stage(&plugins[i]); admit != nil {
					if err := admit(a); err != nil {
						return err
					}
				}
			}
			return nil
		}
	}
	return []admission.Plugin{{
		Name:     "Manifest",
		Mutate:   each(func(p *admission.Plugin) func(*admission.Attributes) error { return p.Mutate }),
		Validate: each(func(p *admission.Plugin) func(*admission.Attributes) error { return p.Validate }),
	}, {Name: "AddOnHints", Validate: warnAboutAddOns}}
}

// configureAdmission adds the manifest's flags to the server's own.
func (p *Components) configureAdmission(run *nodeos.Run) error {
	const nodeRestriction = "NodeRestriction" // on by default in kuberow, but upstream only through kubeadm's flag
	enable := list(run.Flags["enable-admission-plugins"])
	disable := list(run.Flags["disable-admission-plugins"])
	file := run.Flags["admission-control-config-file"]
	o := p.admission
	if file == "" && disable == nil && slices.Equal(enable, []string{nodeRestriction}) {
		p.plugins.Store(&p.standard)
		return nil
	}
	if i := slices.IndexFunc(enable, func(name string) bool { return slices.Contains(disable, name) }); i >= 0 {
		return errors.New(enable[i] + " is in both --enable-admission-plugins and --disable-admission-plugins")
	}
	if !slices.Contains(enable, nodeRestriction) {
		disable = append(disable, nodeRestriction)
	}
	o.Enable = slices.Concat(o.Enable, enable)
	o.Disable = slices.Concat(o.Disable, disable)
	if file != "" {
		o.ConfigFile = file
		o.ReadFile = run.ReadFile
		o.ImagePolicyClient = func(name string) (*rest.Config, error) { return imagePolicyClient(run, name) }
	}
	plugins, err := admission.Default(o)
	if err == nil {
		p.plugins.Store(&plugins)
	}
	return err
}
