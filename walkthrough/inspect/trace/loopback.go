package trace

import (
	"context"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/internal/model/addons"
	"kuberow/internal/model/imagemodel"
)

// A portReport is an Event in which the simulator says who can reach a port.
type portReport struct {
	UID             types.UID
	Reason, Message string
}

// loadPortReports reads the reports of the snapshot's simulated pods, newest first. It includes the Events that have
// expired, for as long as the history has them.
func (s *Snapshot) loadPortReports(ctx context.Context, tx *sqlx.Tx, namespaces []string) error {
	if !slices.ContainsFunc(s.objects.Pods, addons.Simulated) {
		return nil
	}
	for _, pods := range s.prefixes(podKind, namespaces) {
		var reports []portReport
		err := tx.SelectContext(ctx, &reports, `
			SELECT printf('%s', value ->> '$.involvedObject.uid') AS uid, printf('%s', value ->> 'reason') AS reason,
				printf('%s', value ->> 'message') AS message
			FROM kv WHERE key >= ?1 AND key < ?1 || '~' AND +mod_revision <= ?2
				AND iif((instr(value, ?3) OR instr(value, ?5)) AND json_valid(value), value ->> 'reason' IN (?3, ?4, ?5), 0)
			ORDER BY +mod_revision DESC`, strings.Replace(pods, "/pods/", "/events/", 1), s.revision,
			imagemodel.LoopbackOnly, imagemodel.NotLoopbackOnly, imagemodel.UnexpectedPort)
		if err != nil {
			return err
		}
		s.portReports = append(s.portReports, reports...)
	}
	return nil
}

// isLoopbackOnly reports whether a pod is known to listen on a TCP port only at a loopback address.
func (s *Snapshot) isLoopbackOnly(pod *corev1.Pod, port uint16) bool {
	i := slices.IndexFunc(s.portReports, func(r portReport) bool {
		isAboutLoopback := r.Reason != imagemodel.UnexpectedPort
		return r.UID == pod.UID && isAboutLoopback && strings.Contains(r.Message, imagemodel.PortPhrase(port))
	})
	return i >= 0 && s.portReports[i].Reason == imagemodel.LoopbackOnly
}

// hasUnexpectedPort reports whether the simulator has seen a pod contradict its spec.
func (s *Snapshot) hasUnexpectedPort(pod *corev1.Pod) bool {
	return slices.ContainsFunc(s.portReports, func(r portReport) bool {
		return r.UID == pod.UID && r.Reason == imagemodel.UnexpectedPort
	})
}
