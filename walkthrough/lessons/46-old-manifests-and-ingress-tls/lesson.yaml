# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven]

setup:
  - kubectl run web --image=nginx --port=80 --expose
  - kubectl create service clusterip heron --tcp=80:5678

checks:
  - fact: the Deployment heron has finished its rollout
    run: kubectl rollout status deployment/heron --watch=false
    output: successfully
    hints:
      - Change the version, apply the file, and read the error.
      - In `apps/v1`, a Deployment needs a `selector` whose `matchLabels` are those of its pods.

  - fact: the Ingress for heron.example has the class kuberow, and routes /cart
    sql: SELECT 1 FROM ingresses WHERE name = 'heron' AND class = 'kuberow' AND hosts = 'heron.example'
    run: kuberow trace pod/web ingress/heron/cart
    sees: |
      SELECT 'the Ingress is ' || coalesce(group_concat(
        'of the class ' || class || ', for ' || hosts,
        ', '), 'missing')
      FROM ingresses WHERE name = 'heron'
    hints:
      - "`kubectl get ingress web -o yaml` shows the current form."
      - Set `ingressClassName`, and the `pathType` that includes `/cart`.

solve:
  - |
    edit heron.yaml v1beta1 v1
    edit heron.yaml '  template:' '  selector: {matchLabels: {app: heron}}
      template:'
    edit heron.yaml '  rules:' '  ingressClassName: kuberow
      rules:'
    edit heron.yaml '{serviceName: heron, servicePort: 80}' '{service: {name: heron, port: {number: 80}}}
                pathType: Prefix'
    kubectl apply -f heron.yaml
  - |
    kubectl create deployment heron --image=hashicorp/http-echo -- /http-echo -text=hello
    kubectl create ingress heron --class=kuberow --rule='heron.example/*=heron:80'

wrong:
  - type: |
      kubectl create deployment heron --image=hashicorp/http-echo -- /http-echo -text=hello
      kubectl create ingress heron --class=kuberow --rule=heron.example/=heron:80
    red: the Ingress for heron.example has the class kuberow, and routes /cart

debrief: >
  A new `apiVersion` is only the first step, because fields change too. Apply the file, and let the API server's
  errors name them.

can: You can update a manifest for a removed API version, and give an Ingress a class and a certificate.
