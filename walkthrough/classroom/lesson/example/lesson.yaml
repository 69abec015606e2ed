# In README.md, the student types each "$ " line of a console block.
# End such a line with "# fails" if the command is meant to fail.
version: 2
podSimulation: full # probes and commands can fail

# Each attempt replaces the word with one from its list, in every file and in
# the text. Choose a word that you use only as a name.
names:
  heron: [heron, otter, raven]

# These commands run before the lesson starts.
setup:
  - kubectl run client --image=busybox -- sleep infinity
  - kubectl create service clusterip heron --tcp=80

# A check passes if its query returns a row and its command succeeds.
checks:
  - fact: heron responds to requests
    sql: SELECT 1 FROM deployments WHERE name = 'heron' AND ready = '1/1'
    run: kubectl exec client -- wget -qO- http://heron
    sees: SELECT ready || ' replicas are ready' FROM deployments WHERE name = 'heron'
    hints:
      - What does `kubectl get pods` report?
      - Correct the image in `web.yaml`, and apply the file again.
  - fact: heron runs nginx:1.29
    sql: SELECT 1 FROM deployments WHERE name = 'heron' AND images = 'nginx:1.29'
    sees: SELECT 'its image is ' || images FROM deployments WHERE name = 'heron'
    hints:
      - The tag is the part after the colon.

# Two or more right answers. Students can see the first after the last hint.
# "edit FILE OLD NEW" and "write FILE TEXT" stand for a text editor.
solve:
  - |
    edit web.yaml nginx:typo nginx:1.29
    kubectl apply -f web.yaml
    kubectl rollout status deployment heron
  - |
    kubectl set image deployment heron nginx=nginx:1.29
    kubectl rollout status deployment heron

# One or more wrong answers, each with the only check that it fails.
wrong:
  - type: |
      kubectl set image deployment heron nginx=nginx:1.28
      kubectl rollout status deployment heron
    red: heron runs nginx:1.29

debrief: Changing the image created a new ReplicaSet, and with it a new pod.
can: You can now diagnose and fix a wrong image tag.
