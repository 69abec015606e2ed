package scheduler

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// zoneLabels maps each zone and region label to its current name.
var zoneLabels = map[string]string{
	corev1.LabelTopologyZone:            corev1.LabelTopologyZone,
	corev1.LabelTopologyRegion:          corev1.LabelTopologyRegion,
	corev1.LabelFailureDomainBetaZone:   corev1.LabelTopologyZone,
	corev1.LabelFailureDomainBetaRegion: corev1.LabelTopologyRegion,
}

// volumeZone is a zone or region label of a volume. A replicated volume lists several values, as in "a__b".
type volumeZone struct {
	label  string
	values []string
}

func zonesOf(pv *corev1.PersistentVolume) (zones []volumeZone) {
	for label := range zoneLabels {
		if values := strings.Split(pv.Labels[label], "__"); !slices.Contains(values, "") {
			zones = append(zones, volumeZone{label, values})
		}
	}
	return zones
}

// checkVolumeZones keeps a pod in the zones of its volumes. A node without any zone label accepts every volume.
func checkVolumeZones(_ *cluster, q *question, n *nodeState) *verdict {
	for _, zone := range q.zones {
		value := cmp.Or(n.node.Labels[zone.label], n.node.Labels[zoneLabels[zone.label]])
		if !slices.Contains(zone.values, value) && hasZone(n.node) {
			return noEver("node(s) had no available volume zone")
		}
	}
	return nil
}

func hasZone(n *corev1.Node) bool {
	for label := range zoneLabels {
		if _, ok := n.Labels[label]; ok {
			return true
		}
	}
	return false
}
