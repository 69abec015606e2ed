package manifestgrade

// Pods that wait for something fail many criteria, of which some would fail anyway. To tell these apart, the grader
// supplies what the student's own cluster may have had, and grades again.

import (
	"context"
	"slices"
	"strings"

	"kuberow/walkthrough/classroom/internal/manifests"
)

// A supposition is a plan with what the student's own cluster may have had.
type supposition struct {
	plan     manifests.Plan
	reasons  []string
	standIns []standIn
}

// A standIn replaces an object of the student's, whose content is unknown.
type standIn struct{ kind, reason string }

func (s *supposition) add(plan manifests.Plan, reason string) {
	s.plan = plan
	if !slices.Contains(s.reasons, reason) {
		s.reasons = append(s.reasons, reason)
	}
}

// markSuppositions marks the failures that pass, or are in doubt, once the cluster has what its objects wait for.
func (r *review) markSuppositions(ctx context.Context) error {
	s := &supposition{plan: r.plan, standIns: slices.Clone(r.standIns)}
	if err := r.supplyReferences(ctx, s); err != nil {
		return err
	}
	if err := r.supplyNodesAndVolumes(ctx, s); err != nil {
		return err
	}
	reason := strings.Join(s.reasons, "; ")
	if reason == "" || !slices.ContainsFunc(r.results, isPlainFailure) {
		return nil
	}
	if s.plan.Equal(r.plan) { // no run can try it, as with more nodes or larger ones
		r.mark(reason, isFailed)
		return nil
	}
	other, err := r.task.try(ctx, r.lab, s.plan)
	if err != nil {
		return err
	}
	r.mark(reason, func(result Result) bool { return isFailed(result) && other.disagrees(result) })
	other.standIns = s.standIns
	return r.adoptMarks(ctx, r.task, r.lab, r.set, other)
}

// referencesSQL finds the objects that the submission refers to and that do not exist. The simulator pulls any image
// without a Secret.
const referencesSQL = `
	WITH other(kind, field, target_kind) AS (VALUES
		('PersistentVolumeClaim', '$.spec.storageClassName', 'StorageClass'),
		('Ingress', '$.spec.ingressClassName', 'IngressClass'),
		('Ingress', '$.metadata.annotations."kubernetes.io/ingress.class"', 'IngressClass'),
		('RoleBinding', '$.roleRef.name', NULL), ('ClusterRoleBinding', '$.roleRef.name', 'ClusterRole'),
		(NULL, '$.spec.template.spec.priorityClassName', 'PriorityClass'),
		(NULL, '$.spec.template.spec.runtimeClassName', 'RuntimeClass')),
	missing AS (
		SELECT key, kind, target_kind, target_namespace, target_name, optional
		FROM object_references WHERE NOT target_exists AND field NOT GLOB '*imagePullSecrets*'
		UNION SELECT key, o.kind, coalesce(other.target_kind, json ->> '$.roleRef.kind') AS wanted, o.namespace,
			json ->> field AS wanted_name, false
		FROM all_objects AS o JOIN other ON coalesce(other.kind = o.kind, o.api_group IN ('apps', 'batch'))
		WHERE wanted_name <> '' AND json ->> '$.status.phase' IS NOT 'Bound'
			AND json -> '$.status.loadBalancer.ingress[0]' IS NULL
			AND NOT EXISTS (SELECT * FROM live WHERE name = wanted_name AND namespace IN ('', o.namespace)
				AND resource IN (lower(wanted) || 's', lower(wanted) || 'es')))
	SELECT DISTINCT kind, target_kind AS target, target_namespace AS namespace, target_name AS name, optional
	FROM missing WHERE key IN (` + createdSQL + `) ORDER BY 5, 2, 3, 4, 1`

// supplyReferences adds a stand-in for each object that pods, claims or Ingresses wait for.
// Other missing objects block nothing, so it marks the failures that may use them.
func (r *review) supplyReferences(ctx context.Context, s *supposition) error {
	var missing []struct {
		Kind, Target, Namespace, Name string
		Optional                      bool
	}
	if err := r.db.SelectContext(ctx, &missing, referencesSQL); err != nil {
		return err
	}
	for _, m := range missing {
		reason := r.explain(referenced(m.Target, m.Name))
		blocksPods := manifests.IsWorkload(m.Kind) && !m.Optional && m.Target != "Service"
		isClass := m.Target == "StorageClass" || m.Target == "IngressClass"
		switch {
		case reason == "":
		case blocksPods || isClass:
			s.add(s.plan.WithStandIn(m.Target, m.Namespace, m.Name), reason)
			if added := (standIn{m.Target, reason}); !isClass && !slices.Contains(s.standIns, added) {
				s.standIns = append(s.standIns, added)
			}
		default:
			r.markUsers(reason, m.Kind, m.Target)
		}
	}
	return nil
}

// supplyNodesAndVolumes removes the causes for which diagnose blames the nodes or a provisioner.
func (r *review) supplyNodesAndVolumes(ctx context.Context, s *supposition) error {
	var statesNodes bool // then they are what the student was given
	err := r.db.GetContext(ctx, &statesNodes, `SELECT count(*) > 0 FROM kv JOIN request ON revision = mod_revision
		WHERE kv.key GLOB '/registry/minions/*' AND agent GLOB 'kubectl*'`)
	if err != nil {
		return err
	}
	for _, f := range r.causes {
		switch {
		case (f.Rule == "unschedulable" || f.Rule == "missing-node") && !statesNodes:
			s.add(s.plan.OnAnyNode(), f.Object()+" may fit the nodes of the student's own cluster")
		case f.Rule == "provisioning" && !f.Certain: // one that has reported an error is installed
			s.add(s.plan.WithProvisioners(), f.Object()+" needs a provisioner that the student's own cluster may have")
		}
	}
	return nil
}
