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

  - fact: the Ingress heron has the class kuberow, and sends every path of its one host, heron.example, to the Service heron, which responds
    sql: |
      SELECT 1 FROM ingresses WHERE name = 'heron' AND class = 'kuberow' AND hosts = 'heron.example'
      -- Not regraded:
      -- One rule or the default backend must match every path, and no rule may send a path elsewhere.
      AND (SELECT max(reaches AND coalesce(path, '/') = '/' AND path_type IS NOT 'Exact')
          AND min(reaches OR path_type IS NULL)
        FROM (SELECT path, path_type, service IS 'heron' AND port IN (
            SELECT f.atom FROM all_objects AS s, json_tree(s.json, '$.spec.ports') AS f
            WHERE s.key = '/registry/services/specs/default/heron' AND f.key IN ('port', 'name')) AS reaches
          FROM ingress_rules WHERE key = '/registry/ingress/default/heron'))
    run: kuberow trace pod/web ingress/heron/cart
    sees: |
      SELECT 'the Ingress is ' || coalesce(group_concat(
        'of the class ' || class || ', for ' || hosts || coalesce('; it sends ' || (
          SELECT group_concat(printf('%s (%s) to %s:%s', path, coalesce(path_type, 'default'), service, port), ' and ')
          FROM ingress_rules WHERE ingress = 'heron'), ''),
        ', '), 'missing')
      FROM ingresses WHERE name = 'heron'
    hints:
      - "`kubectl get ingress web -o yaml` shows the current form."
      - Set `ingressClassName`, and the `pathType` that includes every path below `/`.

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
  # A default backend receives every path that no rule matches.
  - |
    kubectl create deployment heron --image=hashicorp/http-echo -- /http-echo -text=hello
    kubectl create ingress heron --class=kuberow --rule=heron.example/help=heron:80 --default-backend=heron:80

wrong:
  # The start of the exercise.
  - red:
      - the Deployment heron has finished its rollout
      - the Ingress heron has the class kuberow, and sends every path of its one host, heron.example, to the Service heron, which responds
  - type: |
      kubectl create deployment heron --image=hashicorp/http-echo -- /http-echo -text=hello
      kubectl create ingress heron --class=kuberow --rule=heron.example/=heron:80
    red: the Ingress heron has the class kuberow, and sends every path of its one host, heron.example, to the Service heron, which responds
  - type: |
      kubectl run heron --image=hashicorp/http-echo -l app=heron -- -text=hello
      kubectl create ingress heron --class=kuberow --rule='heron.example/*=heron:80'
    red: the Deployment heron has finished its rollout
  # Routes only one path.
  - type: |
      kubectl create deployment heron --image=hashicorp/http-echo -- /http-echo -text=hello
      kubectl create ingress heron --class=kuberow --rule='heron.example/cart*=heron:80'
    red: the Ingress heron has the class kuberow, and sends every path of its one host, heron.example, to the Service heron, which responds
  # Another Service responds.
  - type: |
      kubectl create deployment heron --image=hashicorp/http-echo -- /http-echo -text=hello
      kubectl create ingress heron --class=kuberow --rule='heron.example/*=web:80'
    red: the Ingress heron has the class kuberow, and sends every path of its one host, heron.example, to the Service heron, which responds
  # One path leads to a port that the Service does not have.
  - type: |
      kubectl create deployment heron --image=hashicorp/http-echo -- /http-echo -text=hello
      kubectl create ingress heron --class=kuberow --rule='heron.example/*=heron:80' --rule=heron.example/help=heron:5678
    red: the Ingress heron has the class kuberow, and sends every path of its one host, heron.example, to the Service heron, which responds

debrief: >
  A new `apiVersion` is only the first step, because fields change too. Apply the file, and let the API server's
  errors name them.

can: You can update a manifest for a removed API version, and give an Ingress a class and a certificate.
