# Generated: npm run generate. Changes made here are lost.
apiVersion: v2
name: stalewatch
description: Finds stuck Jobs and stale controller caches
version: 0.11.0
appVersion: 0.11.0
kubeVersion: ">=1.27.0-0"
