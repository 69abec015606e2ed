package admission

// --admission-control-config-file. k8s.io/apiserver has a reader for it, but that one exits the process if a plugin's
// file is missing.

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apiserverv1 "k8s.io/apiserver/pkg/apis/apiserver/v1"
	"sigs.k8s.io/yaml"

	"kuberow/internal/base/yamllimit"
)

var errNoConfig = errors.New("the plugin is enabled, but has no configuration")

// configure passes each plugin its entry of the file, or nil if it has none.
func configure(plugins []Plugin, o Options) error {
	read := o.ReadFile
	if read == nil {
		read = os.ReadFile
	}
	entries, err := readConfigFile(read, o.ConfigFile)
	if err != nil {
		return err
	}
	for _, p := range plugins {
		data, err := configOf(read, p.Name, entries, filepath.Dir(o.ConfigFile))
		hasLoader := p.Name == "ImagePolicyWebhook" && o.ImagePolicyClient != nil
		readsKubeconfig := strings.HasSuffix(p.Name, "Webhook") && !hasLoader
		if data != nil && o.ReadFile != nil && readsKubeconfig { // client-go would read the host's
			err = errors.New("a kubeconfig file can be used only with kuberow serve --admission-control-config-file")
		}
		if err == nil {
			err = yamllimit.Check(data)
		}
		if err == nil && p.configure != nil {
			err = p.configure(data)
		} else if data != nil && o.Logger != nil {
			o.Logger.Warn("--admission-control-config-file: ignoring unsupported configuration", "plugin", p.Name)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", p.Name, err)
		}
	}
	return nil
}

type readFunc = func(name string) ([]byte, error)

func readConfigFile(read readFunc, path string) ([]apiserverv1.AdmissionPluginConfiguration, error) {
	if path == "" {
		return nil, nil
	}
	data, err := read(path)
	if err != nil {
		return nil, err
	}
	var fields map[string]any
	if err := yamllimit.Unmarshal(data, &fields); err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	// Two plugins predate AdmissionConfiguration, and their own file may stand in for it.
	if fields["kind"] == nil && (fields["imagePolicy"] != nil || fields["podNodeSelectorPluginConfig"] != nil) {
		return []apiserverv1.AdmissionPluginConfiguration{
			{Name: "ImagePolicyWebhook", Path: filepath.Base(path)},
			{Name: "PodNodeSelector", Path: filepath.Base(path)},
		}, nil
	}
	var config apiserverv1.AdmissionConfiguration
	err = checkKind(data, "AdmissionConfiguration", "apiserver.config.k8s.io/v1", "apiserver.k8s.io/v1alpha1")
	if err == nil {
		err = yaml.UnmarshalStrict(data, &config)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return config.Plugins, nil
}

// configOf returns a plugin's embedded configuration, or else the file that its entry names, relative to dir.
func configOf(
	read readFunc, name string, entries []apiserverv1.AdmissionPluginConfiguration, dir string,
) ([]byte, error) {
	for _, entry := range entries {
		switch {
		case entry.Name != name:
		case entry.Configuration != nil:
			return entry.Configuration.Raw, nil
		case filepath.IsAbs(entry.Path) || strings.HasPrefix(entry.Path, "/"):
			return read(entry.Path)
		case entry.Path != "":
			return read(filepath.ToSlash(filepath.Join(dir, entry.Path)))
		}
	}
	return nil, nil
}

func checkKind(data []byte, kind string, versions ...string) error {
	var got metav1.TypeMeta
	if err := yaml.Unmarshal(data, &got); err != nil {
		return err
	}
	if got.Kind != kind || !slices.Contains(versions, got.APIVersion) {
		return fmt.Errorf("expected kind %s and apiVersion %s, got %q and %q",
			kind, versions[0], got.Kind, got.APIVersion)
	}
	return nil
}

// decodeConfig reads a plugin's own Configuration kind. As upstream, it ignores unknown fields.
func decodeConfig[T any](data []byte, group string, into *T) error {
	if err := checkKind(data, "Configuration", group+".admission.k8s.io/v1alpha1"); err != nil {
		return err
	}
	return yaml.Unmarshal(data, into)
}
