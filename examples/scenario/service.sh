#!/bin/bash
kubectl get endpointslices -l kubernetes.io/service-name=kiosk -o jsonpath='{..targetRef.name}' | grep -q kiosk-
