#!/bin/bash
node=$(kubectl get pods -l app=kiosk -o jsonpath='{.items[0].spec.nodeName}')
ssh "$node" test -f /root/visited
