apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: tasks
value: 1
---
apiVersion: example.com/v1
kind: Task
metadata:
  name: a
