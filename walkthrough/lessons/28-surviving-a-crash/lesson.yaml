# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven, ibex]

setup:
  - kubectl apply -f crd.yaml -f rbac.yaml -f controller.yaml
  - kubectl rollout status deployment/provisioner

checks:
  - fact: the controller completed shop, which has its original Secret
    sql: |
      SELECT 1 FROM why AS map, why AS secret, live AS account
      WHERE map.key = '/registry/configmaps/default/shop' AND map.step = 0 AND map.user LIKE '%:provisioner'
        AND secret.key = '/registry/secrets/default/shop' AND secret.step = 0
        AND account.resource = 'accounts' AND account.name = 'shop'
        AND secret.revision = (SELECT min(mod_revision) FROM kv WHERE key = secret.key)
    sees: |
      SELECT iif(EXISTS (SELECT 1 FROM kv WHERE key = '/registry/secrets/default/shop' AND version = 0),
        'the password was lost; kuberow lesson back restores it', 'the controller has not created the ConfigMap shop')
    hints:
      - Which condition decides whether the ConfigMap is created? Which should?
      - Give each `create` an `if` of its own, which asks about the object that it creates.

  # The controller's simulated crash has exit status 3.
  - fact: the controller created both objects of heron, despite a crash
    sql: |
      SELECT 1 FROM why
      WHERE key IN ('/registry/secrets/default/heron', '/registry/configmaps/default/heron')
        AND step = 0 AND user LIKE '%:provisioner'
      GROUP BY name HAVING count(*) = 2 AND min(revision) < (
        SELECT max(mod_revision) FROM kv
        WHERE key LIKE '/registry/pods/default/provisioner-%' AND value LIKE '%"exitCode":3,%')
    sees: |
      SELECT printf(iif(count(*) < 2, 'it has created %d of the 2 objects', 'it did not crash'), count(*)) FROM why
      WHERE key IN ('/registry/secrets/default/heron', '/registry/configmaps/default/heron')
        AND step = 0 AND user LIKE '%:provisioner'
    hints:
      - Apply `heron.yaml`, and watch `kubectl get pods,secrets,configmaps`. Is the pod waiting to restart?
      - Swapping the two writes only moves the bug. The function must work whichever of the objects exists.
      - >-
        If both objects were created without a crash, put the crash back. Then run `kubectl delete -f heron.yaml`,
        delete its Secret and ConfigMap if they remain, and apply it again.

solution: >
  Check each object separately. The function then continues from any state, including one that an older version left.

solve:
  - |
    edit controller.yaml '  create configmaps' 'fi
                    if ! exists configmaps; then
                      create configmaps'
    kubectl apply -f controller.yaml
    kubectl wait configmap/shop --for=create
    kubectl apply -f heron.yaml
    kubectl wait secret/heron --for=create
    kuberow clock +1m
    kubectl wait configmap/heron --for=create
  # Checking only the last write is safe too, because creating an existing Secret does nothing.
  - |
    kubectl apply -f heron.yaml
    kubectl wait secret/heron --for=create
    edit controller.yaml 'exists secrets' 'exists configmaps'
    kubectl apply -f controller.yaml
    kubectl wait configmap/heron --for=create
    kuberow clock +1m
    kubectl wait configmap/shop --for=create

wrong:
  # The start of the exercise.
  - red:
      - the controller completed shop, which has its original Secret
      - the controller created both objects of heron, despite a crash
  # Checking the first write is the same bug in another order.
  - type: |
      edit controller.yaml 'if ! exists secrets; then' 'if ! exists configmaps; then
                        create configmaps "data: {user: $name}"'
      kubectl apply -f controller.yaml
      kubectl wait configmap/shop --for=create
      kubectl apply -f heron.yaml
      kubectl wait configmap/heron --for=create
      kuberow clock +1m
    red: the controller created both objects of heron, despite a crash
  # Deleting the Secret makes the controller start over, but with another password.
  - type: |
      kubectl delete secret shop --wait=false
      edit controller.yaml 'exists secrets' 'exists configmaps'
      kubectl apply -f controller.yaml -f heron.yaml
      kubectl wait secret/heron --for=create
      kuberow clock +2m
      kubectl wait configmap/heron configmap/shop --for=create --timeout=2m
    red: the controller completed shop, which has its original Secret

debrief: >
  A controller must be able to continue after any of its writes. Yours still crashes, but that only slows it down. To
  review one, imagine a restart after each write.

can: You can write a controller that finishes its work after a crash.
