# A valid migration.
apiVersion: storagemigration.k8s.io/v1
kind: StorageVersionMigration
metadata: {name: move-secrets}
spec: {resource: {group: "", resource: secrets}}
