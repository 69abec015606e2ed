until kubectl get secret db; do sleep 1; done
