# The terms that the lessons introduce. A test checks that each is **bold** in its lesson only, and that no lesson
# before it in the suggested order uses it. Another checks that docs/vocabulary.md has the same definitions.
- word: cluster
  lesson: 1
  means: A set of machines that run containerized applications together
- word: node
  lesson: 1
  means: A machine that runs pods
- word: image
  lesson: 1
  means: An application packaged with the files that it needs to run
- word: container
  lesson: 1
  means: A running instance of an image, isolated from other processes
- word: replica
  lesson: 1
  means: One of several identical pods of an application
- word: API server
  lesson: 1
  means: The component that validates, stores and serves objects; every other component is its client
- word: object
  lesson: 1
  means: A record in the Kubernetes API, with a kind and a name
- word: Deployment
  lesson: 1
  means: An object that declares a pod template and a replica count, and rolls out changes to them
- word: controller
  lesson: 1
  means: A control loop that watches objects and moves the actual state toward the desired state
- word: ReplicaSet
  lesson: 1
  means: An object that keeps a given number of identical pods running
- word: pod
  lesson: 1
  means: One or more containers that run together on a node and share an IP address
- word: scheduler
  lesson: 1
  means: The component that assigns each new pod to a node
- word: kubelet
  lesson: 1
  means: The agent on each node that runs its pods' containers and reports their status
- word: revision
  lesson: 1
  means: A cluster-wide counter that increases with every write
- word: control plane
  lesson: 1
  means: The API server, its database, the scheduler and the controllers
- word: desired state
  lesson: 2
  means: What you declare should be true, as opposed to the steps that make it so
- word: reconciliation
  lesson: 2
  means: Comparing the desired state with the actual state, and correcting the difference
- word: spec
  lesson: 2
  means: The part of an object that holds its desired state
- word: status
  lesson: 2
  means: The part of an object in which a controller reports the actual state
- word: label
  lesson: 2
  means: A key-value pair by which selectors find an object
- word: ConfigMap
  lesson: 3
  means: An object that holds non-secret configuration as key-value pairs
- word: namespace
  lesson: 3
  means: A scope for object names, permissions and quotas
- word: resource
  lesson: 3
  means: The API's name for a collection of objects of one kind, such as pods
- word: etcd
  lesson: 3
  means: The key-value database in which Kubernetes stores its objects
- word: Binding
  lesson: 4
  means: The request with which a scheduler assigns a pod to a node
- word: manifest
  lesson: 4
  means: A YAML or JSON file that describes objects
- word: garbage collector
  lesson: 5
  means: The controller that deletes objects whose owners no longer exist
- word: cascading deletion
  lesson: 5
  means: Deleting an object together with the objects that it owns
- word: owner reference
  lesson: 5
  means: A metadata entry that links an object to the object that it depends on
- word: finalizer
  lesson: 5
  means: A metadata entry that delays deletion until a controller has cleaned up and removed it
- word: Service
  lesson: 6
  means: A stable name and IP address that forwards connections to a set of pods
- word: ClusterIP
  lesson: 6
  means: The stable IP address of a Service inside the cluster
- word: label selector
  lesson: 6
  means: A query that matches objects by their labels
- word: EndpointSlice
  lesson: 6
  means: An object that lists the addresses of the pods behind a Service
- word: pod template
  lesson: 7
  means: The pod specification from which a controller creates pods
- word: event
  lesson: 7
  means: A short-lived object that reports what happened to another object
- word: resource request
  lesson: 7
  means: The CPU or memory that a node must reserve for a container
- word: log
  lesson: 7
  means: The output of a container; in Raft, the ordered list of writes
- word: rollout
  lesson: 8
  means: The replacement of a workload's pods after its template changes
- word: rollback
  lesson: 8
  means: A rollout that restores an earlier pod template
- word: rolling update
  lesson: 8
  means: A rollout that replaces pods gradually, within the bounds of maxUnavailable and maxSurge
- word: audit log
  lesson: 9
  means: The API server's optional record of each request and the user who made it
- word: Lease
  lesson: 10
  means: An object that its holder renews regularly, for heartbeats or leader election
- word: generation
  lesson: 10
  means: A counter in an object's metadata that increases when its spec changes, but not when its status does
- word: resourceVersion
  lesson: 10
  means: The revision of an object's last change
- word: lost update
  lesson: 11
  means: A change that is overwritten by a client that had not seen it
- word: optimistic concurrency
  lesson: 11
  means: Rejecting a write with 409 Conflict if its resourceVersion is stale, instead of locking
- word: watch
  lesson: 12
  means: A request whose response streams one event per change
- word: compaction
  lesson: 12
  means: Discarding the history before a revision, while keeping existing objects
- word: watch cache
  lesson: 12
  means: The API server's in-memory copy of objects and recent changes, from which it serves watches
- word: resync
  lesson: 12
  means: An informer's periodic replay of its cached objects to a controller, without a request to the API server
- word: informer
  lesson: 12
  means: A client-side cache that stays current by listing and then watching
- word: server-side apply
  lesson: 13
  means: An update in which the API server merges a manifest and tracks who owns each field
- word: field manager
  lesson: 13
  means: A client that is recorded in managedFields as owning some of an object's fields
- word: zone
  lesson: 14
  means: A group of nodes that can fail together, such as one data center
- word: taint
  lesson: 14
  means: A mark on a node that repels pods without a matching toleration
- word: toleration
  lesson: 14
  means: An entry in a pod's spec that lets it run on nodes with a matching taint
- word: topology spread constraint
  lesson: 14
  means: A scheduling rule that limits how unevenly pods are spread across zones or nodes
- word: RBAC
  lesson: 15
  means: Role-based access control, which allows a request only if a role bound to its user permits it
- word: Role
  lesson: 15
  means: A set of permissions in one namespace, each allowing some verbs on some resources
- word: RoleBinding
  lesson: 15
  means: An object that grants a role to users, groups or service accounts in one namespace
- word: ClusterRole
  lesson: 15
  means: A set of permissions that can be granted in any namespace, or across the cluster
- word: service account
  lesson: 15
  means: The identity with which a pod or controller calls the API server
- word: security context
  lesson: 15
  means: The settings that restrict a container's user, privileges and filesystem
- word: least privilege
  lesson: 15
  means: Granting only the permissions that a task needs
- word: member
  lesson: 16
  means: One of the servers that replicate the database with Raft
- word: Raft
  lesson: 16
  means: The consensus algorithm with which members agree on one log despite failures
- word: leader
  lesson: 16
  means: The member that orders writes and replicates them to the others
- word: quorum
  lesson: 16
  means: A majority of the voting members
- word: network partition
  lesson: 16
  means: A failure that leaves groups of running machines unable to reach each other
- word: term
  lesson: 16
  means: A numbered period that starts with a Raft election and has at most one leader
- word: Kustomize
  lesson: 17
  means: A tool built into kubectl that produces variants of a set of manifests
- word: base
  lesson: 17
  means: A Kustomize folder with the manifests that several environments share
- word: overlay
  lesson: 17
  means: A Kustomize folder that describes changes to a base
- word: configuration drift
  lesson: 17
  means: A difference between the manifests and the objects in the cluster
- word: idempotent
  lesson: 17
  means: Having the same effect whether it is done once or repeated
- word: volume
  lesson: 18
  means: A directory that the kubelet mounts into the containers of a pod
- word: Secret
  lesson: 18
  means: An object like a ConfigMap for passwords and keys, stored unencrypted by default
- word: probe
  lesson: 19
  means: A test of a container that the kubelet repeats
- word: readiness probe
  lesson: 19
  means: A probe whose failure stops Services from sending traffic to the pod
- word: liveness probe
  lesson: 19
  means: A probe whose failure makes the kubelet restart the container
- word: startup probe
  lesson: 19
  means: A probe that holds back the other probes until it has succeeded once
- word: init container
  lesson: 20
  means: A container that runs to completion before the pod's next container starts
- word: sidecar container
  lesson: 20
  means: An init container that keeps running beside the application
- word: emptyDir
  lesson: 20
  means: A volume that starts empty and is deleted with its pod
- word: Job
  lesson: 21
  means: An object that runs pods until a task succeeds or has failed too often
- word: CronJob
  lesson: 21
  means: An object that creates Jobs on a schedule
- word: exponential backoff
  lesson: 21
  means: Doubling the delay before each retry
- word: PersistentVolume
  lesson: 22
  means: Storage that exists independently of any pod
- word: PersistentVolumeClaim
  lesson: 22
  means: A request for a PersistentVolume, which pods mount by name
- word: StorageClass
  lesson: 22
  means: An object that describes how to create volumes for new claims
- word: StatefulSet
  lesson: 22
  means: An object that gives each replica a fixed name and claims of its own
- word: reclaim policy
  lesson: 22
  means: Whether a PersistentVolume is retained or deleted after its claim is deleted
- word: resource limit
  lesson: 23
  means: The most CPU or memory that a container may use
- word: HorizontalPodAutoscaler
  lesson: 23
  means: An object that adjusts a replica count to keep a metric near its target
- word: ResourceQuota
  lesson: 23
  means: An object that caps the total requests, limits or object counts of a namespace
- word: admission control
  lesson: 23
  means: The step in which the API server can modify or reject an object before storing it
- word: cluster DNS
  lesson: 24
  means: The name server that resolves Service names for pods
- word: Ingress
  lesson: 24
  means: An object that maps HTTP host names and paths to Services
- word: Ingress controller
  lesson: 24
  means: A proxy that routes requests as the Ingresses describe
- word: canary release
  lesson: 24
  means: Sending a small share of traffic to a new version before it replaces the old one
- word: NetworkPolicy
  lesson: 25
  means: An object that lists the connections that the selected pods may accept or open
- word: isolated pod
  lesson: 25
  means: A pod that a NetworkPolicy selects, so that only allowed connections pass in that direction
- word: default deny
  lesson: 25
  means: A NetworkPolicy that selects every pod in a namespace and allows nothing
- word: CustomResourceDefinition
  lesson: 26
  means: An object that adds a kind to the API
- word: custom resource
  lesson: 26
  means: An object of a kind that a CustomResourceDefinition added
- word: level-triggered
  lesson: 26
  means: Acting on the current state instead of on individual changes
- word: operator
  lesson: 26
  means: A controller that uses custom resources to run an application
- word: wildcard
  lesson: 27
  means: The value `*` in an RBAC rule, which matches every verb, group or resource
- word: blast radius
  lesson: 27
  means: Everything that a failure or an attacker can reach from one component
- word: systemd service
  lesson: 29
  means: A program that Linux starts and supervises, such as the kubelet
- word: journal
  lesson: 29
  means: The log that systemd keeps of a node's services
- word: drain
  lesson: 29
  means: To close a node to new pods and evict those that it has
- word: PodDisruptionBudget
  lesson: 29
  means: An object that limits how many pods of an application may be evicted at once
- word: static pod
  lesson: 30
  means: A pod that a kubelet runs from a file on its node, without the API server
- word: mirror pod
  lesson: 30
  means: The copy of a static pod that its kubelet keeps in the API
- word: crictl
  lesson: 30
  means: A command that lists a node's containers and prints their logs
- word: etcd snapshot
  lesson: 32
  means: A file with all keys of etcd at one revision, from which a cluster can be restored
- word: GatewayClass
  lesson: 34
  means: An object that names the controller that serves Gateways of that class
- word: Gateway object
  lesson: 34
  means: An entry point for traffic, with listeners to which routes attach
- word: HTTPRoute
  lesson: 34
  means: An object that matches a Gateway's HTTP requests and sends them to Services
- word: ReferenceGrant
  lesson: 34
  means: An object that lets objects in another namespace refer to those in its own
- word: client certificate
  lesson: 31
  means: A signed statement of a user's name, groups and public key, which a client presents to the API server
- word: certificate authority
  lesson: 31
  means: The key whose signature makes the cluster trust a certificate
- word: CertificateSigningRequest
  lesson: 31
  means: An object that asks the cluster to sign a certificate, once someone approves it
- word: encryption at rest
  lesson: 33
  means: Encrypting objects before they are stored, so that the database and its backups do not reveal them
- word: key rotation
  lesson: 33
  means: Replacing an encryption key, and rewriting the data that the old one protects
- word: latent failure
  lesson: 35
  means: A mistake that does no harm until another event, such as a restart, exposes it
- word: false positive
  lesson: 35
  means: A report of a problem that does not exist
- word: patch
  lesson: 38
  means: A request that changes some fields of an object and keeps the rest
- word: LimitRange
  lesson: 39
  means: An object that sets default and permitted requests and limits in a namespace
- word: quality of service class
  lesson: 39
  means: Guaranteed, Burstable or BestEffort, according to a pod's requests and limits
- word: subresource
  lesson: 39
  means: A separate endpoint for one part of an object, such as its log or its scale
- word: ephemeral container
  lesson: 40
  means: A container that is added to a running pod for debugging
- word: ConfigMap generator
  lesson: 44
  means: A Kustomize entry that builds a ConfigMap, and names it after a hash of its data
- word: blue/green release
  lesson: 44
  means: Starting a new version in full, and then moving all traffic to it at once
- word: NodePort
  lesson: 45
  means: A type of Service that opens the same port on every node
- word: LoadBalancer
  lesson: 45
  means: A type of Service that requests an address outside the cluster
- word: ExternalName
  lesson: 45
  means: A type of Service that is a DNS alias for another name
- word: IngressClass
  lesson: 46
  means: An object that names an Ingress controller
- word: ClusterRoleBinding
  lesson: 48
  means: An object that grants a ClusterRole across the whole cluster
- word: aggregated ClusterRole
  lesson: 48
  means: A ClusterRole that collects the rules of others, which it selects by label
- word: Pod Security Standard
  lesson: 49
  means: One of three levels of restrictions that a namespace can enforce on new pods
- word: image pull Secret
  lesson: 49
  means: A Secret with which the kubelet signs in to a private registry
- word: DaemonSet
  lesson: 50
  means: An object that runs one pod on each suitable node
- word: node affinity
  lesson: 50
  means: A rule that requires or prefers nodes with certain labels
- word: pod anti-affinity
  lesson: 50
  means: A rule that keeps a pod away from certain other pods
- word: PriorityClass
  lesson: 51
  means: An object that gives a name to a scheduling priority
- word: preemption
  lesson: 51
  means: Deleting pods of a lower priority to make room for a pending one
- word: generic ephemeral volume
  lesson: 52
  means: A claim that is created and deleted with its pod
