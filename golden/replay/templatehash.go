package replay

import (
	"context"
	"fmt"

	"kuberow/golden/internal/varying"
)

// templateHashesSQL reads the first version of each object, so it includes those that a command has deleted.
const templateHashesSQL = `SELECT DISTINCT label.value
	FROM kv, json_each(iif(json_valid(kv.value), kv.value, '{}'), '$.metadata.labels') AS label
	WHERE (kv.key GLOB '/registry/replicasets/*' OR kv.key GLOB '/registry/controllerrevisions/*')
		AND kv.version = 1 AND label.key IN (?, ?, ?)`

// learnTemplateHashes does nothing on the user's own server, which gets only the commands' requests.
func (s *session) learnTemplateHashes(ctx context.Context) error {
	if s.cluster.running == nil {
		return nil
	}
	var hashes []string
	labels := varying.TemplateHashLabels
	err := s.cluster.running.Store().Reader().
		SelectContext(context.WithoutCancel(ctx), &hashes, templateHashesSQL, labels[0], labels[1], labels[2])
	if err != nil {
		return fmt.Errorf("read the hashes of pod templates: %w", err)
	}
	s.run.LearnTemplateHashes(hashes)
	return nil
}
