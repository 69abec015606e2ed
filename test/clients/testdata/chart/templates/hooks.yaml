{{- range $hook := list "pre-install" "post-install" "pre-upgrade" "post-upgrade" "pre-rollback" "post-rollback" "pre-delete" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $.Release.Name }}-{{ $hook }}
  annotations:
    helm.sh/hook: {{ $hook }}
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  backoffLimit: 0
  template:
    metadata:
      # a simulated container runs on unless it is told when to end
      annotations: {kuberow.dev/simulate-exit-after: 100ms}
    spec:
      restartPolicy: Never
      containers: [{name: c, image: busybox, command: [/bin/true]}]
{{- end }}
