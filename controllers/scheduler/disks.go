package scheduler

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// A disk is a block device that a pod names inline. Pods on one node can share it only if they all mount it read-only.
type disk struct {
	id       diskID
	readOnly bool
}

type diskID struct{ kind, monitor, pool, name string }

func disksOf(p *corev1.Pod) (disks []disk) {
	for i := range p.Spec.Volumes {
		switch v := &p.Spec.Volumes[i]; {
		case v.GCEPersistentDisk != nil:
			disks = append(disks, disk{diskID{kind: "gce", name: v.GCEPersistentDisk.PDName}, v.GCEPersistentDisk.ReadOnly})
		case v.AWSElasticBlockStore != nil: // never shared
			disks = append(disks, disk{id: diskID{kind: "ebs", name: v.AWSElasticBlockStore.VolumeID}})
		case v.ISCSI != nil:
			disks = append(disks, disk{diskID{kind: "iscsi", name: v.ISCSI.IQN}, v.ISCSI.ReadOnly})
		case v.RBD != nil:
			for _, monitor := range v.RBD.CephMonitors { // one common monitor means the same Ceph cluster
				disks = append(disks, disk{diskID{"rbd", monitor, v.RBD.RBDPool, v.RBD.RBDImage}, v.RBD.ReadOnly})
			}
		}
	}
	return disks
}

func (d disk) conflictsWith(other disk) bool {
	return d.id == other.id && (!d.readOnly || !other.readOnly)
}

func checkDisks(_ *cluster, q *question, n *nodeState) *verdict {
	for _, wanted := range q.disks {
		for _, r := range n.pods {
			if slices.ContainsFunc(disksOf(r.pod), wanted.conflictsWith) {
				return no("node(s) had no available disk")
			}
		}
	}
	return nil
}
