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
                  description: Image that runs Terraform. It receives apply, destroy, drift or refresh as its argument, and the variables as TF_VAR_NAME.
                variables:
                  type: object
                  additionalProperties: { type: string }
                cluster:
                  type: string
                  maxLength: 40
                  description: Only one run of a cluster can apply or destroy at a time.
                approval:
                  type: string
                  enum: [Automatic, Manual]
                  default: Automatic
                  description: With Manual, each change needs the annotation example.com/approved.
                paused:
                  type: boolean
                  description: Starts no Jobs. A deleted run is kept.
                drift:
                  type: object
                  properties:
                    intervalSeconds:
                      type: integer
                      minimum: 0
                      description: Time between drift checks. 0 disables them. Defaults to the controller's --drift-default-interval, which is 30m unless set.
                health:
                  type: object
                  description: Reads the state after each apply, and regularly.
                  properties:
                    intervalSeconds:
                      type: integer
                      minimum: 0
                      description: Time between refreshes. 0 refreshes only after an apply. Defaults to 300.
            status:
              type: object
              properties:
                activeJob:
                  type: object
                  description: The running Job.
                  properties:
                    name: { type: string }
                    number: { type: integer }
                    op: { type: string, enum: [apply, destroy, drift, refresh] }
                    inputs: { type: string }
                history:
                  type: array
                  description: Finished Jobs, newest first.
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
                  description: Time of the last success of each operation.
                  additionalProperties: { type: string, format: date-time }
                appliedInputs:
                  type: string
                  description: Hash of the applied inputs.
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
