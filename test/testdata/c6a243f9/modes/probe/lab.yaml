criteria:
  - name: web is ready
    points: 2
    expect: {kind: Pod, metadata: {name: web}, status: {conditions: [{type: Ready, status: "True"}]}}
