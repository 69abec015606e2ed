names:
  shop: [bakery, florist, grocer]
right:
- |
  kubectl scale deployment shop --replicas=2
  kubectl expose deployment shop --port=80
