package diagnose

import (
	"context"
	"fmt"
	"strings"

	"kuberow/walkthrough/inspect/trace"
)

// tracedProblems returns a problem for each connection of some objects that fails in the network model.
func (r *reader) tracedProblems(ctx context.Context, objects selection) (problems []problem, err error) {
	connections, err := r.traceConnections(ctx, objects)
	for _, c := range connections {
		if c.fails() {
			problems = append(problems, c.describe())
		}
	}
	return problems, err
}

// describe returns the problem of a failing connection, without its suspects.
func (c connection) describe() problem {
	p := problem{Symptom: c.Symptom, Rule: "connection", area: networkArea}
	p.facts.identity = c.ServiceKey + " " + c.Address
	p.facts.Service = c.service().Name
	service := inNamespace("service/"+c.service().Name, c.service().Namespace, c.Namespace)
	p.Command = "kubectl describe " + c.Object()
	switch {
	case c.Key == c.ServiceKey && c.result.Fault == trace.LoopbackFault:
		p.Symptom.Symptom = "connections are refused"
		p.Cause = fmt.Sprintf("It forwards connections to pod/%s, but %s.", c.result.Server.Name, c.result.Cause)
		p.Certain = true
		p.Command = "kubectl describe pod " + c.result.Server.Name
	case c.Key == c.ServiceKey:
		p.Cause = fmt.Sprintf("Its selector likely matches too many pods. Connections to pod/%s are refused: %s.",
			c.result.Server.Name, strings.TrimPrefix(c.result.Cause, "wrong targetPort: "))
	case c.result.Fault == trace.AccessFault:
		p.Cause = "Every request gets status 500, because " + c.result.Cause + "."
		p.Certain = true
		p.facts.identity = c.Key // whichever Service it names
	case c.Address == "":
		p.Cause = fmt.Sprintf("The proxy likely cannot reach %s. Its connections fail: %s.", service, c.result.Cause)
	default:
		host, _, _ := strings.Cut(c.Address, ":")
		p.Cause = fmt.Sprintf("The pods likely need %s. Their connections fail: %s.", service, c.result.Cause)
		p.Command = fmt.Sprintf("kuberow trace pod/%s %s:%d", c.client, host, c.Port)
	}
	switch fault := c.result.Fault; {
	case fault == trace.SelectorFault:
		p.Rule = "wide-selector"
	case fault == trace.LoopbackFault:
		p.Rule = "loopback"
	case fault == trace.AccessFault:
		p.Rule = "access-rule"
	case fault == trace.PortFault:
		p.Rule = "target-port"
	case fault == trace.DNSBlocked:
		p.Rule = "blocked-dns"
	case fault == trace.PolicyFault && c.Address == "":
		p.Rule = "blocked-proxy"
		p.Symptom.Symptom = "requests time out"
		p.Command = "kubectl describe networkpolicies"
	case fault == trace.PolicyFault:
		p.Rule = "blocked-connection"
	}
	p.Command = withNamespace(p.Command, c.Namespace)
	return p
}

// problemOf adds the suspects: all that the model has read for a connection. The past tells which of them mattered.
func (r *reader) problemOf(ctx context.Context, c connection) (problem, error) {
	if c.result.Fault == trace.LoopbackFault { // no field says which address a program chooses
		p := c.describe()
		p.Suspects = encodeSuspects(nil)
		return p, nil
	}
	if c.result.Fault == trace.AccessFault {
		p := c.describe()
		p.Suspects = encodeSuspects([]suspect{{c.Key, "$.metadata.annotations"}})
		return p, nil
	}
	var suspects []suspect
	isBlocked := c.result.Fault == trace.PolicyFault || c.result.Fault == trace.DNSBlocked
	pods := []string{"/registry/pods/" + c.Namespace + "/" + c.client, "/registry/pods/" + c.result.Server.String()}
	err := r.query(ctx, &suspects, `
		SELECT workload_key AS key, template || part.value AS path
		FROM pod_workloads AS w, json_each('[".metadata.labels", ".spec.containers[0].ports", ".spec.nodeName",
			".spec.nodeSelector"]') AS part
		WHERE w.key IN `+listed+`
		UNION SELECT key, '$.metadata.labels' FROM live WHERE key IN `+listed+`
			AND EXISTS (SELECT * FROM history WHERE key = live.key AND command = 'kubectl label')
		UNION SELECT '/registry/namespaces/' || namespace, '$.metadata.labels' FROM live WHERE ?2 AND key IN `+listed+`
		UNION SELECT policy.key, policy.value FROM policy_suspects AS s, json_each(suspects) AS policy
		WHERE ?2 AND s.key IN `+listed+` AND direction = iif(s.key = ?1 ->> 0, 'Egress', 'Ingress')`,
		jsonList(pods), isBlocked)
	p := c.describe()
	p.Suspects = encodeSuspects(append(suspects, suspect{c.ServiceKey, "$.spec"}, suspect{c.Source, c.Field}))
	return p, err
}
