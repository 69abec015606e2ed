# The terms that the lessons introduce, in order. A test checks that each is **bold** once, in its lesson, and that no
# earlier lesson uses it. Another checks that docs/vocabulary.md has the same definitions.
- word: cluster
  lesson: 1
  means: A set of machines that run containerized applications together
- word: row
  lesson: 1
  means: One stored change to one object; later changes add rows instead of updating it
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
- word: node
  lesson: 1
  means: A machine that runs pods
- word: event
  lesson: 1
  means: A short-lived object that reports what happened to another object
- word: revision
  lesson: 1
  means: A cluster-wide counter that increases with every write
- word: label
  lesson: 2
  means: A key-value pair by which selectors find an object
- word: ConfigMap
  lesson: 3
  means: An object that holds non-secret configuration as key-value pairs
- word: Binding
  lesson: 4
  means: The request with which a scheduler assigns a pod to a node
- word: owner
  lesson: 5
  means: An object listed in another object's ownerReferences; by default its dependents are deleted with it
- word: garbage collector
  lesson: 5
  means: The controller that deletes objects whose owners no longer exist
- word: finalizer
  lesson: 5
  means: A metadata entry that delays deletion until a controller has cleaned up and removed it
- word: Service
  lesson: 6
  means: A stable name and IP address that forwards connections to a set of pods
- word: selector
  lesson: 6
  means: A query that matches objects by their labels
- word: EndpointSlice
  lesson: 6
  means: An object that lists the addresses of the pods behind a Service
- word: template
  lesson: 7
  means: The pod specification from which a controller creates pods
- word: image
  lesson: 7
  means: A program packaged with the files that it needs to run in a container
- word: rollout
  lesson: 8
  means: The replacement of a workload's pods after its template changes
- word: strategy
  lesson: 8
  means: The rules for a rollout, such as how many pods may be unavailable or surplus
- word: lease
  lesson: 10
  means: An object that its holder renews regularly, for heartbeats or leader election
- word: resourceVersion
  lesson: 10
  means: The revision of an object's last change
- word: conflict
  lesson: 11
  means: The 409 error for an update that is based on an outdated resourceVersion
- word: watch
  lesson: 12
  means: A request whose response streams one event per change
- word: namespace
  lesson: 12
  means: A scope for object names, permissions and quotas
- word: manager
  lesson: 13
  means: A client that is recorded in managedFields as owning some of an object's fields
- word: zone
  lesson: 14
  means: A group of nodes that can fail together, such as one data center
- word: Secret
  lesson: 15
  means: An object that holds sensitive data, such as a password or token
- word: role
  lesson: 15
  means: A set of permissions that each allow some verbs on some resources
- word: RoleBinding
  lesson: 15
  means: An object that grants a role to users, groups or service accounts in one namespace
- word: member
  lesson: 16
  means: One of the servers that replicate the database with Raft
- word: leader
  lesson: 16
  means: The member that orders writes and replicates them to the others
- word: term
  lesson: 16
  means: A numbered period that starts with a Raft election and has at most one leader
