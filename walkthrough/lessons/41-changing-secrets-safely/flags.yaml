apiVersion: v1
kind: ConfigMap
metadata: {name: flags}
immutable: true
data: {THEME: dark}
