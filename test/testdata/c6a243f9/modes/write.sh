# This script wrote attempt.tar.gz. It ran in an empty directory, with the c6a243f9 binary on the PATH and this folder
# as its argument. Do not run it with a later build.
set -eu
files=$1
printf '%s\n' "kubectl apply -f $files/web.yaml" 'kubectl wait pod/web --for condition=Ready --timeout 5m' \
  'kuberow lab submit' | SHELL=/bin/sh kuberow lab start "$files/probe" --student ada
tar -czf "$files/attempt.tar.gz" probe-ada/.kuberow/cluster.db probe-ada/ada.handin
