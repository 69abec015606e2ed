# Valid objects of admissionregistration.k8s.io, each with as many fields as can stand together.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: checks}
webhooks:
- name: one.example.com
  admissionReviewVersions: [v1, v1beta1]
  clientConfig: {service: {name: hook, namespace: default, path: /check, port: 8443}}
  rules: [{operations: [CREATE, UPDATE], apiGroups: [apps], apiVersions: [v1], resources: [nothings/status], scope: Namespaced}]
  failurePolicy: Ignore
  matchPolicy: Exact
  namespaceSelector: {matchLabels: {a: b}, matchExpressions: [{key: c, operator: In, values: [d]}]}
  objectSelector: {matchExpressions: [{key: c, operator: Exists}]}
  sideEffects: NoneOnDryRun
  timeoutSeconds: 5
  matchConditions: [{name: not-me, expression: "request.userInfo.username != 'me'"}]
- name: two.example.com
  admissionReviewVersions: [v1]
  clientConfig: {url: "https://hook.example.com:443/path"}
  rules: [{operations: ["*"], apiGroups: ["nothing.example.com"], apiVersions: ["*"], resources: ["*/*"]}]
  failurePolicy: Ignore
  sideEffects: None
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: changes}
webhooks:
- name: one.example.com
  admissionReviewVersions: [v1]
  clientConfig: {service: {name: hook, namespace: default}}
  rules: [{operations: [DELETE, CONNECT], apiGroups: ["nothing.example.com"], apiVersions: [v1], resources: [nothings], scope: Cluster}]
  failurePolicy: Ignore
  reinvocationPolicy: IfNeeded
  sideEffects: None
  matchConditions: [{name: group, expression: "'a' in request.userInfo.groups"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: limits}
spec:
  paramKind: {apiVersion: v1, kind: ConfigMap}
  failurePolicy: Ignore
  matchConstraints:
    matchPolicy: Exact
    namespaceSelector: {matchLabels: {a: b}}
    objectSelector: {matchLabels: {c: d}}
    resourceRules: [{operations: [CREATE], apiGroups: [nothing.example.com], apiVersions: [v1], resources: [nothings], resourceNames: [x], scope: "*"}]
    excludeResourceRules: [{operations: [UPDATE], apiGroups: [nothing.example.com], apiVersions: [v1], resources: [others]}]
  variables: [{name: replicas, expression: "object.spec.replicas"}]
  matchConditions: [{name: not-me, expression: "request.userInfo.username != 'me'"}]
  validations:
  - {expression: "variables.replicas <= 5", message: too many, messageExpression: "'got ' + string(variables.replicas)", reason: Forbidden}
  - {expression: "params != null"}
  auditAnnotations: [{key: replicas, valueExpression: "string(object.spec.replicas)"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: limits-here}
spec:
  policyName: limits
  paramRef: {name: config, namespace: default, parameterNotFoundAction: Deny}
  matchResources: {namespaceSelector: {matchLabels: {a: b}}, resourceRules: [{operations: [CREATE], apiGroups: [nothing.example.com], apiVersions: [v1], resources: [nothings]}]}
  validationActions: [Warn, Audit]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: sidecar}
spec:
  failurePolicy: Ignore
  reinvocationPolicy: IfNeeded
  matchConstraints:
    resourceRules: [{operations: [CREATE], apiGroups: [nothing.example.com], apiVersions: [v1], resources: [nothings]}]
  variables: [{name: text, expression: "'x'"}]
  matchConditions: [{name: named, expression: "object.metadata.name != ''"}]
  mutations:
  - patchType: ApplyConfiguration
    applyConfiguration: {expression: "Object{metadata: Object.metadata{labels: {'a': 'b'}}}"}
  - patchType: JSONPatch
    jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/metadata/labels/x', value: 'y'}]"}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: sidecar-here}
spec:
  policyName: sidecar
  matchResources: {objectSelector: {matchLabels: {a: b}}}
