package importer

import "testing"

func TestInvalidTimesAreDropped(t *testing.T) {
	const input = `
--- {apiVersion: v1, kind: Pod, metadata: {name: pod, labels: {a: "null"}}, spec: {affinity: "null"},
  status: {conditions: [{type: Ready, lastProbeTime: "null", lastTransitionTime: "2022-03-22T10:00:05Z"}]}}
--- {apiVersion: v1, kind: Secret, metadata: {name: secret, creationTimestamp: "null"}, data: {p: c3dvcmRmaXNo}}
--- {apiVersion: v1, kind: Event, metadata: {name: event}, eventTime: yesterday}
--- {apiVersion: a.io/v1, kind: Pie, metadata: {name: pie, deletionTimestamp: ""}, spec: {at: "null"}}
--- {apiVersion: extensions/v1beta1, kind: Deployment, metadata: {name: old},
  spec: {template: {metadata: {creationTimestamp: "null"}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: invalid, creationTimestamp: "null"}, spec: {selector: 5}}`
	imported, log := runImport(t, Options{Files: saved(t, input)})
	contains(t, log, "Pod: invalid value of status.conditions[].lastProbeTime", "Service invalid")
	expectRows(t, imported, `SELECT name FROM live WHERE namespace <> '' OR resource = 'pies' ORDER BY 1`,
		"event,old,pie,pod,secret")
	expectRows(t, imported, `SELECT value FROM object_fields WHERE field IN
		('metadata.labels.a', 'spec.at', 'data.p', 'status.conditions[0].lastTransitionTime') AND name <> 'pies.a.io'
		ORDER BY 1`,
		",2022-03-22T10:00:05Z,null,null")
}
