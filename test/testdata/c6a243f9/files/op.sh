password=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
kubectl create deployment web --image=nginx --replicas="$1"
kubectl create secret generic db --from-literal=password="$password" --from-literal=user=shop
sleep 1000
