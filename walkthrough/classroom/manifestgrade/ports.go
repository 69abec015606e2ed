package manifestgrade

// Why a request or a probe failed, where the lab's images or the simulator know more than diagnose.

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kuberow/internal/model/imagemodel"
	"kuberow/simulator"
	"kuberow/tables"
	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/inspect/diagnose"
)

// portsSQL finds the ports to which a Service or the probes of a workload connect.
const portsSQL = `
	SELECT 'targetPort' AS field, c.json ->> '$.image' AS image, target_port AS port
	FROM service_samples AS s CROSS JOIN container_specs AS c ON c.key = s.pod_key
		CROSS JOIN service_ports AS p ON p.key = s.key
	WHERE s.key = ?1 AND c.type IN ('app', 'sidecar') AND typeof(target_port) = 'integer'
	UNION ALL
	SELECT 'port of the ' || probe.key, c.json ->> '$.image', coalesce(named.port, handler.value ->> 'port') AS number
	FROM container_specs AS c, json_each(c.json) AS probe,
		json_each(iif(probe.key GLOB '*Probe', probe.value, '{}')) AS handler
		LEFT JOIN container_ports AS named ON named.key = ?1 AND named.container = c.container
			AND named.port_name = iif(handler.type = 'object', handler.value ->> 'port', NULL)
	WHERE c.key = ?1 AND iif(handler.key IN ('httpGet', 'tcpSocket'), typeof(number) = 'integer', false)`

// A closedPort is one on which a described image does not listen.
type closedPort struct {
	Image string
	Port  int
}

// withDescribedPorts corrects or drops the causes for which diagnose could only guess, because it does not know the
// lab's images. It also reports the other connections that those images refused.
func (r *review) withDescribedPorts(ctx context.Context, causes []diagnose.Finding) ([]diagnose.Finding, error) {
	refused := map[closedPort]bool{}
	for _, g := range r.guesses.where(imagemodel.StatedClosedPort) {
		refused[closedPort{g.Image, int(g.Port)}] = true
	}
	unexplained := maps.Clone(refused)
	waiting, err := r.reportWaitingCommands(ctx)
	if err != nil {
		return nil, err
	}
	var kept []diagnose.Finding
	for _, f := range causes {
		var uses []struct {
			Field string
			closedPort
		}
		isTarget := f.Rule == "target-port"
		if len(r.lab.Images) > 0 && !f.Certain && (isTarget || isOfProgram(f)) {
			if err := tables.Select(ctx, r.db, &uses, portsSQL, f.Key); err != nil {
				return nil, err
			}
		}
		var facts []string
		isContradicted := false
		for _, u := range uses {
			switch d := r.lab.descriptionOf(u.Image); {
			case d == nil:
			case slices.Contains(d.Ports, u.Port):
				isContradicted = isContradicted || isTarget || slices.Contains(waiting, u.Image)
			case isTarget || refused[u.closedPort]:
				facts = append(facts, fmt.Sprintf("The %s is %d, but %s %s.", u.Field, u.Port, u.Image, d.Listens()))
				f.Cause = strings.Join(facts, " ")
				delete(unexplained, u.closedPort)
			}
		}
		if !isContradicted {
			kept = append(kept, f)
		}
	}
	for c := range unexplained { // summarize sorts the findings
		message := fmt.Sprintf("A connection to port %d was refused, because this image %s.",
			c.Port, simulator.DescriptionOf(c.Image, r.lab.Images).Listens())
		r.findings = append(r.findings, manifests.NewFinding(manifests.Failing, c.Image, message))
	}
	return kept, nil
}

// reportWaitingCommands reports the described images whose command runs, but has not come to the image's own program.
func (r *review) reportWaitingCommands(ctx context.Context) (images []string, err error) {
	if len(r.lab.Images) == 0 {
		return nil, nil
	}
	err = r.db.SelectContext(ctx, &images, `SELECT DISTINCT c.json ->> 'image'
		FROM container_specs AS c JOIN all_objects AS pod USING (key), json_each(pod.json, '$.status.containerStatuses')
		WHERE c.kind = 'Pod' AND c.json -> 'command' IS NOT NULL AND value ->> 'name' = container
			AND value -> '$.state.running' IS NOT NULL AND pod.key IN (`+createdSQL+`)`)
	started := r.guesses.where(imagemodel.GuessedProgram)
	images = slices.DeleteFunc(images, func(image string) bool {
		hasImage := func(g imagemodel.Guess) bool { return g.Image == image }
		_, hasOwnServer := imagemodel.Find(image, true) // which the command may have started
		return hasOwnServer || r.lab.descriptionOf(image) == nil || slices.ContainsFunc(started, hasImage)
	})
	for _, image := range images {
		const message = "The container's command has not started the server. It may still be waiting for something."
		r.findings = append(r.findings, manifests.NewFinding(manifests.Failing, image, message))
	}
	return images, err
}

// unreadyTargetsSQL finds the target ports of Services that have no ready pod, with the images of the pods that they
// select. A container with a command may listen anywhere, so it has no image here.
const unreadyTargetsSQL = `
	SELECT s.namespace, s.service, target_port AS port,
		json_group_array(DISTINCT iif(c.json -> 'command' IS NULL, c.json ->> 'image', '')) AS images
	FROM service_samples AS s CROSS JOIN selector_matches AS m ON m.key = s.key
		CROSS JOIN container_specs AS c ON c.key = m.pod_key CROSS JOIN service_ports AS p ON p.key = s.key
	WHERE s.pod_key IS NULL AND c.type IN ('app', 'sidecar') AND typeof(target_port) = 'integer' AND p.protocol = 'TCP'
	GROUP BY s.key, target_port`

// reportUnreadyTargets reports the wrong ports that another problem hides from diagnose, because no pod is ready.
func (r *review) reportUnreadyTargets(ctx context.Context) error {
	if len(r.lab.Images) == 0 {
		return nil
	}
	var targets []struct {
		Namespace, Service, Images string
		Port                       int
	}
	if err := tables.Select(ctx, r.db, &targets, unreadyTargetsSQL); err != nil {
		return err
	}
	for _, target := range targets {
		var images, facts []string
		if err := json.Unmarshal([]byte(target.Images), &images); err != nil {
			return err
		}
		for _, image := range images {
			if d := r.lab.descriptionOf(image); image != "" && d != nil && !slices.Contains(d.Ports, target.Port) {
				facts = append(facts, image+" "+d.Listens())
			}
		}
		if len(facts) == len(images) {
			r.report(manifests.Failing, "Service "+target.Namespace+"/"+target.Service,
				fmt.Sprintf("The targetPort is %d, but %s.", target.Port, strings.Join(facts, ", and ")))
		}
	}
	return nil
}

// reportProxiedErrors says where the error came from, if a failed criterion reads a request to an Ingress.
func (r *review) reportProxiedErrors() {
	for i := range r.steps {
		readsStep := func(result Result) bool { return isFailed(result) && r.reads(result, i) }
		for _, g := range r.guesses.byStep[i] { // which has no hidden criterion's
			if g.Kind == imagemodel.ProxiedError && slices.ContainsFunc(r.results, readsStep) {
				r.findings = append(r.findings, manifests.NewFinding(manifests.Failing, "request for "+g.Path, g.What))
			}
		}
	}
}
