# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
systemPods: true

setup:
  - >-
    kuberow ssh control-plane "cd /etc/kubernetes;
    printf '%s\n' 'apiVersion: apiserver.config.k8s.io/v1' 'kind: EncryptionConfiguration' 'resources:'
    '- resources: [secrets]' '  providers:' '  - aescbc:' '      keys:'
    '      - {name: key1, secret: YSBwcmFjdGljZSBrZXkgZm9yIHRoZSBsZXNzb24gMzM=}' '  - identity: {}'
    > pki/encryption.yaml;
    sed -i 's|.*--secure-port.*|&\n    # - --encryption-provider-config=/etc/kubernetes/pki/encryption.yaml|'
    manifests/kube-apiserver.yaml"
  - kubectl create secret generic bank --from-literal=pin=4711
  - kubectl create namespace shop
  - kubectl create secret generic shop -n shop --from-literal=token=sesame

checks:
  - fact: every Secret is encrypted, and none with the key named key1
    sql: |
      SELECT 1 WHERE NOT EXISTS (
        SELECT * FROM live JOIN kv USING (id) WHERE resource = 'secrets'
          AND (coalesce(value ->> 'data', '') NOT LIKE 'k8s:enc:%' OR value ->> 'data' LIKE 'k8s:enc:aescbc:v1:key1:%'))
      -- Not regraded:
      -- Another provider can have a key of that name too.
      AND NOT EXISTS (SELECT * FROM live JOIN kv USING (id)
        WHERE resource = 'secrets' AND value ->> 'data' LIKE 'k8s:enc:%:v1:key1:%')
    sees: |
      SELECT namespace || '/' || name || iif(value ->> 'data' LIKE 'k8s:enc:%', ' has key1', ' is not encrypted')
      FROM live JOIN kv USING (id) WHERE resource = 'secrets'
        AND (coalesce(value ->> 'data', '') NOT LIKE 'k8s:enc:%' OR value ->> 'data' LIKE 'k8s:enc:%:v1:key1:%')
    hints:
      - Which key encrypts, and which one does the API server need to read the existing rows?
      - Add `key2` above `key1`, restart the API server, and then write to the Secrets of every namespace.

  - fact: no Secret was deleted, and kubectl can read them all
    sql: SELECT 1 WHERE NOT EXISTS (SELECT * FROM kv WHERE key LIKE '/registry/secrets/%' AND version = 0)
    run: kubectl get secrets --all-namespaces
    sees: |
      SELECT 'deleted Secrets: ' || coalesce(group_concat(object, ', '), 'none')
      FROM history WHERE object LIKE 'secrets/%' AND change = 'deleted'
    hints:
      - What does `kubectl get secrets --all-namespaces` report? Nothing is lost while you still know the key.
      - Put `key1` back and restart the API server. `kuberow lesson back` restores a deleted Secret.

  - fact: the old key is gone from encryption.yaml
    run: >-
      kuberow ssh control-plane "cd /etc/kubernetes/pki; test -s encryption.yaml &&
      ! grep -q YSBwcmFjdGljZSBrZXkgZm9yIHRoZSBsZXNzb24gMzM encryption.yaml"
    hints:
      - Does any current row still start with the old key's prefix?
      - If none does, delete the line with `key1` and restart the API server once more.

solution: >
  Add the new key in front, restart, rewrite every Secret, and only then remove the old key. In any other order, the API
  server cannot read the rows that it has to rewrite.

solve:
  - |
    kuberow ssh control-plane "cd /etc/kubernetes/pki
      sed -i 's/.*key1.*/      - {name: key2, secret: NEW}\n&/' encryption.yaml
      sed -i s/NEW/YW5vdGhlciBwcmFjdGljZSBrZXkgb2YgMzIgYnl0ZXM=/ encryption.yaml"
    kuberow ssh control-plane mv /etc/kubernetes/manifests/kube-apiserver.yaml /root
    kuberow ssh control-plane mv /root/kube-apiserver.yaml /etc/kubernetes/manifests
    kubectl annotate secrets --all --all-namespaces rotated=true
    kuberow ssh control-plane sed -i /key1/d /etc/kubernetes/pki/encryption.yaml
    kuberow ssh control-plane mv /etc/kubernetes/manifests/kube-apiserver.yaml /root
    kuberow ssh control-plane mv /root/kube-apiserver.yaml /etc/kubernetes/manifests
  # A rotation can change the provider too.
  - |
    kuberow ssh control-plane 'cd /etc/kubernetes/pki; key=$(head -c 32 /dev/urandom | base64)
      sed -i "s|.*aescbc.*|  - secretbox: {keys: [{name: new, secret: $key}]}\n&|" encryption.yaml'
    kuberow ssh control-plane mv /etc/kubernetes/manifests/kube-apiserver.yaml /root
    kuberow ssh control-plane mv /root/kube-apiserver.yaml /etc/kubernetes/manifests
    kubectl label secrets --all --all-namespaces rotated=true
    kuberow ssh control-plane sed -i /aescbc/,/key1/d /etc/kubernetes/pki/encryption.yaml

wrong:
  # The start of the exercise.
  - red:
      - every Secret is encrypted, and none with the key named key1
      - the old key is gone from encryption.yaml
  # Forgets the other namespace.
  - type: |
      kuberow ssh control-plane "sed -i 's/.*key1.*/      - {name: key2, secret: MDEyMzQ1Njc4OWFiY2RlZg==}\n&/' /etc/kubernetes/pki/encryption.yaml"
      kuberow ssh control-plane mv /etc/kubernetes/manifests/kube-apiserver.yaml /root
      kuberow ssh control-plane mv /root/kube-apiserver.yaml /etc/kubernetes/manifests
      kubectl annotate secrets --all --overwrite key=2
      kuberow ssh control-plane sed -i /key1/d /etc/kubernetes/pki/encryption.yaml
    red: every Secret is encrypted, and none with the key named key1
  # Gives the leaked key a new name.
  - type: |
      kuberow ssh control-plane "sed -i 's/\(.*\)key1\(.*\)/\1key2\2\n&/' /etc/kubernetes/pki/encryption.yaml"
      kuberow ssh control-plane mv /etc/kubernetes/manifests/kube-apiserver.yaml /root
      kuberow ssh control-plane mv /root/kube-apiserver.yaml /etc/kubernetes/manifests
      kubectl annotate secrets --all --all-namespaces --overwrite key=2
      kuberow ssh control-plane sed -i /key1/d /etc/kubernetes/pki/encryption.yaml
    red: the old key is gone from encryption.yaml
  - type: kubectl delete secrets --all --all-namespaces
    red:
      - no Secret was deleted, and kubectl can read them all
      - the old key is gone from encryption.yaml
  - type: |
      kubectl delete secret bank
      kuberow ssh control-plane sed -i /key1/d /etc/kubernetes/pki/encryption.yaml
    red:
      - every Secret is encrypted, and none with the key named key1
      - no Secret was deleted, and kubectl can read them all
  # Gives a new key the leaked key's name.
  - type: |
      kuberow ssh control-plane 'cd /etc/kubernetes/pki; key=$(head -c 32 /dev/urandom | base64)
        sed -i "s|.*aescbc.*|  - secretbox: {keys: [{name: key1, secret: $key}]}\n&|" encryption.yaml'
      kuberow ssh control-plane mv /etc/kubernetes/manifests/kube-apiserver.yaml /root
      kuberow ssh control-plane mv /root/kube-apiserver.yaml /etc/kubernetes/manifests
      kubectl label secrets --all --all-namespaces rotated=true
      kuberow ssh control-plane sed -i /aescbc/,/key1/d /etc/kubernetes/pki/encryption.yaml
    red: every Secret is encrypted, and none with the key named key1

debrief: >
  A rotation has a fixed order: add the new key, rewrite every Secret, and only then remove the old key. The leaked
  key still opens older backups, so change the passwords too.

can: You can enable encryption at rest, verify it in the stored data, and rotate its key.
