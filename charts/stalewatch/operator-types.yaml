# The types of operators that the role can cover, by API group. rbac.apiGroups selects from them. Each is watched only if it is installed.
argoproj.io: { namespaced: [applications] }
cert-manager.io: { namespaced: [certificates] }
cluster.x-k8s.io: { namespaced: [clusters, machinedeployments, machines] }
external-secrets.io: { namespaced: [externalsecrets] }
helm.toolkit.fluxcd.io: { namespaced: [helmreleases] }
kueue.x-k8s.io: { namespaced: [workloads, localqueues], clusterScoped: [clusterqueues] }
kustomize.toolkit.fluxcd.io: { namespaced: [kustomizations] }
pkg.crossplane.io: { clusterScoped: [providers, configurations, functions] }
source.toolkit.fluxcd.io: { namespaced: [gitrepositories, ocirepositories, helmrepositories, helmcharts, buckets] }
