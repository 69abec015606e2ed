apiVersion: v1
kind: Service
metadata:
  name: kiosk
spec:
  selector:
    app: kiosk-v1
  ports:
    - port: 80
