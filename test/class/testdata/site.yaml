# A site whose first page reports to the student's page what it can reach.
apiVersion: v1
kind: ConfigMap
metadata:
  name: site
data:
  index.html: |
    <!doctype html>
    <link rel="stylesheet" href="/style.css">
    <h1>Ada's bookshop</h1>
    <a href="/next.html">Opening hours</a>
    <script src="/report.js"></script>
  next.html: <script>parent.postMessage('second page', '*')</script>Always open
  style.css: 'h1 { color: rgb(0, 100, 0) }'
  report.js: |
    const attempts = {
      origin: () => origin,
      style: () => getComputedStyle(document.querySelector('h1')).color,
      own: () => fetch('style.css').then(response => response.status),
      cookie: () => document.cookie,
      storage: () => localStorage.length,
      parent: () => parent.document.title,
      hub: () => fetch('/api/me', { mode: 'no-cors', credentials: 'include' }),
    };
    onmessage = () => document.querySelector('a').click();
    onload = async () => {
      const results = [];
      for (const [name, attempt] of Object.entries(attempts)) {
        results.push(name + '=' + await Promise.resolve().then(attempt).catch(() => 'blocked'));
      }
      parent.postMessage(results.join(' '), '*');
    };
---
apiVersion: v1
kind: Pod
metadata:
  name: site
  labels: {app: site}
spec:
  containers:
  - name: nginx
    image: nginx
    volumeMounts: [{name: site, mountPath: /usr/share/nginx/html}]
  volumes: [{name: site, configMap: {name: site}}]
---
apiVersion: v1
kind: Service
metadata:
  name: site
spec:
  selector: {app: site}
  ports: [{port: 80}]
