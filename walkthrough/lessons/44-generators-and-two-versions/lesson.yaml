# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full

setup:
  - kubectl apply -k base
  - kubectl create service clusterip web --tcp=80

checks:
  - fact: trial-web has COLOR=red and SIZE=large
    run: kubectl exec deploy/trial-web -- printenv COLOR SIZE
    output: red\s+large
    hints:
      - What does `kubectl kustomize trial` print?
      - Add `namePrefix`, and a generator like the one in `next`.

  - fact: the Service leads only to trial-web, and would select its future pods
    sql: |
      SELECT 1 WHERE (SELECT min(e.value ->> '$.targetRef.name' LIKE 'trial-web-%')
        FROM all_objects AS s, json_each(s.json, '$.endpoints') AS e
        WHERE s.key LIKE '/registry/endpointslices/default/web-%')
      -- Not regraded:
      AND 1 <= (SELECT count(*)
        FROM all_objects AS s, (SELECT name, json -> '$.spec.template.metadata.labels' AS labels FROM all_objects
          WHERE key = '/registry/deployments/default/trial-web') AS d
        WHERE s.key = '/registry/services/specs/default/web'
          AND json_patch(labels, s.json -> '$.spec.selector') = labels)
    sees: |
      SELECT printf('the Service selects %s, which leads to %s; new pods of trial-web get %s',
        coalesce(group_concat(l.key || '=' || l.value, ',') FILTER (WHERE kind = 'Service'), 'nothing'),
        (SELECT coalesce(group_concat(pod, ', '), 'no pods') FROM service_backends WHERE service = 'web' AND ready),
        coalesce(group_concat(l.key || '=' || l.value, ',') FILTER (WHERE kind = 'Deployment'), 'no labels yet'))
      FROM all_objects AS o,
        json_each(o.json, iif(kind = 'Service', '$.spec.selector', '$.spec.template.metadata.labels')) AS l
      WHERE o.key IN ('/registry/services/specs/default/web', '/registry/deployments/default/trial-web')
    hints:
      - Which label does only its pod have? See `kubectl get pods -L version`.

solve:
  - |
    edit trial/kustomization.yaml "# Add the name's prefix and the color here." 'namePrefix: trial-
    configMapGenerator:
      - {name: settings, behavior: merge, literals: [COLOR=red]}'
    kubectl apply -k trial
    kubectl set selector service web app=web,version=trial
  - |
    edit trial/kustomization.yaml 'labels:' 'namePrefix: trial-
    configMapGenerator: [{name: settings, behavior: replace, literals: [COLOR=red, SIZE=large]}]
    labels:'
    kubectl apply -k trial
    kubectl patch service web -p 'spec: {selector: {version: trial}}'

wrong:
  # The start of the exercise.
  - red:
      - trial-web has COLOR=red and SIZE=large
      - the Service leads only to trial-web, and would select its future pods
  - type: |
      edit trial/kustomization.yaml 'labels:' 'namePrefix: trial-
      configMapGenerator: [{name: settings, behavior: replace, literals: [COLOR=red]}]
      labels:'
      kubectl apply -k trial
      kubectl set selector service web version=trial
    red: trial-web has COLOR=red and SIZE=large
  # The Service leads to every version.
  - type: |
      edit trial/kustomization.yaml 'labels:' 'namePrefix: trial-
      configMapGenerator: [{name: settings, behavior: merge, literals: [COLOR=red]}]
      labels:'
      kubectl apply -k trial
      kubectl set selector service web app=web
    red: the Service leads only to trial-web, and would select its future pods

debrief: >
  A Service's selector is the switch between versions. This time it already named one, so the new pod got no traffic
  until you chose.

can: You can run two versions from one base, and move all traffic between them at once.
