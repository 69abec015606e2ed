# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven]

setup:
  - kubectl run client --image=curlimages/curl --command -- sleep infinity

checks:
  - fact: app.yaml has the Deployment heron, with the page's text
    run: >-
      kubectl create -f app.yaml --dry-run=client
      -o 'jsonpath={.kind} {.metadata.name} command={..command} args={..args}{..env};'
    output: 'Deployment heron command=( |\["[^-])[^;]*Hello' # a command must start with a program
    hints:
      - Start with `kubectl create deployment heron --image=hashicorp/http-echo --dry-run=client -o yaml`.
      - "Add the line `args: [-text=Hello]` below the container's `name`, indented just as far. Use spaces, not tabs."

  - fact: app.yaml has the Service heron, for the image's port or a named port
    run: >-
      kubectl create -f app.yaml --dry-run=client
      -o 'jsonpath={.kind} {.metadata.name} targetPort={..targetPort};'
    output: 'Service heron targetPort=[^;]*(5678|[a-z])' # the next check tests a port's name
    hints:
      - Is the Service in the file, after a line with `---`? Is its `targetPort` the port on which the image listens?
      - Clients connect to `port`, and the program listens on `targetPort`. Here, that is `--tcp=80:5678`.

  # This request has a path of its own, so that it does not count as the student's visit.
  - fact: the Deployment heron has an available pod, and the Service heron responds with Hello
    sql: SELECT 1 FROM deployments WHERE name = 'heron' AND available > 0
    run: kubectl exec client -- curl -sS -m 3 heron/check
    output: ^Hello
    sees: |
      SELECT coalesce(max(ready) || ' replicas are ready', 'the cluster has no Deployment heron')
      FROM deployments WHERE name = 'heron'
    hints:
      - Saving a file changes nothing in the cluster. Have you run `kubectl apply -f app.yaml` since your last edit?
      - Read `kubectl logs deployment/heron`, and compare the Service's selector with the labels in the pod template.

  - fact: the pod's log shows your visit
    run: kubectl logs deployment/heron --all-pods --pod-running-timeout=1s
    output: '"GET / HTTP'
    hints:
      - >-
        The page is <!-- local -->reachable only while `kubectl port-forward` runs. Open it before you press
        Ctrl-C.<!-- hosted: in the **Application** tab. Choose **Load** there, with the path `/`,
        and then **Check**. -->

solution: >
  These are the two drafts, without their empty fields and with `args`. The last command visits the page from inside
  the cluster. To use your browser instead, <!-- local -->run `kubectl port-forward service/heron 8080:80`<!-- hosted:
  open the **Application** tab -->.

solve:
  - |
    write app.yaml 'apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: heron
    spec:
      selector:
        matchLabels:
          app: heron
      template:
        metadata:
          labels:
            app: heron
        spec:
          containers:
          - image: hashicorp/http-echo
            name: http-echo
            args: [-text=Hello]
    ---
    apiVersion: v1
    kind: Service
    metadata:
      name: heron
    spec:
      selector:
        app: heron
      ports:
      - port: 80
        targetPort: 5678'
    kubectl apply -f app.yaml
    kubectl exec client -- curl -sS heron
  # Other labels, a named port and three replicas.
  - |
    write app.yaml 'apiVersion: v1
    kind: Service
    metadata: {name: heron}
    spec: {selector: {site: mine}, ports: [{port: 80, targetPort: http}]}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: heron}
    spec:
      replicas: 3
      selector: {matchLabels: {site: mine}}
      template:
        metadata: {labels: {site: mine}}
        spec:
          containers:
          - {name: app, image: hashicorp/http-echo, args: [-text, Hello], ports: [{name: http, containerPort: 5678}]}'
    kubectl create -f app.yaml
    kubectl exec client -- curl -sS heron

wrong:
  # The start of the exercise.
  - red:
      - app.yaml has the Deployment heron, with the page's text
      - app.yaml has the Service heron, for the image's port or a named port
      - the Deployment heron has an available pod, and the Service heron responds with Hello
      - the pod's log shows your visit
  # The page works, but the file could not bring it back.
  - type: |
      kubectl create deployment heron --image=hashicorp/http-echo -- /http-echo -text=Hello
      write app.yaml 'apiVersion: v1
      kind: Service
      metadata: {name: heron}
      spec: {selector: {app: heron}, ports: [{port: 80, targetPort: 5678}]}'
      kubectl apply -f app.yaml
      kubectl exec client -- curl -sS heron
    red: app.yaml has the Deployment heron, with the page's text
  - type: |
      write app.yaml 'apiVersion: apps/v1
      kind: Deployment
      metadata: {name: heron}
      spec: {selector: {matchLabels: {app: heron}}, template: {metadata: {labels: {app: heron}},
        spec: {containers: [{name: app, image: hashicorp/http-echo, args: [-text=Hello]}]}}}'
    red:
      - app.yaml has the Service heron, for the image's port or a named port
      - the Deployment heron has an available pod, and the Service heron responds with Hello
      - the pod's log shows your visit
  - type: |
      write app.yaml 'apiVersion: v1
      kind: Service
      metadata: {name: heron}
      spec: {selector: {app: heron}, ports: [{port: 80, targetPort: 5678}]}'
    red:
      - app.yaml has the Deployment heron, with the page's text
      - the Deployment heron has an available pod, and the Service heron responds with Hello
      - the pod's log shows your visit
  - type: |
      kubectl create deployment heron --image=hashicorp/http-echo -- /http-echo -text=Hello
      kubectl expose deployment heron --port=80 --target-port=5678
    red:
      - app.yaml has the Deployment heron, with the page's text
      - app.yaml has the Service heron, for the image's port or a named port
      - the pod's log shows your visit
  - type: |
      kubectl create deployment heron --image=hashicorp/http-echo -- /http-echo -text=Goodbye
      kubectl expose deployment heron --port=80 --target-port=5678
      kubectl exec client -- curl -sS heron
    red:
      - app.yaml has the Deployment heron, with the page's text
      - app.yaml has the Service heron, for the image's port or a named port
      - the Deployment heron has an available pod, and the Service heron responds with Hello
  # A pod without a Deployment responds.
  - type: kubectl run heron --image=hashicorp/http-echo --port=80 --expose -- -listen=:80 -text=Hello
    red:
      - app.yaml has the Deployment heron, with the page's text
      - app.yaml has the Service heron, for the image's port or a named port
      - the Deployment heron has an available pod, and the Service heron responds with Hello
      - the pod's log shows your visit

debrief: >
  A manifest starts as a draft from kubectl, and you add what is missing. Your file describes the whole application, so
  any cluster can serve the same page.

can: You can write the manifests for an image, look inside its container, and open it in your browser.
