# Kubernetes in twelve weeks. "kuberow docs class-reference schedule files" describes this file.
# Numbers are lessons, and names are labs. For a free week, insert a line such as "- break: Holidays".
opens: day 1 00:00
due: day 7 23:59

weeks:
- title: Pods, Deployments and Services
  reading:
    Keys and values: 1-keys
  exercises: [1, 2, 3, 6, 7, 8, rollout]

- title: Configuration and troubleshooting
  reading:
    Pod Lifecycle: https://kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle/
  exercises: [4, 55, 18, 22, 38, repair]

- title: History and ownership
  reading:
    Revisions, resourceVersion and generation: 2-revisions
  exercises: [5, 9, 10, detective, 17]

- title: Controllers and resources
  reading:
    Controllers, spec and status: 3-controllers
  exercises: [23, 39, 40, revision-audit, 20, 36]

- title: Probes, Jobs and Secrets
  reading:
    Secrets: https://kubernetes.io/docs/concepts/configuration/secret/
  exercises: [19, 21, 43, 41, 42, rotate-secret]

- title: Releases and networking
  reading:
    Service: https://kubernetes.io/docs/concepts/services-networking/service/
  exercises: [44, 24, 45, 46, 25, 47, blue-green]

- title: Access control
  reading:
    RBAC Good Practices: https://kubernetes.io/docs/concepts/security/rbac-good-practices/
  exercises: [15, 48, 49, 27, least-privilege, 35]

- title: Nodes
  reading:
    Disruptions: https://kubernetes.io/docs/concepts/workloads/pods/disruptions/
  exercises: [14, 50, 29, 51, drain-node]

- title: Storage
  reading:
    Persistent Volumes: https://kubernetes.io/docs/concepts/storage/persistent-volumes/
  exercises: [52, 53, move-database, 34, 37]

- title: Watches and conflicts
  reading:
    Watches: 4-watches
    Conflicts and field ownership: 5-conflicts
  exercises: [11, 12, 13, lost-update, 30]

- title: Operators
  reading:
    Owners, finalizers and deletion: 6-deletion
    Leases: 7-leases
  exercises: [26, 28, 54, stuck-deletion]

- title: Consensus
  reading:
    The Raft log: 8-raft
  exercises: [16, split, 31, 32, 33]
