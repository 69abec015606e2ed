# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven, ibex]

setup:
  - kuberow install gateway-api
  - kubectl apply -f app.yaml

checks:
  - fact: plain HTTP gets a permanent redirect to HTTPS
    run: >-
      kubectl exec client -- sh -c 'echo $(curl -sSI -m 5 http://edge-kuberow/faq.html |
      grep -iE "^(HTTP|location)" | tr -d "\r")'
    output: "(?is)HTTP/1.1 301.*location: https://edge-kuberow(:443)?/faq.html"
    hints:
      - Which routes attach to the listener `http`, and which of them wins?
      - Attach `web` to `https` only. Then see `kubectl explain httproute.spec.rules.filters.requestRedirect`.

  - fact: HTTPS serves the home page
    run: >-
      kubectl exec client -- sh -c 'echo $(curl -fsk -m 5 -w "(status %{http_code})"
      https://edge-kuberow/)'
    output: Welcome
    hints:
      - Which route serves `/` on the listener `https`? A redirect there would never end.

  - fact: /heron/faq.html serves the application's /faq.html
    run: >-
      kubectl exec client -- sh -c 'echo $(curl -fsk -m 5 -w "(status %{http_code})"
      https://edge-kuberow/heron/faq.html)'
    output: Questions
    hints:
      - Which path does the application receive? See `kubectl logs web`.
      - The draft replaces the whole path. See `kubectl explain httproute.spec.rules.filters.urlRewrite.path`.

solution: >
  The older route `web` hides the redirect until it leaves the listener `http`. A redirect is temporary by default, and
  the rewrite should replace only the matched prefix.

solve:
  - |
    edit route.yaml '{name: edge}' '{name: edge, sectionName: https}'
    edit filters.yaml 'scheme: https' 'scheme: https, statusCode: 301'
    edit filters.yaml FullPath PrefixMatch
    kubectl apply -f route.yaml -f filters.yaml
  - |
    kubectl patch httproute web --type merge -p 'spec: {parentRefs: [{name: edge, port: 443}]}'
    edit filters.yaml 'scheme: https' 'scheme: https, port: 443, statusCode: 301'
    edit filters.yaml FullPath PrefixMatch
    kubectl apply -f filters.yaml

wrong:
  # The start of the exercise.
  - red:
      - plain HTTP gets a permanent redirect to HTTPS
      - /heron/faq.html serves the application's /faq.html
  - type: |
      edit filters.yaml 'scheme: https' 'scheme: https, statusCode: 301'
      edit filters.yaml FullPath PrefixMatch
      kubectl apply -f filters.yaml
    red: plain HTTP gets a permanent redirect to HTTPS
  - type: |
      kubectl delete httproute web
      edit filters.yaml 'scheme: https' 'scheme: https, statusCode: 301'
      edit filters.yaml FullPath PrefixMatch
      kubectl apply -f filters.yaml
    red: HTTPS serves the home page
  - type: |
      kubectl delete httproute web
      edit filters.yaml 'scheme: https' 'scheme: https, statusCode: 301'
      kubectl apply -f filters.yaml
    red:
      - HTTPS serves the home page
      - /heron/faq.html serves the application's /faq.html
  - type: |
      kubectl delete httproute web
      edit filters.yaml FullPath PrefixMatch
      kubectl apply -f filters.yaml
    red:
      - plain HTTP gets a permanent redirect to HTTPS
      - HTTPS serves the home page

debrief: >
  A redirect tells the client to ask again elsewhere, so it needs no backend. A rewrite changes the request on its way
  to the pod, and the client never knows.

can: You can serve HTTPS at a Gateway, and redirect or rewrite requests with filters.
