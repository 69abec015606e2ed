package cli

import (
	"context"
	"sync/atomic"

	"kuberow/golden/wire"
	"kuberow/internal/model/imagemodel"
	"kuberow/server"
	"kuberow/walkthrough/inspect/diagnose"
)

// simulationWatch learns how the simulator may have kept a replay's command from succeeding.
type simulationWatch struct {
	placeholder atomic.Pointer[string]
}

// noteGuess remembers the latest image whose placeholder answered or refused a client.
func (w *simulationWatch) noteGuess(g imagemodel.Guess) {
	if g.Kind == imagemodel.GuessedResponse && !g.Probe || g.Kind == imagemodel.GuessedClosedPort {
		w.placeholder.Store(&g.Image)
	}
}

const simulationFactsSQL = `
	SELECT
		EXISTS (SELECT * FROM live AS crd JOIN live AS o ON crd.name = o.resource || '.' || o.api_group
			WHERE crd.resource = 'customresourcedefinitions'),
		EXISTS (SELECT * FROM live JOIN kv USING (id) WHERE resource = 'pods'
			AND json_extract(value, '$.spec.restartPolicy') <> 'Always'
			AND json_extract(value, '$.status.phase') = 'Running')`

func (w *simulationWatch) facts(ctx context.Context, running *server.Cluster) (wire.Facts, error) {
	var facts wire.Facts
	if image := w.placeholder.Load(); image != nil {
		facts.Placeholder = *image
	}
	report, err := diagnose.Run(ctx, running.Database(), diagnose.Options{})
	if err != nil {
		return facts, err
	}
	facts.Explained = len(report.Findings)+len(report.Waiting) > 0
	row := running.Database().QueryRowContext(ctx, simulationFactsSQL)
	err = row.Scan(&facts.CustomResources, &facts.RunningTest)
	return facts, err
}
