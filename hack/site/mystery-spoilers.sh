# Stages the crime of walkthrough/book/9-mystery.md. Solve it before you read on.
set -eu

cp .kuberow/kubeconfig staff.kubeconfig
for file in *.pem; do
  kuberow kubectl --kubeconfig staff.kubeconfig config set-credentials "${file%.pem}" \
    --client-certificate="$file" --client-key="$file"
done

# as USER ARGUMENT... authenticates as the user. With --as, every row would name the administrator as its impersonator.
as() { kuberow kubectl --kubeconfig staff.kubeconfig --user "$@"; }

# edit USER OBJECT PATCH [MANAGER]. Everyone patches, so that no verb or command stands out.
edit() { as "$1" patch "$2" --patch "$3" --field-manager="${4:-$1}"; }

owned_by() {
  uid=$(kuberow kubectl get configmap "$1" -o jsonpath='{.metadata.uid}')
  printf '"metadata":{"ownerReferences":[{"apiVersion":"v1","kind":"ConfigMap","name":"%s","uid":"%s"}]}' "$1" "$uid"
}

kuberow kubectl create rolebinding staff --clusterrole=edit --group=staff
kuberow kubectl create configmap release --from-literal=version=1.26
kuberow kubectl create deployment shop --image=nginx:1.26 --replicas=2 --dry-run=client -o json |
  kuberow kubectl patch --local -f - --patch "{$(owned_by release)}" -o json |
  kuberow kubectl create -f - --field-manager=installer

as ben create configmap banner --from-literal=text=Welcome --field-manager=ben
as ben create configmap prices --from-literal=tea=3 --field-manager=ben
as ben create configmap coupons --from-literal=WELCOME=10 --field-manager=ben
edit ben configmap/coupons "{$(owned_by banner)}"
as ana create configmap maintenance --field-manager=ana
edit ana configmap/release '{"data":{"state":"maintenance"}}'
edit ana deployment/shop '{"spec":{"replicas":0}}'
edit dan configmap/release '{"data":{"next":"1.27"}}'
edit cleo deployment/shop '{"metadata":{"labels":{"team":"web"}}}'
edit cleo configmap/release '{"metadata":{"labels":{"team":"web"}}}'
edit dan configmap/release "{$(owned_by banner)}" cleo
edit cleo configmap/banner '{"metadata":{"labels":{"team":"web"}}}'
edit ben configmap/release '{"data":{"campaign":"winter"}}'
edit dan deployment/shop '{"spec":{"template":{"spec":{"containers":[{"name":"nginx","image":"nginx:1.27"}]}}}}'
edit ana deployment/shop '{"spec":{"replicas":2}}'
edit dan configmap/release '{"data":{"version":"1.27","next":null}}'
edit ana configmap/release '{"data":{"state":"open"}}'
edit cleo configmap/release '{"metadata":{"labels":{"tier":"front"}}}'
as ben delete configmap prices
as ben create configmap prices --from-literal=tea=2 --field-manager=ben

# The garbage collector is slow, so that the deletion just before the shop's is an innocent one.
kuberow controllers stop garbage-collector
as ben delete configmap banner
as ben create configmap banner --from-literal=text=Sale --field-manager=ben
as ana delete configmap maintenance
kuberow controllers start garbage-collector
kuberow kubectl wait deployment/shop --for=delete
edit cleo configmap/prices '{"metadata":{"labels":{"team":"web"}}}'
