# For kuberow serve --encryption-provider-config; this is not an object to apply.
# The key is public. Generate your own with: head -c 32 /dev/urandom | base64
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - aescbc:
          keys:
            - name: key1
              secret: YW4gZXhhbXBsZSBrZXksIG5vdCBmb3IgcmVhbCB1c2U=
      - identity: {}
