# Kubernetes in one day. "kuberow docs class-reference schedule files" describes this file.
# All sessions are on the day of the start. Numbers are lessons, and names are labs.
due: never

sessions:
- title: Pods and controllers
  opens: "9:00"
  exercises: [1, 2, 3]
- title: Services and troubleshooting
  opens: "10:00"
  exercises: [6, 7]
- title: Rolling updates
  opens: "11:00"
  exercises: [8, rollout]
- title: Configuration, probes and Jobs
  opens: "13:00"
  exercises: [18, 19, 21, 38, 41, 42]
- title: An incident, in pairs
  opens: "14:30"
  exercises: [rotate-secret]
- title: What the cluster stores
  opens: "15:45"
  exercises: [5, 9]
- title: An investigation, and questions
  opens: "16:30"
  exercises: [detective]
