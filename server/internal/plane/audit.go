package plane

import (
	"fmt"
	"log/slog"

	auditinternal "k8s.io/apiserver/pkg/apis/audit"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/audit/policy"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"kuberow/api"
	"kuberow/internal/base/yamllimit"
	"kuberow/internal/model/nodeos"
)

// Audit returns an audit log that follows the API server's manifest. The caller closes it. It is for a server without
// a log of its own, which nobody on a node may turn off.
func (p *Components) Audit(log *slog.Logger) *api.Audit {
	p.audits = true
	return &api.Audit{Policy: manifestPolicy{p}, Sink: api.NewAuditLog(logWriter{p, nodeos.AuditLog}, log)}
}

type manifestPolicy struct{ plane *Components }

func (m manifestPolicy) EvaluatePolicyRule(request authorizer.Attributes) audit.RequestAuditConfig {
	if current := m.plane.auditPolicy.Load(); current != nil {
		return (*current).EvaluatePolicyRule(request)
	}
	return audit.RequestAuditConfig{Level: auditinternal.LevelNone}
}

func (p *Components) configureAudit(run *nodeos.Run) error {
	p.auditPolicy.Store(nil)
	file := run.Flags["audit-policy-file"]
	hasLog := run.Flags["audit-log-path"] != ""
	if hasLog != (file != "") {
		run.Ignored = append(run.Ignored, "auditing needs both --audit-policy-file and --audit-log-path")
	}
	if file == "" {
		return nil
	}
	rules, err := readAuditPolicy(run, file)
	switch {
	case err != nil:
		return fmt.Errorf("loading audit policy file %s: %w", file, err)
	case !p.audits:
		run.Ignored = append(run.Ignored, "kube-apiserver ignores its audit flags, because kuberow serve has its own")
	case hasLog:
		p.auditPolicy.Store(new(policy.NewPolicyRuleEvaluator(rules)))
	}
	return nil
}

func readAuditPolicy(run *nodeos.Run, file string) (*auditinternal.Policy, error) {
	text, err := run.ReadFile(file)
	if err != nil {
		return nil, err
	}
	if err := yamllimit.Check(text); err != nil {
		return nil, err
	}
	return policy.LoadPolicyFromBytes(text)
}
