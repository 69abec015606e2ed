package diagnose

// The rules say which connections the cluster is configured to make. Whether they work is decided by the network model
// of kuberow trace. Only where that has no verdict, as in an import without EndpointSlices, do the rules estimate it.

import (
	"context"
	"path"
	"slices"
	"strings"

	"kuberow/internal/model/imagemodel"
	"kuberow/internal/model/netmodel"
	"kuberow/walkthrough/inspect/trace"
)

// networkArea stands in for the name of a view in the problems that the model finds.
const networkArea = "network model"

// A connection leads to a Service from a workload, from a route, or, if its object is that Service, from any client.
type connection struct {
	Symptom
	ServiceKey    string `db:"service_key"`
	Address       string
	Port          int
	Source, Field string // the key and path of the address
	Template      string
	Pods          string // the workload's, with spaces

	client string // the pod that result is for
	result trace.Result
}

func (c connection) service() netmodel.Ref {
	return netmodel.Ref{Namespace: folderOf(c.ServiceKey), Name: path.Base(c.ServiceKey)}
}

func (c connection) hasVerdict() bool {
	return len(c.result.Steps) > 0 && !c.result.LacksInput && c.result.Fault != trace.PodFault &&
		c.result.Fault != trace.NameFault
}

// The API server's name also appears as the issuer of tokens, and its address differs among clusters.
const selectConnections = `SELECT * FROM (
	SELECT printf('%s', json ->> '$.kind') AS kind, namespace, substr(workload, instr(workload, '/') + 1) AS name, key,
		'cannot reach ' || address AS symptom, service_key, address, coalesce(CAST(port AS INTEGER), 0) AS port,
		source_key AS source, source_path AS field, template,
		(SELECT printf('%s', group_concat(substr(pod_key, length(namespace) + 17), ' '))
			FROM workload_pods WHERE key = c.key) AS pods
	FROM workload_connections AS c
	WHERE service_key <> '/registry/services/specs/default/kubernetes' AND workload IS NOT NULL
		AND EXISTS (SELECT * FROM live WHERE key = service_key))`

const selectRoutes = `SELECT * FROM (
	SELECT printf('%s', kind) AS kind, namespace, name, key, 'requests fail' AS symptom, service_key, key AS source,
		path AS field
	FROM route_backends)`

// selectDoubtfulServices finds those whose pods have several owners, or listen on a loopback address. The rules check
// the spec of one pod, which is enough for others.
const selectDoubtfulServices = `SELECT * FROM (
	SELECT 'Service' AS kind, namespace, name, key, 'some connections fail' AS symptom, key AS service_key
	FROM live AS s
	WHERE key GLOB '/registry/services/specs/*' AND (1 < (
		SELECT count(DISTINCT coalesce((SELECT uid FROM owner WHERE key = pod_key), pod_key))
		FROM selector_matches AS m WHERE m.key = s.key) OR EXISTS (
		SELECT * FROM json_each(json_array((SELECT '/registry/events/' || substr(pod_key, 16)
				FROM selector_matches AS m WHERE m.key = s.key))) AS events
			CROSS JOIN kv ON kv.key BETWEEN events.value || '.' AND events.value || '/'
		WHERE instr(kv.value, '"` + imagemodel.LoopbackOnly + `"'))))`

// traceConnections returns the connections of some objects, with the model's results.
func (r *reader) traceConnections(ctx context.Context, objects selection) (all []connection, err error) {
	for _, query := range []string{selectDoubtfulServices, selectRoutes, selectConnections} {
		var found []connection
		if err := r.queryFor(ctx, &found, query, objects); err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	if len(all) == 0 {
		return nil, nil
	}
	network, err := r.network(ctx, all)
	if network == nil {
		return all, err
	}
	for i := range all {
		if err := all[i].follow(network); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// network returns nil if a damaged object prevents a model. The report then says so.
func (r *reader) network(ctx context.Context, connections []connection) (*trace.Snapshot, error) {
	var namespaces, domains []string
	for _, c := range connections {
		namespaces = append(namespaces, c.Namespace, c.service().Namespace)
	}
	network, err := trace.Read(ctx, r.tx, 0, namespaces)
	if err != nil {
		r.networkError = err
		return nil, ctx.Err()
	}
	network.GuessPorts() // the findings say "likely"
	err = r.query(ctx, &domains, rememberedFlag, "cluster-domain")
	if len(domains) > 0 {
		network.SetDomain(domains[0])
	}
	return network, err
}

const rememberedFlag = `SELECT f.value FROM setting AS s, json_each(s.value, '$.flags."' || ? || '"') AS f
	WHERE s.name GLOB 'flags*' AND json_valid(s.value)`

// follow stores the result of the first client that fails, or else of the last.
func (c *connection) follow(network *trace.Snapshot) (err error) {
	switch {
	case c.Key == c.ServiceKey:
		c.result = network.TraceBackends(c.service())
		return nil
	case c.Address == "":
		c.result = network.TraceProxy(c.Kind, netmodel.Ref{Namespace: c.Namespace, Name: c.Name}, c.service())
		return nil
	}
	request := trace.Request{Namespace: c.Namespace}
	request.Host, _, _ = strings.Cut(c.Address, ":")
	request.Port, request.Protocol = network.PortOf(c.service(), uint16(c.Port))
	if request.Port == 0 || c.Port > int(request.Port) { // the port is unknown, or out of range
		return nil
	}
	isPortAssumed := c.Port == 0
	c.Port = int(request.Port)
	for _, pod := range network.Clients(c.Namespace, strings.Fields(c.Pods)) {
		request.Pod = pod
		c.client = pod
		if c.result, err = network.Trace(request); err != nil || !c.result.OK() {
			break
		}
	}
	if isPortAssumed && c.result.Fault == trace.PortFault { // the program may well use the right one
		c.result = trace.Result{}
	}
	return err
}

// problemsOf returns the problems of some objects: those of the rules, corrected and completed by the model.
func (r *reader) problemsOf(ctx context.Context, objects selection, culprit string) ([]problem, error) {
	var connections []connection
	var err error
	if culprit == "" || slices.Contains([]string{"configmaps", "networkpolicies"}, culprit) {
		if connections, err = r.traceConnections(ctx, objects); err != nil {
			return nil, err
		}
	}
	var undecided selection
	for _, c := range connections {
		if !c.hasVerdict() {
			undecided.keys = append(undecided.keys, c.Key)
		}
	}
	problems, err := r.runRules(ctx, objects, undecided, culprit)
	if err != nil {
		return nil, err
	}
	for _, c := range connections {
		if !c.hasVerdict() {
			continue
		}
		problems = slices.DeleteFunc(problems, c.refutes)
		r.working[[2]string{c.Key, c.Symptom.Symptom}] = c.Address != "" && c.result.OK()
		if !c.fails() || slices.ContainsFunc(problems, c.isExplainedBy) {
			continue
		}
		p, err := r.problemOf(ctx, c)
		if err != nil {
			return nil, err
		}
		problems = append(problems, p)
	}
	if culprit == "" || culprit == "serviceaccounts" {
		stale, err := r.staleTokens(ctx, objects)
		if err != nil {
			return nil, err
		}
		problems = append(problems, stale...)
	}
	if culprit == "" {
		stale, err := r.staleAddresses(ctx, objects)
		if err != nil {
			return nil, err
		}
		problems = append(problems, stale...)
	}
	return problems, r.explainDenials(ctx, problems)
}

// fails leaves a Service with a wrong port for all its pods to the rules.
func (c connection) fails() bool {
	isBeyondRules := c.result.Fault == trace.SelectorFault || c.result.Fault == trace.LoopbackFault
	return c.hasVerdict() && !c.result.OK() && (c.Key != c.ServiceKey || isBeyondRules)
}

func (c connection) refutes(p problem) bool {
	if p.Rule == "target-port" { // the one pod that it has checked does not stand for all
		return p.Key == c.Key && c.fails()
	}
	return p.Symptom == c.Symptom && c.Address != "" && c.result.OK()
}

// isExplainedBy reports whether a problem already has the cause of a failing connection.
func (c connection) isExplainedBy(p problem) bool {
	switch {
	case p.Key == c.ServiceKey:
		return c.result.Fault != trace.PolicyFault && c.result.Fault != trace.DNSBlocked
	case p.Key != c.Key:
		return false
	case p.Rule == "blocked-dns":
		return c.result.Fault == trace.DNSBlocked
	case c.Address == "":
		return p.facts.Service == c.service().Name
	}
	return p.Symptom == c.Symptom
}
