package play

import (
	"context"
	"fmt"
	"os"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/server"
)

// reportFailures tells the student at once when a server stops by itself. Its log is discarded.
func (d *Desk) reportFailures() {
	open, closing := context.WithCancel(context.Background())
	d.closing = closing
	for _, m := range d.members {
		go func() {
			select {
			case <-open.Done():
			case <-m.Failed(): // the terminal may be in raw mode
				fmt.Fprintf(os.Stderr, "\r\nkuberow: %v\r\nThe cluster has stopped. Type exit first.\r\n",
					server.Failure(m.Cluster))
			}
		}()
	}
}

// reportRestartedScripts names the pods whose result a resume may change: their scripts run once, and were under way.
func (d *Desk) reportRestartedScripts(ctx context.Context) {
	if len(d.members) == 0 || d.members[0].began == 0 {
		return
	}
	var pods []string
	err := d.Cluster().Store().TableReader().SelectContext(ctx, &pods, `
		WITH restarted AS (
			SELECT DISTINCT (value ->> '$.involvedObject.namespace') || '/' || (value ->> '$.involvedObject.name') AS pod
			FROM kv WHERE mod_revision > ? AND key GLOB '/registry/events/*' AND json_valid(value)
				AND value ->> '$.reason' = 'SimulationRestarted' AND value ->> '$.message' LIKE '%starts again%')
		SELECT pod FROM restarted JOIN live ON live.key = '/registry/pods/' || pod JOIN kv USING (id)
		WHERE value ->> '$.spec.restartPolicy' <> 'Always' ORDER BY pod`, d.members[0].began)
	if err == nil && len(pods) > 0 { // in any case, the pods have events
		fmt.Fprintf(os.Stderr, "The scripts of these pods were interrupted, and run again from the beginning: %s\n",
			screen.Plain(strings.Join(pods, ", ")))
	}
}
