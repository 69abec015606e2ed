#!/bin/bash
set -e
kubectl create deployment kiosk --image=nginx
kubectl apply -f ~/kiosk.yaml
kubectl rollout status deployment/kiosk
