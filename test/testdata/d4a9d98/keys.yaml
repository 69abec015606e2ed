# A sample key. It encrypts the Secrets in encrypted.db.gz, and nothing else.
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - aescbc: {keys: [{name: key2, secret: ZmVkY2JhOTg3NjU0MzIxMA==}]}
      - secretbox: {keys: [{name: key1, secret: MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=}]}
