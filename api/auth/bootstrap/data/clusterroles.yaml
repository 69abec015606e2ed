# The ClusterRoles of a new cluster, one rule a line.
#
# Every role has the label kubernetes.io/bootstrapping: rbac-defaults and the
# annotation rbac.authorization.kubernetes.io/autoupdate: "true".
#   aggregateTo: labels that make the role part of admin, edit or view
#   aggregates:  the role is the sum of the roles with that label; its rules are
#                filled in by the clusterrole-aggregation controller
#   rules:       verbs on resources of API groups ("" is the core group), on
#                single names, or on URLs that are no resources

admin:
  aggregates: admin
cluster-admin:
  rules:
  - {verbs: ["*"], groups: ["*"], resources: ["*"]}
  - {verbs: ["*"], urls: ["*"]}
edit:
  aggregateTo: [admin]
  aggregates: edit
"system:aggregate-to-admin":
  aggregateTo: [admin]
  rules:
  - {verbs: [create], groups: [authorization.k8s.io], resources: [localsubjectaccessreviews]}
  - {verbs: [create, delete, deletecollection, get, list, patch, update, watch], groups: [rbac.authorization.k8s.io], resources: [rolebindings, roles]}
"system:aggregate-to-edit":
  aggregateTo: [edit]
  rules:
  - {verbs: [get, list, watch], groups: [""], resources: [pods/attach, pods/exec, pods/portforward, pods/proxy, secrets, services/proxy]}
  - {verbs: [impersonate], groups: [""], resources: [serviceaccounts]}
  - {verbs: [create, delete, deletecollection, patch, update], groups: [""], resources: [pods, pods/attach, pods/exec, pods/portforward, pods/proxy]}
  - {verbs: [create], groups: [""], resources: [pods/eviction]}
  - {verbs: [create, delete, deletecollection, patch, update], groups: [""], resources: [configmaps, persistentvolumeclaims, replicationcontrollers, replicationcontrollers/scale, secrets, serviceaccounts, services, services/proxy]}
  - {verbs: [create], groups: [""], resources: [serviceaccounts/token]}
  - {verbs: [create, delete, deletecollection, patch, update], groups: ["", events.k8s.io], resources: [events]}
  - {verbs: [create, delete, deletecollection, patch, update], groups: [apps], resources: [daemonsets, deployments, deployments/rollback, deployments/scale, replicasets, replicasets/scale, statefulsets, statefulsets/scale]}
  - {verbs: [create, delete, deletecollection, patch, update], groups: [autoscaling], resources: [horizontalpodautoscalers]}
  - {verbs: [create, delete, deletecollection, patch, update], groups: [batch], resources: [cronjobs, jobs]}
  - {verbs: [create, delete, deletecollection, patch, update], groups: [extensions], resources: [daemonsets, deployments, deployments/rollback, deployments/scale, ingresses, networkpolicies, replicasets, replicasets/scale, replicationcontrollers/scale]}
  - {verbs: [create, delete, deletecollection, patch, update], groups: [policy], resources: [poddisruptionbudgets]}
  - {verbs: [create, delete, deletecollection, patch, update], groups: [networking.k8s.io], resources: [ingresses, networkpolicies]}
  - {verbs: [create, delete, deletecollection, get, list, patch, update, watch], groups: [coordination.k8s.io], resources: [leases]}
  - {verbs: [create, delete, deletecollection, patch, update], groups: [resource.k8s.io], resources: [resourceclaims, resourceclaimtemplates]}
"system:aggregate-to-view":
  aggregateTo: [view]
  rules:
  - {verbs: [get, list, watch], groups: [""], resources: [configmaps, endpoints, persistentvolumeclaims, persistentvolumeclaims/status, pods, replicationcontrollers, replicationcontrollers/scale, serviceaccounts, services, services/status]}
  - {verbs: [get, list, watch], groups: [""], resources: [bindings, limitranges, namespaces/status, pods/log, pods/status, replicationcontrollers/status, resourcequotas, resourcequotas/status]}
  - {verbs: [get, list, watch], groups: [""], resources: [namespaces]}
  - {verbs: [get, list, watch], groups: ["", events.k8s.io], resources: [events]}
  - {verbs: [get, list, watch], groups: [discovery.k8s.io], resources: [endpointslices]}
  - {verbs: [get, list, watch], groups: [apps], resources: [controllerrevisions, daemonsets, daemonsets/status, deployments, deployments/scale, deployments/status, replicasets, replicasets/scale, replicasets/status, statefulsets, statefulsets/scale, statefulsets/status]}
  - {verbs: [get, list, watch], groups: [autoscaling], resources: [horizontalpodautoscalers, horizontalpodautoscalers/status]}
  - {verbs: [get, list, watch], groups: [batch], resources: [cronjobs, cronjobs/status, jobs, jobs/status]}
  - {verbs: [get, list, watch], groups: [extensions], resources: [daemonsets, daemonsets/status, deployments, deployments/scale, deployments/status, ingresses, ingresses/status, networkpolicies, replicasets, replicasets/scale, replicasets/status, replicationcontrollers/scale]}
  - {verbs: [get, list, watch], groups: [policy], resources: [poddisruptionbudgets, poddisruptionbudgets/status]}
  - {verbs: [get, list, watch], groups: [networking.k8s.io], resources: [ingresses, ingresses/status, networkpolicies]}
  - {verbs: [get, list, watch], groups: [resource.k8s.io], resources: [resourceclaims, resourceclaims/status, resourceclaimtemplates]}
"system:auth-delegator":
  rules:
  - {verbs: [create], groups: [authentication.k8s.io], resources: [tokenreviews]}
  - {verbs: [create], groups: [authorization.k8s.io], resources: [subjectaccessreviews]}
"system:basic-user":
  rules:
  - {verbs: [create], groups: [authorization.k8s.io], resources: [selfsubjectaccessreviews, selfsubjectrulesreviews]}
  - {verbs: [create], groups: [authentication.k8s.io], resources: [selfsubjectreviews]}
"system:certificates.k8s.io:certificatesigningrequests:nodeclient":
  rules:
  - {verbs: [create], groups: [certificates.k8s.io], resources: [certificatesigningrequests/nodeclient]}
"system:certificates.k8s.io:certificatesigningrequests:selfnodeclient":
  rules:
  - {verbs: [create], groups: [certificates.k8s.io], resources: [certificatesigningrequests/selfnodeclient]}
"system:certificates.k8s.io:kube-apiserver-client-approver":
  rules:
  - {verbs: [approve], groups: [certificates.k8s.io], resources: [signers], names: [kubernetes.io/kube-apiserver-client]}
"system:certificates.k8s.io:kube-apiserver-client-kubelet-approver":
  rules:
  - {verbs: [approve], groups: [certificates.k8s.io], resources: [signers], names: [kubernetes.io/kube-apiserver-client-kubelet]}
"system:certificates.k8s.io:kubelet-serving-approver":
  rules:
  - {verbs: [approve], groups: [certificates.k8s.io], resources: [signers], names: [kubernetes.io/kubelet-serving]}
"system:certificates.k8s.io:legacy-unknown-approver":
  rules:
  - {verbs: [approve], groups: [certificates.k8s.io], resources: [signers], names: [kubernetes.io/legacy-unknown]}
"system:cluster-trust-bundle-discovery":
  rules:
  - {verbs: [get, list, watch], groups: [certificates.k8s.io], resources: [clustertrustbundles]}
"system:controller:attachdetach-controller":
  rules:
  - {verbs: [list, watch], groups: [""], resources: [persistentvolumeclaims, persistentvolumes]}
  - {verbs: [get, list, watch], groups: [""], resources: [nodes]}
  - {verbs: [patch, update], groups: [""], resources: [nodes/status]}
  - {verbs: [list, watch], groups: [""], resources: [pods]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
  - {verbs: [create, delete, get, list, watch], groups: [storage.k8s.io], resources: [volumeattachments]}
  - {verbs: [get, list, watch], groups: [storage.k8s.io], resources: [csidrivers]}
  - {verbs: [get, list, watch], groups: [storage.k8s.io], resources: [csinodes]}
"system:controller:certificate-controller":
  rules:
  - {verbs: [delete, get, list, watch], groups: [certificates.k8s.io], resources: [certificatesigningrequests]}
  - {verbs: [update], groups: [certificates.k8s.io], resources: [certificatesigningrequests/approval, certificatesigningrequests/status]}
  - {verbs: [approve], groups: [certificates.k8s.io], resources: [signers], names: [kubernetes.io/kube-apiserver-client-kubelet]}
  - {verbs: [sign], groups: [certificates.k8s.io], resources: [signers], names: [kubernetes.io/kube-apiserver-client, kubernetes.io/kube-apiserver-client-kubelet, kubernetes.io/kubelet-serving, kubernetes.io/legacy-unknown]}
  - {verbs: [create], groups: [authorization.k8s.io], resources: [subjectaccessreviews]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:clusterrole-aggregation-controller":
  rules:
  - {verbs: [escalate, get, list, patch, update, watch], groups: [rbac.authorization.k8s.io], resources: [clusterroles]}
"system:controller:cronjob-controller":
  rules:
  - {verbs: [get, list, update, watch], groups: [batch], resources: [cronjobs]}
  - {verbs: [create, delete, get, list, patch, update, watch], groups: [batch], resources: [jobs]}
  - {verbs: [update], groups: [batch], resources: [cronjobs/status]}
  - {verbs: [update], groups: [batch], resources: [cronjobs/finalizers]}
  - {verbs: [delete, list, watch], groups: [""], resources: [pods]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:daemon-set-controller":
  rules:
  - {verbs: [get, list, watch], groups: [apps, extensions], resources: [daemonsets]}
  - {verbs: [update], groups: [apps, extensions], resources: [daemonsets/status]}
  - {verbs: [update], groups: [apps, extensions], resources: [daemonsets/finalizers]}
  - {verbs: [list, watch], groups: [""], resources: [nodes]}
  - {verbs: [create, delete, list, patch, watch], groups: [""], resources: [pods]}
  - {verbs: [create], groups: [""], resources: [pods/binding]}
  - {verbs: [create, delete, get, list, patch, update, watch], groups: [apps], resources: [controllerrevisions]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:deployment-controller":
  rules:
  - {verbs: [get, list, update, watch], groups: [apps, extensions], resources: [deployments]}
  - {verbs: [update], groups: [apps, extensions], resources: [deployments/status]}
  - {verbs: [update], groups: [apps, extensions], resources: [deployments/finalizers]}
  - {verbs: [create, delete, get, list, patch, update, watch], groups: [apps, extensions], resources: [replicasets]}
  - {verbs: [get, list, update, watch], groups: [""], resources: [pods]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:device-taint-eviction-controller":
  rules:
  - {verbs: [delete, get, list, watch], groups: [""], resources: [pods]}
  - {verbs: [patch, update], groups: [""], resources: [pods/status]}
  - {verbs: [get, list, watch], groups: [resource.k8s.io], resources: [resourceclaims]}
  - {verbs: [get, list, watch], groups: [resource.k8s.io], resources: [resourceslices]}
  - {verbs: [get, list, watch], groups: [resource.k8s.io], resources: [deviceclasses]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
  - {verbs: [patch, update], groups: [resource.k8s.io], resources: [devicetaintrules/status]}
  - {verbs: [get, list, watch], groups: [resource.k8s.io], resources: [devicetaintrules]}
"system:controller:disruption-controller":
  rules:
  - {verbs: [get, list, watch], groups: [apps, extensions], resources: [deployments]}
  - {verbs: [get, list, watch], groups: [apps, extensions], resources: [replicasets]}
  - {verbs: [get, list, watch], groups: [""], resources: [replicationcontrollers]}
  - {verbs: [get, list, watch], groups: [policy], resources: [poddisruptionbudgets]}
  - {verbs: [get, list, watch], groups: [apps], resources: [statefulsets]}
  - {verbs: [update], groups: [policy], resources: [poddisruptionbudgets/status]}
  - {verbs: [patch, update], groups: [""], resources: [pods/status]}
  - {verbs: [get], groups: ["*"], resources: ["*/scale"]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:endpoint-controller":
  rules:
  - {verbs: [get, list, watch], groups: [""], resources: [pods, services]}
  - {verbs: [create, delete, get, list, update, watch], groups: [""], resources: [endpoints]}
  - {verbs: [create], groups: [""], resources: [endpoints/restricted]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:endpointslice-controller":
  rules:
  - {verbs: [get, list, watch], groups: [""], resources: [nodes, pods, services]}
  - {verbs: [update], groups: [""], resources: [services/finalizers]}
  - {verbs: [create, delete, get, list, update, watch], groups: [discovery.k8s.io], resources: [endpointslices]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:endpointslicemirroring-controller":
  rules:
  - {verbs: [get, list, watch], groups: [""], resources: [endpoints, services]}
  - {verbs: [update], groups: [""], resources: [services/finalizers]}
  - {verbs: [update], groups: [""], resources: [endpoints/finalizers]}
  - {verbs: [create, delete, get, list, update, watch], groups: [discovery.k8s.io], resources: [endpointslices]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:ephemeral-volume-controller":
  rules:
  - {verbs: [get, list, watch], groups: [""], resources: [pods]}
  - {verbs: [update], groups: [""], resources: [pods/finalizers]}
  - {verbs: [create, get, list, watch], groups: [""], resources: [persistentvolumeclaims]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:expand-controller":
  rules:
  - {verbs: [get, list, patch, update, watch], groups: [""], resources: [persistentvolumes]}
  - {verbs: [patch, update], groups: [""], resources: [persistentvolumeclaims/status]}
  - {verbs: [get, list, watch], groups: [""], resources: [persistentvolumeclaims]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:generic-garbage-collector":
  rules:
  - {verbs: [delete, get, list, patch, update, watch], groups: ["*"], resources: ["*"]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:horizontal-pod-autoscaler":
  rules:
  - {verbs: [get, list, watch], groups: [autoscaling], resources: [horizontalpodautoscalers]}
  - {verbs: [update], groups: [autoscaling], resources: [horizontalpodautoscalers/status]}
  - {verbs: [get, update], groups: ["*"], resources: ["*/scale"]}
  - {verbs: [list, watch], groups: [""], resources: [pods]}
  - {verbs: [list, watch], groups: [metrics.k8s.io], resources: [pods]}
  - {verbs: [get, list, watch], groups: [custom.metrics.k8s.io], resources: ["*"]}
  - {verbs: [get, list, watch], groups: [external.metrics.k8s.io], resources: ["*"]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:job-controller":
  rules:
  - {verbs: [get, list, patch, update, watch], groups: [batch], resources: [jobs]}
  - {verbs: [update], groups: [batch], resources: [jobs/status]}
  - {verbs: [update], groups: [batch], resources: [jobs/finalizers]}
  - {verbs: [create, delete, list, patch, watch], groups: [""], resources: [pods]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:kube-apiserver-serving-clustertrustbundle-publisher":
  rules:
  - {verbs: [attest], groups: [certificates.k8s.io], resources: [signers], names: [kubernetes.io/kube-apiserver-serving]}
  - {verbs: [create, delete, list, update, watch], groups: [certificates.k8s.io], resources: [clustertrustbundles]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:legacy-service-account-token-cleaner":
  rules:
  - {verbs: [get], groups: [""], resources: [configmaps], names: [kube-apiserver-legacy-service-account-token-tracking]}
  - {verbs: [delete, patch], groups: [""], resources: [secrets]}
"system:controller:namespace-controller":
  rules:
  - {verbs: [delete, get, list, watch], groups: [""], resources: [namespaces]}
  - {verbs: [update], groups: [""], resources: [namespaces/finalize, namespaces/status]}
  - {verbs: [delete, deletecollection, get, list, watch], groups: ["*"], resources: ["*"]}
"system:controller:node-controller":
  rules:
  - {verbs: [delete, get, list, patch, update, watch], groups: [""], resources: [nodes]}
  - {verbs: [patch, update], groups: [""], resources: [nodes/status]}
  - {verbs: [patch, update], groups: [""], resources: [pods/status]}
  - {verbs: [delete, get, list, watch], groups: [""], resources: [pods]}
  - {verbs: [get, list, watch], groups: [coordination.k8s.io], resources: [leases]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:persistent-volume-binder":
  rules:
  - {verbs: [create, delete, get, list, update, watch], groups: [""], resources: [persistentvolumes]}
  - {verbs: [update], groups: [""], resources: [persistentvolumes/status]}
  - {verbs: [get, list, update, watch], groups: [""], resources: [persistentvolumeclaims]}
  - {verbs: [update], groups: [""], resources: [persistentvolumeclaims/status]}
  - {verbs: [create, delete, get, list, watch], groups: [""], resources: [pods]}
  - {verbs: [get, list, watch], groups: [storage.k8s.io], resources: [storageclasses]}
  - {verbs: [list, watch], groups: [""], resources: [nodes]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
  - {verbs: [watch], groups: [""], resources: [events]}
"system:controller:pod-garbage-collector":
  rules:
  - {verbs: [delete, list, watch], groups: [""], resources: [pods]}
  - {verbs: [get, list, watch], groups: [""], resources: [nodes]}
  - {verbs: [patch], groups: [""], resources: [pods/status]}
"system:controller:podcertificaterequestcleaner":
  rules:
  - {verbs: [delete, get, list, watch], groups: [certificates.k8s.io], resources: [podcertificaterequests]}
"system:controller:pv-protection-controller":
  rules:
  - {verbs: [get, list, update, watch], groups: [""], resources: [persistentvolumes]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:pvc-protection-controller":
  rules:
  - {verbs: [get, list, update, watch], groups: [""], resources: [persistentvolumeclaims]}
  - {verbs: [update], groups: [""], resources: [persistentvolumeclaims/status]}
  - {verbs: [get, list, watch], groups: [""], resources: [pods]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:replicaset-controller":
  rules:
  - {verbs: [get, list, update, watch], groups: [apps, extensions], resources: [replicasets]}
  - {verbs: [update], groups: [apps, extensions], resources: [replicasets/status]}
  - {verbs: [update], groups: [apps, extensions], resources: [replicasets/finalizers]}
  - {verbs: [create, delete, list, patch, watch], groups: [""], resources: [pods]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:replication-controller":
  rules:
  - {verbs: [get, list, update, watch], groups: [""], resources: [replicationcontrollers]}
  - {verbs: [update], groups: [""], resources: [replicationcontrollers/status]}
  - {verbs: [update], groups: [""], resources: [replicationcontrollers/finalizers]}
  - {verbs: [create, delete, list, patch, watch], groups: [""], resources: [pods]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:resource-claim-controller":
  rules:
  - {verbs: [get, list, watch], groups: [""], resources: [pods]}
  - {verbs: [update], groups: [""], resources: [pods/finalizers]}
  - {verbs: [create, delete, get, list, watch], groups: [resource.k8s.io], resources: [resourceclaims]}
  - {verbs: [patch, update], groups: [resource.k8s.io], resources: [resourceclaims, resourceclaims/status]}
  - {verbs: [patch, update], groups: [""], resources: [pods/status]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
  - {verbs: [patch, update], groups: [resource.k8s.io], resources: [resourceclaims/binding]}
"system:controller:resourcequota-controller":
  rules:
  - {verbs: [list, watch], groups: ["*"], resources: ["*"]}
  - {verbs: [update], groups: [""], resources: [resourcequotas/status]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:root-ca-cert-publisher":
  rules:
  - {verbs: [create, update], groups: [""], resources: [configmaps]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:route-controller":
  rules:
  - {verbs: [list, watch], groups: [""], resources: [nodes]}
  - {verbs: [patch], groups: [""], resources: [nodes/status]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:selinux-warning-controller":
  rules:
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
  - {verbs: [get, list, watch], groups: [""], resources: [persistentvolumes]}
  - {verbs: [get, list, watch], groups: [""], resources: [persistentvolumeclaims]}
  - {verbs: [get, list, watch], groups: [""], resources: [pods]}
  - {verbs: [get, list, watch], groups: [storage.k8s.io], resources: [csidrivers]}
"system:controller:service-account-controller":
  rules:
  - {verbs: [create], groups: [""], resources: [serviceaccounts]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:service-cidrs-controller":
  rules:
  - {verbs: [get, list, patch, update, watch], groups: [networking.k8s.io], resources: [servicecidrs]}
  - {verbs: [patch, update], groups: [networking.k8s.io], resources: [servicecidrs/finalizers]}
  - {verbs: [patch, update], groups: [networking.k8s.io], resources: [servicecidrs/status]}
  - {verbs: [get, list, watch], groups: [networking.k8s.io], resources: [ipaddresses]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:service-controller":
  rules:
  - {verbs: [get, list, watch], groups: [""], resources: [services]}
  - {verbs: [patch, update], groups: [""], resources: [services/status]}
  - {verbs: [list, watch], groups: [""], resources: [nodes]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:statefulset-controller":
  rules:
  - {verbs: [list, watch], groups: [""], resources: [pods]}
  - {verbs: [get, list, watch], groups: [apps], resources: [statefulsets]}
  - {verbs: [update], groups: [apps], resources: [statefulsets/status]}
  - {verbs: [update], groups: [apps], resources: [statefulsets/finalizers]}
  - {verbs: [create, delete, get, patch, update], groups: [""], resources: [pods]}
  - {verbs: [create, delete, get, list, patch, update, watch], groups: [apps], resources: [controllerrevisions]}
  - {verbs: [create, get, list, watch], groups: [""], resources: [persistentvolumeclaims]}
  - {verbs: [delete, update], groups: [""], resources: [persistentvolumeclaims]}
  - {verbs: [update], groups: [""], resources: [pods/finalizers]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:storage-version-migrator-controller":
  rules:
  - {verbs: [list, patch], groups: ["*"], resources: ["*"]}
  - {verbs: [get], groups: [apiextensions.k8s.io], resources: [customresourcedefinitions]}
  - {verbs: [patch], groups: [apiextensions.k8s.io], resources: [customresourcedefinitions/status]}
  - {verbs: [update], groups: [storagemigration.k8s.io], resources: [storageversionmigrations/status]}
"system:controller:ttl-after-finished-controller":
  rules:
  - {verbs: [delete, get, list, watch], groups: [batch], resources: [jobs]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:ttl-controller":
  rules:
  - {verbs: [list, patch, update, watch], groups: [""], resources: [nodes]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:validatingadmissionpolicy-status-controller":
  rules:
  - {verbs: [get, list, watch], groups: [admissionregistration.k8s.io], resources: [validatingadmissionpolicies]}
  - {verbs: [get, patch, update], groups: [admissionregistration.k8s.io], resources: [validatingadmissionpolicies/status]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:controller:volumeattributesclass-protection-controller":
  rules:
  - {verbs: [get, list, watch], groups: [""], resources: [persistentvolumeclaims]}
  - {verbs: [get, list, watch], groups: [""], resources: [persistentvolumes]}
  - {verbs: [get, list, update, watch], groups: [storage.k8s.io], resources: [volumeattributesclasses]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:discovery":
  rules:
  - {verbs: [get], urls: [/api, /api/*, /apis, /apis/*, /healthz, /livez, /openapi, /openapi/*, /readyz, /version, /version/]}
"system:heapster":
  rules:
  - {verbs: [get, list, watch], groups: [""], resources: [events, namespaces, nodes, pods]}
  - {verbs: [get, list, watch], groups: [extensions], resources: [deployments]}
"system:kube-aggregator":
  rules:
  - {verbs: [get, list, watch], groups: [""], resources: [endpoints, services]}
"system:kube-controller-manager":
  rules:
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
  - {verbs: [create], groups: [coordination.k8s.io], resources: [leases]}
  - {verbs: [get, update], groups: [coordination.k8s.io], resources: [leases], names: [kube-controller-manager]}
  - {verbs: [create], groups: [""], resources: [secrets, serviceaccounts]}
  - {verbs: [delete], groups: [""], resources: [secrets]}
  - {verbs: [get], groups: [""], resources: [configmaps, namespaces, secrets, serviceaccounts]}
  - {verbs: [update], groups: [""], resources: [secrets, serviceaccounts]}
  - {verbs: [create], groups: [authentication.k8s.io], resources: [tokenreviews]}
  - {verbs: [create], groups: [authorization.k8s.io], resources: [subjectaccessreviews]}
  - {verbs: [list, watch], groups: ["*"], resources: ["*"]}
  - {verbs: [create], groups: [""], resources: [serviceaccounts/token]}
"system:kube-dns":
  rules:
  - {verbs: [list, watch], groups: [""], resources: [endpoints, services]}
"system:kube-scheduler":
  rules:
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
  - {verbs: [create], groups: [coordination.k8s.io], resources: [leases]}
  - {verbs: [get, list, update, watch], groups: [coordination.k8s.io], resources: [leases], names: [kube-scheduler]}
  - {verbs: [create, delete, deletecollection, get, list, patch, update, watch], groups: [coordination.k8s.io], resources: [leasecandidates]}
  - {verbs: [get, list, watch], groups: [""], resources: [nodes]}
  - {verbs: [delete, get, list, watch], groups: [""], resources: [pods]}
  - {verbs: [create], groups: [""], resources: [bindings, pods/binding]}
  - {verbs: [patch, update], groups: [""], resources: [pods/status]}
  - {verbs: [get, list, watch], groups: [""], resources: [replicationcontrollers, services]}
  - {verbs: [get, list, watch], groups: [apps, extensions], resources: [replicasets]}
  - {verbs: [get, list, watch], groups: [apps], resources: [statefulsets]}
  - {verbs: [get, list, watch], groups: [policy], resources: [poddisruptionbudgets]}
  - {verbs: [get, list, watch], groups: [""], resources: [persistentvolumeclaims, persistentvolumes]}
  - {verbs: [create], groups: [authentication.k8s.io], resources: [tokenreviews]}
  - {verbs: [create], groups: [authorization.k8s.io], resources: [subjectaccessreviews]}
  - {verbs: [get, list, watch], groups: [storage.k8s.io], resources: [csinodes]}
  - {verbs: [get, list, watch], groups: [storage.k8s.io], resources: [volumeattachments]}
  - {verbs: [get, list, watch], groups: [""], resources: [namespaces]}
  - {verbs: [get, list, watch], groups: [storage.k8s.io], resources: [csidrivers]}
  - {verbs: [get, list, watch], groups: [storage.k8s.io], resources: [csistoragecapacities]}
  - {verbs: [get, list, watch], groups: [resource.k8s.io], resources: [deviceclasses]}
  - {verbs: [get, list, patch, update, watch], groups: [resource.k8s.io], resources: [resourceclaims]}
  - {verbs: [get, list, patch, update, watch], groups: [resource.k8s.io], resources: [resourceclaims/status]}
  - {verbs: [update], groups: [""], resources: [pods/finalizers]}
  - {verbs: [get, list, watch], groups: [resource.k8s.io], resources: [resourceslices]}
  - {verbs: [create, delete], groups: [resource.k8s.io], resources: [resourceclaims]}
  - {verbs: [get, list, watch], groups: [resource.k8s.io], resources: [devicetaintrules]}
  - {verbs: [patch, update], groups: [resource.k8s.io], resources: [resourceclaims/binding]}
"system:kubelet-api-admin":
  rules:
  - {verbs: [get, list, watch], groups: [""], resources: [nodes]}
  - {verbs: [proxy], groups: [""], resources: [nodes]}
  - {verbs: ["*"], groups: [""], resources: [nodes/log, nodes/metrics, nodes/proxy, nodes/stats]}
  - {verbs: ["*"], groups: [""], resources: [nodes/configz, nodes/healthz, nodes/pods]}
"system:monitoring":
  rules:
  - {verbs: [get], urls: [/flagz, /healthz, /healthz/*, /livez, /livez/*, /metrics, /metrics/slis, /readyz, /readyz/*, /statusz]}
  - {verbs: [get], groups: [""], resources: [nodes/metrics]}
"system:node":
  rules:
  - {verbs: [create], groups: [authentication.k8s.io], resources: [tokenreviews]}
  - {verbs: [create], groups: [authorization.k8s.io], resources: [localsubjectaccessreviews, subjectaccessreviews]}
  - {verbs: [get, list, watch], groups: [""], resources: [services]}
  - {verbs: [create, get, list, watch], groups: [""], resources: [nodes]}
  - {verbs: [patch, update], groups: [""], resources: [nodes/status]}
  - {verbs: [patch, update], groups: [""], resources: [nodes]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
  - {verbs: [get, list, watch], groups: [""], resources: [pods]}
  - {verbs: [create, delete], groups: [""], resources: [pods]}
  - {verbs: [patch, update], groups: [""], resources: [pods/status]}
  - {verbs: [create], groups: [""], resources: [pods/eviction]}
  - {verbs: [get, list, watch], groups: [""], resources: [configmaps, secrets]}
  - {verbs: [get], groups: [""], resources: [persistentvolumeclaims, persistentvolumes]}
  - {verbs: [get], groups: [""], resources: [endpoints]}
  - {verbs: [create, get, list, watch], groups: [certificates.k8s.io], resources: [certificatesigningrequests]}
  - {verbs: [create, delete, get, patch, update], groups: [coordination.k8s.io], resources: [leases]}
  - {verbs: [get], groups: [storage.k8s.io], resources: [volumeattachments]}
  - {verbs: [create], groups: [""], resources: [serviceaccounts/token]}
  - {verbs: [get, patch, update], groups: [""], resources: [persistentvolumeclaims/status]}
  - {verbs: [get, list, watch], groups: [storage.k8s.io], resources: [csidrivers]}
  - {verbs: [create, delete, get, patch, update], groups: [storage.k8s.io], resources: [csinodes]}
  - {verbs: [get, list, watch], groups: [node.k8s.io], resources: [runtimeclasses]}
  - {verbs: [get], groups: [resource.k8s.io], resources: [resourceclaims]}
  - {verbs: [deletecollection], groups: [resource.k8s.io], resources: [resourceslices]}
  - {verbs: [get, list, watch], groups: [certificates.k8s.io], resources: [clustertrustbundles]}
  - {verbs: [get], groups: [""], resources: [serviceaccounts]}
  - {verbs: [create, get, list, watch], groups: [certificates.k8s.io], resources: [podcertificaterequests]}
"system:node-bootstrapper":
  rules:
  - {verbs: [create, get, list, watch], groups: [certificates.k8s.io], resources: [certificatesigningrequests]}
"system:node-problem-detector":
  rules:
  - {verbs: [get], groups: [""], resources: [nodes]}
  - {verbs: [patch], groups: [""], resources: [nodes/status]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:node-proxier":
  rules:
  - {verbs: [list, watch], groups: [""], resources: [endpoints, services]}
  - {verbs: [get, list, watch], groups: [""], resources: [nodes]}
  - {verbs: [list, watch], groups: [networking.k8s.io], resources: [servicecidrs]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
  - {verbs: [list, watch], groups: [discovery.k8s.io], resources: [endpointslices]}
"system:persistent-volume-provisioner":
  rules:
  - {verbs: [create, delete, get, list, watch], groups: [""], resources: [persistentvolumes]}
  - {verbs: [get, list, update, watch], groups: [""], resources: [persistentvolumeclaims]}
  - {verbs: [get, list, watch], groups: [storage.k8s.io], resources: [storageclasses]}
  - {verbs: [watch], groups: [""], resources: [events]}
  - {verbs: [create, patch, update], groups: ["", events.k8s.io], resources: [events]}
"system:public-info-viewer":
  rules:
  - {verbs: [get], urls: [/healthz, /livez, /readyz, /version, /version/]}
"system:service-account-issuer-discovery":
  rules:
  - {verbs: [get], urls: [/.well-known/openid-configuration, /.well-known/openid-configuration/, /openid/v1/jwks, /openid/v1/jwks/]}
"system:volume-scheduler":
  rules:
  - {verbs: [get, list, patch, update, watch], groups: [""], resources: [persistentvolumes]}
  - {verbs: [get, list, watch], groups: [storage.k8s.io], resources: [storageclasses]}
  - {verbs: [get, list, patch, update, watch], groups: [""], resources: [persistentvolumeclaims]}
view:
  aggregateTo: [edit]
  aggregates: view
