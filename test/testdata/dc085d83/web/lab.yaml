check: true
names: {heron: [otter, lynx]}
criteria:
  - name: heron has two ready pods
    points: 3
    expect: {kind: Deployment, metadata: {name: heron}, status: {readyReplicas: {atLeast: 2}}}
  - name: a Service has port 80
    points: 2
    expect: {kind: Service, spec: {ports: [{port: 80}]}}
    hint: On which port does the Service listen?
  - name: a Secret has a key
    points: 1.5
    hidden: true
    expect: {kind: Secret, data: {key: {present: true}}}
