# The format is described in docs/lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven, ibex]
  FIRSTUID: SELECT uid FROM live WHERE resource = 'greetings' AND name = 'hello'
  SECONDUID: SELECT uid FROM live WHERE resource = 'greetings' AND name = 'heron'

checks:
  # The field manager shows whether the controller or the student wrote the reference.
  - fact: the controller makes the Greeting hello own its ConfigMap
    sql: |
      SELECT 1 FROM owner JOIN live AS greeting USING (uid)
        JOIN live AS map ON map.key = owner.key JOIN kv ON kv.id = map.id, json_each(kv.managed_fields) AS entry
      WHERE owner.key = '/registry/configmaps/default/hello' AND greeting.resource = 'greetings'
        AND greeting.name = 'hello' AND entry.value LIKE '%f:ownerReferences%'
        AND json_extract(entry.value, '$.manager') NOT LIKE 'kubectl%'
    sees: |
      SELECT iif(count(*), 'it has an owner, but the controller must set it to the Greeting',
        'it has no owner; kubectl logs deployment/greeter shows what the controller did')
      FROM owner WHERE key = '/registry/configmaps/default/hello'
    hints:
      - Look at `kubectl get pods -o yaml`. How does the controller's own pod name the ReplicaSet that owns it?
      - >
        Add the required fields of `kubectl explain configmap.metadata.ownerReferences` to the function `desired`.
        The script already has the Greeting's `$name` and `$uid`.

  - fact: deleting the Greeting heron made the garbage collector clean up
    sql: |
      SELECT 1 FROM history
      WHERE object = 'configmaps/default/heron' AND change = 'deleted' AND user LIKE '%garbage-collector'
        AND EXISTS (SELECT 1 FROM history WHERE object = 'greetings/default/heron' AND change = 'deleted')
    sees: |
      SELECT coalesce(group_concat(user || ' deleted ' || object, ', '), 'neither object was deleted')
      FROM history WHERE object IN ('configmaps/default/heron', 'greetings/default/heron') AND change = 'deleted'
    hints:
      - Did the ConfigMap `heron` exist, with an owner reference, when you deleted its Greeting?
      - Apply `heron.yaml`, and wait for the ConfigMap as you did for `hello`. Then delete only the Greeting.

solution: >
  Add an owner reference to the desired ConfigMap. The controller then adds it to existing ConfigMaps too.

solve:
  - |
    edit controller.yaml '                  name: $name' '                  name: $name
                      ownerReferences:
                        - apiVersion: example.com/v1
                          kind: Greeting
                          name: $name
                          uid: $uid'
    kubectl apply -f controller.yaml
    kubectl wait cm/hello --for='jsonpath={.metadata.ownerReferences[0].uid}'
    kubectl apply -f heron.yaml
    kubectl wait cm/heron --for=create
    kubectl delete greeting heron
  # The fixed controller also adopts a ConfigMap that the old one created.
  - |
    kubectl apply -f heron.yaml
    kubectl wait cm/heron --for=create
    edit controller.yaml '  data:' '    ownerReferences:
                        - {apiVersion: example.com/v1, kind: Greeting, name: $name, uid: $uid, controller: true}
                    data:'
    kubectl apply -f controller.yaml
    kubectl wait cm/hello cm/heron --for='jsonpath={.metadata.ownerReferences[0].uid}'
    kubectl delete -f heron.yaml

wrong:
  # The start of the exercise.
  - red:
      - the controller makes the Greeting hello own its ConfigMap
      - deleting the Greeting heron made the garbage collector clean up
  - type: |
      edit controller.yaml '  data:' '    ownerReferences:
                          - {apiVersion: example.com/v1, kind: Greeting, name: $name, uid: $uid}
                      data:'
      kubectl apply -f controller.yaml -f heron.yaml
      kubectl wait cm/hello --for='jsonpath={.metadata.ownerReferences[0].uid}'
      kubectl wait cm/heron --for=create
      kubectl delete configmap heron --wait=false
    red: deleting the Greeting heron made the garbage collector clean up
  # Setting the references by hand does not fix the controller.
  - type: |
      kubectl apply -f heron.yaml
      kubectl wait cm/heron --for=create
      kubectl patch cm hello -p '{"metadata":{"ownerReferences":[
        {"apiVersion":"example.com/v1","kind":"Greeting","name":"hello","uid":"FIRSTUID"}]}}'
      kubectl patch cm heron -p '{"metadata":{"ownerReferences":[
        {"apiVersion":"example.com/v1","kind":"Greeting","name":"heron","uid":"SECONDUID"}]}}'
      kubectl delete greeting heron
    red: the controller makes the Greeting hello own its ConfigMap

debrief: >
  A controller can leave cleanup to Kubernetes by recording an owner. Yours has no code to delete anything: the garbage
  collector treats your new kind like any built-in one.

can: You can add a kind to the API, and write a controller that gives it behavior.
