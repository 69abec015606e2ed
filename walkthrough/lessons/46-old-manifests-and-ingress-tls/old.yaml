apiVersion: networking.k8s.io/v1beta1
kind: Ingress
metadata:
  name: web
  annotations: {kubernetes.io/ingress.class: nginx}
spec:
  rules:
    - host: shop.example
      http:
        paths:
          - path: /
            backend: {serviceName: web, servicePort: 80}
