# The format is described in docs/labs.md.
members: 3

names:
  heron: &passengers [heron, otter, raven, badger, lynx, magpie, weasel, marten, falcon, beaver, lizard, turtle, ferret, salmon]
  otter: *passengers
  raven: *passengers
  badger: *passengers
  lynx: *passengers
  magpie: *passengers
  weasel: *passengers
  # The partitioned member, and one of the majority.
  ALONE: SELECT member FROM raft_lab WHERE side > 0
  OTHER: SELECT member FROM raft_lab WHERE side = 0
  # Values that a student looks up, for the answers below.
  PLACE: SELECT idx FROM raft_overwritten WHERE key LIKE '/registry/configmaps/default/%' AND key NOT LIKE '%/ghost' ORDER BY idx
  OLD: SELECT term FROM raft_overwritten WHERE key LIKE '/registry/configmaps/default/%' AND key NOT LIKE '%/ghost' ORDER BY idx
  NEW: SELECT by_term FROM raft_overwritten WHERE key LIKE '/registry/configmaps/default/%' AND key NOT LIKE '%/ghost' ORDER BY idx
  # The member that the student partitions.
  AGAIN: SELECT member FROM raft_lab WHERE side > 0

right:
  - |
    kubectl create configmap answer --from-literal=lost=badger,lynx --from-literal=index=PLACE --from-literal=term=OLD --from-literal=instead=NEW
    kubectl create configmap badger --from-literal=berth=4
    kubectl create configmap lynx --from-literal=berth=7
    kuberow raft partition leader
    ! kubectl create configmap ghost --from-literal=berth=9 --kubeconfig .kuberow/AGAIN/kubeconfig
    kuberow raft heal
  # Reproduces a lost deletion first, and needs two attempts at the rest.
  - |
    kubectl create configmap ghost
    kuberow raft partition leader
    ! kubectl delete configmap ghost --kubeconfig .kuberow/AGAIN/kubeconfig
    kuberow raft heal
    kubectl delete configmap ghost
    kubectl create configmap answer --from-literal=lost=lynx
    kubectl patch configmap answer -p '{"data":{"lost":"lynx, badger","index":"PLACE","term":"OLD","instead":"NEW"}}'
    kubectl create configmap badger --from-literal=berth=6
    kubectl patch configmap badger -p '{"data":{"berth":"8"}}'
    kubectl create configmap lynx --from-literal=berth=9

wrong:
  # Trusts the tickets, and so books one berth twice.
  - type: |
      kubectl create configmap answer --from-literal=lost=lynx --from-literal=index=PLACE --from-literal=term=NEW --from-literal=instead=OLD
      kubectl create configmap badger --from-literal=berth=4
      kubectl create configmap lynx --from-literal=berth=5
      kubectl create configmap ghost
    red:
      - the lost bookings
      - the term of the lost entry
      - the term of the new leader
      - every passenger has a berth
      - committed bookings are unchanged
      - a lost write was reproduced
  # Answers correctly, but moves a passenger whose booking was committed.
  - type: |
      kubectl create configmap answer --from-literal=lost=badger,lynx --from-literal=index=PLACE --from-literal=term=OLD --from-literal=instead=NEW
      kubectl create configmap badger --from-literal=berth=4
      kubectl patch configmap magpie -p '{"data":{"berth":"7"}}'
      kubectl create configmap lynx --from-literal=berth=5
    red:
      - committed bookings are unchanged
      - a lost write was reproduced
