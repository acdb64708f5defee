apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: terraformruns.example.com
spec:
  group: example.com
  scope: Namespaced
  names:
    kind: TerraformRun
    singular: terraformrun
    plural: terraformruns
    shortNames: [tfr]
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - { name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status' }
        - { name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason' }
        - { name: Job, type: string, jsonPath: .status.activeJob.name }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 36
              message: the names of Jobs begin with it, so it has at most 36 characters
          properties:
            spec:
              type: object
              required: [image]
              properties:
                image:
                  type: string
                  description: Runs Terraform. Its one argument is apply, destroy, drift or refresh; the variables are in TF_VAR_NAME.
                variables:
                  type: object
                  additionalProperties: { type: string }
                cluster:
                  type: string
                  maxLength: 40
                  description: Runs of one cluster apply and destroy one at a time.
                approval:
                  type: string
                  enum: [Automatic, Manual]
                  default: Automatic
                  description: With Manual, a change is applied once the annotation example.com/approved names it.
                paused:
                  type: boolean
                  description: Starts nothing, and keeps a deleting run.
                drift:
                  type: object
                  properties:
                    intervalSeconds:
                      type: integer
                      minimum: 0
                      description: How often to look for drift; 0 never, 1800 unless given.
                health:
                  type: object
                  description: Refreshes after each apply, and at an interval.
                  properties:
                    intervalSeconds:
                      type: integer
                      minimum: 0
                      description: 300 unless given; 0 after an apply only.
            status:
              type: object
              properties:
                activeJob:
                  type: object
                  description: The Job that runs.
                  properties:
                    name: { type: string }
                    number: { type: integer }
                    op: { type: string, enum: [apply, destroy, drift, refresh] }
                    inputs: { type: string }
                history:
                  type: array
                  description: The last Jobs that have ended, newest first.
                  items:
                    type: object
                    properties:
                      name: { type: string }
                      number: { type: integer }
                      op: { type: string, enum: [apply, destroy, drift, refresh] }
                      inputs: { type: string }
                      outcome: { type: string, enum: [succeeded, failed, interrupted] }
                      finishedAt: { type: string, format: date-time }
                succeeded:
                  type: object
                  description: When a Job of each op succeeded last.
                  additionalProperties: { type: string, format: date-time }
                appliedInputs:
                  type: string
                  description: What was applied last, as the annotation example.com/approved names it.
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status]
                    properties:
                      type: { type: string }
                      status: { type: string }
                      reason: { type: string }
                      message: { type: string }
                      lastTransitionTime: { type: string, format: date-time }
