# Sends a request to the Service every two seconds, and logs the result.
apiVersion: v1
kind: Pod
metadata:
  name: client
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: client
      image: busybox:1.37
      command:
        - sh
        - -c
        - |
          while true; do
            if wget -qO /dev/null -T 1 tickets; then result=ok; else result=FAILED; fi
            echo "$(date +%T) $result"
            sleep 2
          done
