package crossings

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/server/feature"
)

// fields is a part of a manifest.
type fields = map[string]any

// populate creates one of everything.
func (r *run) populate() {
	if r.has(feature.RealNodes) {
		r.create(object{kind: nodes, name: r.newName("worker")}, fields{"status": fields{
			"capacity":   fields{"cpu": "4", "memory": "8Gi", "pods": "110"},
			"conditions": []fields{{"type": "Ready", "status": "True"}},
		}})
	}
	for _, owner := range []kind{secrets, configMaps} {
		if o, ok := r.createValue(owner, "default"); ok {
			r.createValue(configMaps, "default", o)
		}
	}
	r.createDeployment()
	r.createJob(waits)
	r.createJob(pick(r, succeeds, fails, waitsToInitialize))
	r.createNamespace()
}

// work makes a few random writes.
func (r *run) work() {
	if r.has(feature.Import) {
		return
	}
	writes := []func(){
		r.createNamespace, r.createDependent, r.createDependent, r.updateValue, r.updateValue, r.deleteObject,
		func() { r.createJob(pick(r, succeeds, fails, waits, waitsToInitialize)) },
	}
	r.createValue(configMaps, "default") // first, because it waits for an election to end
	r.createValue(secrets, "default")
	for range 2 {
		pick(r, writes...)()
	}
}

// write sends a write to some member, and reports whether it was acknowledged.
func (r *run) write(method, path string, body fields) (response, bool) {
	r.t.Helper()
	m := r.anyMember()
	answer := r.request(m, method, path, r.encode(body))
	// An attempt that seemed to fail may have been applied.
	switch {
	case method == http.MethodPost && answer.code == http.StatusConflict:
		answer = r.request(m, http.MethodGet, fmt.Sprint(path, "/", body["metadata"].(metav1.ObjectMeta).Name), "")
	case method == http.MethodDelete && answer.code == http.StatusNotFound:
		return answer, true
	}
	if !answer.ok() && !r.excused(path, answer) {
		r.violate(sameCluster, "%s %s on %s failed: %s", method, path, m.dir, answer)
	}
	return answer, answer.ok()
}

func (r *run) manifest(o object, body fields) fields {
	metadata := metav1.ObjectMeta{Name: o.name}
	for _, uid := range o.owners {
		owner := r.model.find(uid)
		metadata.OwnerReferences = append(metadata.OwnerReferences, metav1.OwnerReference{
			APIVersion: owner.kind.apiVersion, Kind: owner.kind.name, Name: owner.name, UID: uid,
		})
	}
	body["apiVersion"] = o.kind.apiVersion
	body["kind"] = o.kind.name
	body["metadata"] = metadata
	return body
}

func (r *run) create(o object, body fields) (object, bool) {
	r.t.Helper()
	answer, ok := r.write(http.MethodPost, o.kind.path(o.namespace), r.manifest(o, body))
	r.note("create %s: %d", o, answer.code)
	if ok {
		o = r.recordCreation(o, answer)
	}
	return o, ok
}

func (r *run) recordCreation(o object, answer response) object {
	var created stored
	r.decode(answer, &created)
	o.uid = created.UID
	r.model = append(r.model, o)
	r.changes = append(r.changes, change{o, "ADDED", created.revision()})
	return o
}

// newValue returns a unique value. Those that must be encrypted start with the marker.
func (r *run) newValue(k kind) string {
	value := r.newName("value")
	if k != secrets {
		return value
	}
	if r.encrypts() {
		value = r.keys.marker() + value
	}
	return base64.StdEncoding.EncodeToString([]byte(value))
}

func (r *run) newValueObject(k kind, namespace string) object {
	return object{kind: k, namespace: namespace, name: r.newName(k.resource), value: r.newValue(k)}
}

func data(o object) fields { return fields{"data": fields{"value": o.value}} }

// createValue creates a ConfigMap or Secret.
func (r *run) createValue(k kind, namespace string, owners ...object) (object, bool) {
	o := r.newValueObject(k, namespace)
	for _, owner := range owners {
		if !slices.Contains(o.owners, owner.uid) {
			r.note("%s will own %s", owner, o.name)
			o.owners = append(o.owners, owner.uid)
		}
	}
	return r.create(o, data(o))
}

// pickLive picks a live object of some kinds that is visible from a namespace.
func (r *run) pickLive(namespace string, kinds ...kind) (object, bool) {
	candidates := slices.DeleteFunc(r.model.liveOf(kinds...), func(o object) bool {
		return o.namespace != "" && o.namespace != namespace
	})
	if len(candidates) == 0 {
		return object{}, false
	}
	return pick(r, candidates...), true
}

func (r *run) createDependent() {
	var owners []object
	for range pick(r, 1, 1, 2) {
		k := pick(r, secrets, secrets, configMaps, jobs, deployments, namespaces)
		if owner, ok := r.pickLive("default", k); ok {
			owners = append(owners, owner)
		}
	}
	r.createValue(pick(r, configMaps, secrets), "default", owners...)
}

func (r *run) createNamespace() {
	if namespace, ok := r.create(object{kind: namespaces, name: r.newName("namespace")}, fields{}); ok {
		r.createValue(secrets, namespace.name)
		r.createValue(configMaps, namespace.name)
	}
}

func (r *run) updateValue() {
	if o, ok := r.pickLive("default", configMaps, secrets); ok {
		r.update(o)
	}
}

func (r *run) update(o object) {
	o.value = r.newValue(o.kind)
	answer, ok := r.write(http.MethodPatch, o.path(), data(o))
	r.note("update %s: %d", o, answer.code)
	if ok {
		var updated stored
		r.decode(answer, &updated)
		r.model.find(o.uid).value = o.value
		r.changes = append(r.changes, change{o, "MODIFIED", updated.revision()})
	}
}

func (r *run) deleteObject() {
	o, ok := r.pickLive("default", pick(r, configMaps, secrets, jobs, namespaces, namespaces))
	if !ok {
		return
	}
	policy := pick(r, metav1.DeletePropagationBackground, metav1.DeletePropagationForeground)
	answer, ok := r.write(http.MethodDelete, o.path(), fields{"propagationPolicy": policy})
	r.note("delete %s in the %s: %d", o, policy, answer.code)
	if !ok {
		return
	}
	r.model.find(o.uid).deleted = true
	if policy == metav1.DeletePropagationBackground { // otherwise the event comes at an unknown time
		r.changes = append(r.changes, change{object: o, eventType: "DELETED"})
	}
}

// The name of a container says what its command does, so the invariants need no record of each pod.
const (
	succeeds          = "succeeds"
	signs             = "signs" // succeeds, and leaves a termination message as proof that it ran
	fails             = "fails"
	waits             = "waits" // for longer than any run moves the clock, and then fails
	waitsToInitialize = "waits-to-initialize"

	signature = "ran"
)

func (r *run) container(name string) fields {
	const wait = "sleep 100000000; exit 3"
	if name == succeeds && r.runsScripts {
		name = signs
	}
	script := map[string]string{
		succeeds: "exit 0", signs: "printf " + signature + " >/dev/termination-log",
		fails: "exit 3", waits: wait, waitsToInitialize: wait,
	}[name]
	// The simulator resumes a trivial command after a restart, and interrupts any other script.
	if r.runsScripts && r.oneIn(2) {
		script = "echo a | cat >/dev/null; " + script
	}
	return fields{"name": name, "image": r.image, "command": []string{"sh", "-c", script}}
}

func template(spec fields) fields {
	spec["terminationGracePeriodSeconds"] = 1
	return fields{"metadata": fields{"labels": fields{"app": "crossings"}}, "spec": spec}
}

func (r *run) createDeployment() {
	o := object{kind: deployments, namespace: "default", name: r.newName("deployment")}
	r.create(o, fields{"spec": fields{
		"selector": fields{"matchLabels": fields{"app": "crossings"}},
		"template": template(fields{"containers": []fields{r.container(waits)}}),
	}})
}

// createJob creates a Job whose container uses a Secret and a ConfigMap: one for variables, and one as a volume.
func (r *run) createJob(behavior string) {
	secret, foundSecret := r.pickLive("default", secrets)
	configMap, foundConfigMap := r.pickLive("default", configMaps)
	if !foundSecret || !foundConfigMap {
		return
	}
	source := fields{"secretRef": fields{"name": secret.name}}
	volume := fields{"name": "input", "configMap": fields{"name": configMap.name}}
	if r.oneIn(2) {
		source = fields{"configMapRef": fields{"name": configMap.name}}
		volume = fields{"name": "input", "secret": fields{"secretName": secret.name}}
	}
	container := r.container(behavior)
	container["envFrom"] = []fields{source}
	container["volumeMounts"] = []fields{{"name": "input", "mountPath": "/input"}}
	spec := fields{"restartPolicy": "Never", "volumes": []fields{volume}, "containers": []fields{container}}
	if behavior == waitsToInitialize {
		spec["initContainers"] = []fields{container}
		spec["containers"] = []fields{r.container(succeeds)}
	}
	o := object{kind: jobs, namespace: "default", name: r.newName(behavior)}
	o.inputs = []types.UID{secret.uid, configMap.uid}
	r.note("%s will use %s and %s", o.name, secret.name, configMap.name)
	r.create(o, fields{"spec": fields{"backoffLimit": 0, "template": template(spec)}})
}
