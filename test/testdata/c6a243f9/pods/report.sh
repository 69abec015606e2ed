# Prints what the pods of write.sh hold.
set -eu
kuberow kubectl exec box -- sh -c 'cd /work; stat -c "%n %a %u %s %Y" note dir dir/empty; cat note; readlink link; md5sum /tmp/binary'
kuberow kubectl exec web -- sh -c 'curl -s localhost/page; ls /usr/share/nginx/html'
kuberow kubectl exec cache -- sh -c 'redis-cli get saved; redis-cli get unsaved'
kuberow kubectl get pods -o 'jsonpath={..restartCount}{"\n"}'
