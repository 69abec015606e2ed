# The format is described in docs/labs.md.
podSimulation: full
names:
  anna: &people [anna, ben, carla, dana, erik, fatma, goran, hanna]
  ben: *people
  carla: *people
  dana: *people
  erik: *people
  spring: [spring, easter, jubilee]
  suppliers: [suppliers, allergens, recipes]
  UID: SELECT uid FROM live WHERE key = '/registry/configmaps/default/spring'
  # Values that a student looks up, for the answers below.
  CULPRIT: SELECT user FROM request WHERE key = '/registry/configmaps/default/spring' AND verb = 'delete'
  MOMENT: SELECT revision FROM request WHERE key = '/registry/configmaps/default/spring' AND verb = 'delete'
  GONE: SELECT min(revision) FROM history WHERE object = 'configmaps/default/prices' AND change = 'deleted'
  TRAP: SELECT min(mod_revision) FROM kv WHERE key = '/registry/configmaps/default/prices' AND value LIKE '%ownerReferences%'
  PRICES: SELECT json_extract(old.value, '$.data') FROM kv JOIN kv AS old ON old.id = kv.prev_id WHERE kv.key = '/registry/configmaps/default/prices' AND kv.version = 0
  SUPPLIERS: SELECT json_extract(old.value, '$.data') FROM kv JOIN kv AS old ON old.id = kv.prev_id WHERE kv.key = '/registry/configmaps/default/suppliers' AND kv.version = 0

right:
  - |
    kubectl create configmap answer --from-literal=who=CULPRIT --from-literal=when=MOMENT --from-literal=trap=TRAP --from-literal=also=suppliers
    kubectl patch configmap prices -p '{"data":PRICES}'
    kubectl create configmap suppliers
    kubectl patch configmap suppliers -p '{"data":SUPPLIERS}'
  # Restores first, and needs two attempts at both the answer and the second ConfigMap.
  - |
    kubectl patch configmap prices --type json -p '[{"op":"replace","path":"/data","value":PRICES},{"op":"add","path":"/data/honey","value":"7"}]'
    kubectl create -f tied.yaml
    kubectl create -f free.yaml
    kubectl patch configmap suppliers --type merge -p '{"data":SUPPLIERS}'
    kubectl create configmap answer --from-literal=who=ben --from-literal=when=GONE --from-literal=trap=1 --from-literal=also=leaflet
    kubectl patch configmap answer -p '{"data":{"who":"CULPRIT","when":"MOMENT","trap":"TRAP","also":"configmap/suppliers"}}'

wrong:
  # Blames the most recent writer, and restores the first version.
  - type: |
      kubectl create configmap answer --from-literal=who=ben --from-literal=when=GONE --from-literal=trap=GONE --from-literal=also=leaflet
      kubectl patch configmap prices -p '{"data":{"apples":"3","bread":"4","cheese":"9","eggs":"5","milk":"2","plums":"4"}}'
    red:
      - who caused the deletion
      - the revision that caused it
      - the change that made it possible
      - the other lost object
      - the old prices are restored
      - suppliers is restored
      - newer entries are kept
      - prices existed at every revision
      - nothing else was changed
  # Answers correctly, but deletes and recreates prices.
  - type: |
      kubectl create configmap answer --from-literal=who=CULPRIT --from-literal=when=MOMENT --from-literal=trap=TRAP --from-literal=also=suppliers
      kubectl delete configmap prices
      kubectl create configmap prices
      kubectl patch configmap prices -p '{"data":PRICES}'
      kubectl create configmap suppliers
      kubectl patch configmap suppliers -p '{"data":SUPPLIERS}'
    red:
      - newer entries are kept
      - prices existed at every revision
  # Blames the user who added the owner reference, and restores that reference too.
  - type: |
      kubectl create configmap answer --from-literal=who=erik --from-literal=when=TRAP --from-literal=trap=TRAP --from-literal=also=suppliers
      kubectl patch configmap prices -p '{"data":PRICES}'
      kubectl create -f tied.yaml
      kubectl scale deployment stall --replicas=1
    red:
      - who caused the deletion
      - the revision that caused it
      - suppliers is restored
      - nothing else was changed
