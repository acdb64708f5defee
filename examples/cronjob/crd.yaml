apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: cronjobs.batch.example.com
spec:
  group: batch.example.com
  scope: Namespaced
  names: { kind: CronJob, plural: cronjobs, singular: cronjob }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            metadata:
              type: object
              properties:
                # The name of a Job has 11 more characters, and at most 63.
                name: { type: string, maxLength: 52 }
            spec:
              type: object
              required: [schedule, jobTemplate]
              properties:
                schedule: { type: string, minLength: 1 }
                startingDeadlineSeconds: { type: integer, minimum: 0 }
                concurrencyPolicy: { type: string, enum: [Allow, Forbid, Replace], default: Allow }
                suspend: { type: boolean, default: false }
                jobTemplate: { type: object, x-kubernetes-preserve-unknown-fields: true }
                successfulJobsHistoryLimit: { type: integer, minimum: 0, default: 3 }
                failedJobsHistoryLimit: { type: integer, minimum: 0, default: 1 }
            status:
              type: object
              properties:
                active:
                  type: array
                  items: { type: object, additionalProperties: { type: string } }
                lastScheduleTime: { type: string, format: date-time }
