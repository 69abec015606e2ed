# A lab is a folder, and is named after it:
#
#   task.md      the student's instructions
#   files/       starter files, copied to the student's folder
#   setup.yaml   optional: objects to create first
#   setup.txt    commands that create the initial state
#   grade.sql    the grading query
#   check.sql    optional: a separate query for `kuberow lab check`
#   solution.md  notes for the teacher; not handed out
#   answers/     optional: files that the answers below use; not handed out

# full: commands and probes in pods can fail. ready: probes pass, and only trivial commands exit.
podSimulation: full

# Lets students run grade.sql with `kuberow lab check`. They can then also read it.
check: true

# Each student gets one word from the list, in all files. Use the word only as a name.
names:
  heron: [heron, otter, lynx, marten, falcon, beaver]

# `kuberow lab test` runs each answer on a new cluster. These must earn all points.
# `edit FILE OLD NEW` stands in for the student's editor.
right:
  - |
    edit app.yaml 'app: legacy' 'app: heron'
    edit app.yaml 'replicas: 1' 'replicas: 2'
    kubectl apply -f app.yaml
    kubectl exec client -- wget -qO- -T 30 heron

# These must fail exactly the criteria under red.
wrong:
  - type: |
      kubectl scale deployment heron --replicas=2
    red: [the Service routes to heron]
  - type: |
      kubectl scale deployment heron --replicas=2
      kubectl patch service heron -p 'spec: {selector: {app: heron}, ports: [{port: 80, targetPort: 8080}]}'
    red: [the Service routes to heron]
