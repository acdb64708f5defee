apiVersion: v2
name: stalewatch
description: The objects that the released chart creates in the namespace shop with user-values.yaml, except rules and dashboards
version: 0.1.0
