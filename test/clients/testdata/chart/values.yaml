image: nginx:1
replicas: 1
colour: blue
