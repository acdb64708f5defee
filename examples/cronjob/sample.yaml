apiVersion: batch.example.com/v1
kind: CronJob
metadata:
  name: clock
spec:
  schedule: "* * * * *"
  startingDeadlineSeconds: 90
  jobTemplate:
    metadata:
      labels: { app: clock }
    spec:
      backoffLimit: 0
      template:
        spec:
          restartPolicy: Never
          containers:
            - { name: clock, image: busybox, command: [date] }
