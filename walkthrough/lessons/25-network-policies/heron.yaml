apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: heron
spec:
  podSelector:
    matchLabels: {app: heron}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
        - podSelector: {matchLabels: {app: scraper}}
  egress:
    - to:
        - podSelector: {matchLabels: {app: db}}
