package server

import (
	"context"
	"fmt"
	"strings"

	"kuberow/api"
	"kuberow/api/admission"
	"kuberow/server/nodes"
	"kuberow/server/settings"
)

// plan is what follows from the settings. A new member makes it a second time, once it has the cluster's data.
type plan struct {
	config     *settings.Settings
	nodes      nodes.Provider
	keys       *credentials
	encryption *encryptionKeys
}

// prepared is a start that nothing has rejected, and that has not yet changed anything.
type prepared struct {
	*plan
	life    *lifecycle
	flags   settings.Flags
	sources *sources
	ports   *ports
	audit   *api.Audit // nil if auditing is off
}

// prepare does everything that can reject a flag, a file or a port. What it creates is removed if the start fails.
func prepare(ctx context.Context, life *lifecycle, config Config, historical bool) (_ *prepared, err error) {
	dataDir := config.DataDir
	if config.Ephemeral {
		if dataDir, err = createEphemeralDir(life); err != nil {
			return nil, err
		}
	}
	p := &prepared{life: life, flags: config.flags(dataDir, historical)}
	if err := p.flags.Validate(); err != nil {
		return nil, err
	}
	stored, err := inspect(ctx, life, &p.flags)
	if err != nil {
		return nil, err
	}
	resolved, err := settings.Resolve(p.flags, stored, settings.ThisHost{})
	if err != nil {
		return nil, err
	}
	if err := checkMember(resolved); err != nil {
		return nil, err
	}
	if p.sources, err = newSources(resolved); err != nil {
		return nil, err
	}
	if p.plan, err = makePlan(ctx, life, resolved, p.sources); err != nil {
		return nil, err
	}
	if p.ports, err = bindPorts(ctx, life, p.config, p.keys.pki); err != nil {
		return nil, err
	}
	if err := createDataDir(life, dataDir); err != nil {
		return nil, err
	}
	p.audit, err = openAuditLog(life, p.config)
	return p, err
}

// makePlan chooses the nodes, and reads the files that the settings name.
func makePlan(ctx context.Context, life *lifecycle, resolved *settings.Settings, src *sources) (_ *plan, err error) {
	defer func() { err = blameRemembered(resolved, err) }()
	if err := checkAdmission(resolved); err != nil {
		return nil, err
	}
	p := &plan{}
	if p.encryption, err = loadEncryption(resolved); err != nil {
		return nil, err
	}
	if p.nodes, p.config, err = nodes.Choose(ctx, resolved, life.log); err != nil {
		return nil, err
	}
	p.keys, err = loadCredentials(p.config, src, life.log)
	return p, err
}

func checkAdmission(config *settings.Settings) error {
	_, err := admission.Default(admission.Options{
		Enable: config.EnableAdmissionPlugins, Disable: config.DisableAdmissionPlugins,
		ConfigFile: config.AdmissionConfigFile,
	})
	if err != nil {
		return settings.WrongFlag("%v", err)
	}
	return nil
}

// blameRemembered explains an error that names a flag which the user did not pass.
func blameRemembered(config *settings.Settings, err error) error {
	for _, flag := range config.Memory.Recalled {
		if err != nil && strings.Contains(err.Error(), "--"+flag.Name) {
			return fmt.Errorf("%w (the cluster remembers --%s; pass another value, or '' to forget it)", err, flag.Name)
		}
	}
	return err
}
