# The format is described in docs/lessons.md.
version: 2
podSimulation: full

setup:
  - kubectl create namespace staging
  - kubectl create namespace production

checks:
  - fact: production has three ready replicas of nginx:1.27
    sql: |
      SELECT 1 FROM deployments WHERE namespace = 'production' AND name = 'web'
        AND ready = '3/3' AND uptodate = 3 AND '/' || images LIKE '%/nginx:1.27'
    sees: |
      SELECT 'web has ' || ready || ' replicas of ' || images FROM deployments
      WHERE namespace = 'production' AND name = 'web'
    hints:
      - Run `kubectl kustomize production`. Where does it look for the base? Once it finds it, which image do you get?
      - >
        Compare the two overlays. Paths are relative to the overlay's folder. An entry in `images` names an image,
        not a container, and is ignored if nothing matches.

  - fact: the overlay produces that Deployment, and web exists in production
    sql: SELECT 1 FROM deployments WHERE namespace = 'production' AND name = 'web'
    run: kubectl kustomize production
    output: '(?s)\n  namespace: production\n.*\n  replicas: 3\n.*image: (\S+/)?nginx:1\.27\n'
    sees: SELECT 'the output of kubectl kustomize production differs'
    hints:
      - What would happen to the replicas and the image if a colleague applied `production` now?
      - Put the namespace, the replica count and the image tag in `production/kustomization.yaml`.

  - fact: the base describes one replica of nginx:1.28
    run: kubectl kustomize base
    output: '(?s)\n  replicas: 1\n.*image: nginx:1\.28\n'
    sees: SELECT 'the output of kubectl kustomize base has changed'
    hints:
      - Which environments does a change to the base affect?
      - Undo your edit in `base`, and make the change in the overlay instead.

solution: >
  The path to the base must be relative to the overlay, `images` must name the image instead of the container, and the
  replica count is missing.

solve:
  - |
    write production/kustomization.yaml 'resources:
      - ../base
    namespace: production
    replicas:
      - name: web
        count: 3
    images:
      - name: nginx
        newTag: "1.27"
    '
    kubectl apply -k production
  - |
    write production/kustomization.yaml 'resources: [../base]
    namespace: production
    patches:
      - target: {kind: Deployment}
        patch: |
          - {op: replace, path: /spec/replicas, value: 3}
          - {op: replace, path: /spec/template/spec/containers/0/image, value: "nginx:1.27"}
    '
    kubectl apply --server-side -k production

wrong:
  # The start of the exercise.
  - red:
      - production has three ready replicas of nginx:1.27
      - the overlay produces that Deployment, and web exists in production
  - type: |
      edit production/kustomization.yaml '- base' '- ../base'
      edit production/kustomization.yaml 'name: server' 'name: nginx'
      kubectl apply -k production
      kubectl scale -n production deployment/web --replicas=3
    red: the overlay produces that Deployment, and web exists in production
  - type: |
      edit production/kustomization.yaml '- base' '- ../base'
      edit base/deployment.yaml 'replicas: 1' 'replicas: 3'
      edit base/deployment.yaml 1.28 1.27
      kubectl apply -k production
    red: the base describes one replica of nginx:1.28
  - type: |
      edit base/deployment.yaml 1.28 1.27
      kubectl create deployment web -n production --image=nginx:1.27 --replicas=3
    red:
      - the overlay produces that Deployment, and web exists in production
      - the base describes one replica of nginx:1.28
  - type: |
      edit production/kustomization.yaml '- base' '- ../base'
      edit base/deployment.yaml 'replicas: 1' 'replicas: 3'
      edit base/deployment.yaml 1.28 1.27
      kubectl create deployment web -n production --image=nginx:1.27
    red:
      - production has three ready replicas of nginx:1.27
      - the base describes one replica of nginx:1.28

debrief: >
  Preview an overlay before you apply it, because Kustomize reports only some mistakes. The wrong path caused an error,
  but the wrong image name silently left the old version in place.

can: You can describe several environments with one base, and keep the cluster in step with the files.
