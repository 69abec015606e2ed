package machine

import (
	"cmp"
	"fmt"
	"path"

	"kuberow/internal/base/yamllimit"
	"kuberow/internal/model/nodeos"
)

// maxDuplicates bounds the warnings of one node, which travel in HTTP headers.
const maxDuplicates = 4

// Duplicates returns a warning for each manifest that defines the same pod as an earlier one, as a backup does.
// The kubelet here always runs the first, because switching etcd to an old copy would replace the cluster's objects.
func (m *Machine) Duplicates(manifests []nodeos.File) (warnings []string) {
	first := map[string]string{}
	for _, file := range manifests {
		var pod struct {
			Metadata struct{ Namespace, Name string }
		}
		if yamllimit.Unmarshal(file.Data, &pod) != nil || pod.Metadata.Name == "" {
			continue // the kubelet reports it
		}
		key := cmp.Or(pod.Metadata.Namespace, "default") + "/" + pod.Metadata.Name
		if first[key] == "" {
			first[key] = file.Path
		} else if len(warnings) < maxDuplicates {
			warnings = append(warnings, fmt.Sprintf("%s and %s on %s define the same static pod; a real kubelet may "+
				"run either, so keep backups in another directory", path.Base(first[key]), path.Base(file.Path), m.Name))
		}
	}
	return warnings
}
