# The life of a Site. kuberow test holds each write until the operator is idle, so only assertions need to wait.
set -e
kubectl create -f shop.yaml --validate=false # or each new cluster would build its OpenAPI document
kubectl patch site shop --type merge -p '{"spec": {"private": false}}'
kubectl patch site shop --type merge -p '{"spec": {"private": true}}'
kubectl delete configmap shop --ignore-not-found --wait=false
kubectl wait configmap/shop --for create --timeout 10m
kubectl patch site shop --type merge -p '{"spec": {"text": "Closed"}}'
