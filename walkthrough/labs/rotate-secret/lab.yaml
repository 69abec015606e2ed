# The format is described in docs/writing-labs.md.
podSimulation: full
check: true
names:
  ledger: [ledger, cashbook, treasury]
  checkout: [checkout, basket, cashier]
  mailer: [mailer, notifier, courier]
  invoices: [invoices, payroll, refunds]
  summary: [summary, closing, forecast]
  north: [north, south, coast]
  # The original pods of a Deployment, for the answers below.
  FIRSTPOD: SELECT min(value ->> '$.metadata.name') FROM kv, lab WHERE key GLOB '*/pods/office/*' AND mod_revision < revision
  SECONDPOD: SELECT max(value ->> '$.metadata.name') FROM kv, lab WHERE key GLOB '*/pods/office/*' AND mod_revision < revision

right:
  # Changes Secrets in place where it can, and restarts the pods.
  - |
    kubectl patch secret ledger-tokens -p 'stringData: {next: tok-c91e}'
    kubectl create secret generic checkout-v2 --from-literal=token=tok-c91e
    kubectl patch deployment checkout --patch-file probe.yaml
    kubectl set env deployment/checkout --from=secret/checkout-v2
    kubectl patch secret mailer-login -p 'stringData: {password: tok-c91e}'
    kubectl rollout restart deployment/mailer
    kubectl -n office patch secret overrides -p 'stringData: {TOKEN: tok-c91e}'
    kubectl -n office patch deployment invoices -p 'spec: {strategy: {type: RollingUpdate}}'
    kubectl -n office rollout restart deployment/invoices
    kubectl -n office set env cronjob/summary --from=secret/overrides
    kubectl replace --force -f region.yaml
    kuberow clock +10s
    kubectl rollout status deployment checkout mailer --timeout=2m
    kubectl patch secret ledger-tokens -p 'data: {internal: null}'
    kubectl delete secret checkout-v1
    kubectl -n security delete secret load-test
    kubectl exec deploy/mailer -- /app/call
  # Mounts a whole volume, which follows its Secret, and replaces the pods of a Deployment one at a time.
  - |
    kubectl patch deployment mailer --type json --patch-file whole-volume.yaml
    kubectl patch secret ledger-tokens -p 'stringData: {internal: tok-c91e, old: tok-7f3a}'
    kubectl replace --force -f secrets.yaml
    kubectl create secret generic checkout-v2 --from-literal=token=tok-c91e
    kubectl set env deployment/checkout --from=secret/checkout-v2
    kubectl patch deployment checkout --patch-file probe.yaml
    kubectl -n office delete pod FIRSTPOD
    kubectl -n office delete pod SECONDPOD
    kubectl -n office patch cronjob summary --patch-file job-env.yaml
    kubectl -n office delete configmap summary-env
    kuberow clock +10s
    kubectl rollout status deployment checkout mailer --timeout=2m
    kubectl delete secret ledger-tokens
    kubectl create secret generic ledger-tokens --from-literal=a=tok-c91e --from-literal=b=tok-0b52

wrong:
  # Changes every Secret, but restarts nothing.
  - type: |
      kubectl patch secret ledger-tokens -p 'stringData: {internal: tok-c91e}'
      kubectl replace --force -f secrets.yaml
      ! kubectl exec deploy/mailer -- /app/call
    red:
      - checkout tests its token at startup
      - checkout has the new token
      - mailer has the new token
      - invoices has the new token
      - summary has the new token
      - no client was locked out
      - every Deployment stayed available
      - no copy is left under data
  # Revokes first, reuses the name of the immutable Secret, and overlooks the Recreate strategy.
  - type: |
      kubectl patch secret ledger-tokens -p 'stringData: {internal: tok-c91e}'
      kubectl replace --force -f secrets.yaml -f region.yaml
      kubectl patch deployment checkout --patch-file probe.yaml
      kubectl rollout restart deployment/mailer
      kubectl -n office rollout restart deployment/invoices
      kubectl -n office patch cronjob summary --patch-file job-env.yaml
      kuberow clock +10s
      kubectl rollout status deployment checkout mailer --timeout=2m
    red: [checkout has the new token, no client was locked out, every Deployment stayed available]
  # Writes the token into pod specs, changes the source that loses, and never revokes.
  - type: |
      kubectl patch secret ledger-tokens -p 'stringData: {next: tok-c91e}'
      kubectl set env deployment/checkout deployment/mailer TOKEN=tok-c91e
      kubectl -n office patch secret invoices-env -p 'stringData: {TOKEN: tok-c91e}'
      kubectl -n office rollout restart deployment/invoices
      kubectl -n office set env cronjob/summary --from=secret/invoices-env
    red:
      - checkout tests its token at startup
      - checkout has the new token
      - mailer has the new token
      - invoices has the new token
      - the leaked token is revoked
      - no client was locked out
      - every Deployment stayed available
      - no copy is left under data
