# For a Prometheus outside the nodes. Unbound until an administrator binds it to a ServiceAccount (docs/metrics.md).
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: cpctl-metrics-reader
rules:
- nonResourceURLs: [/metrics]
  verbs: [get]
# To find the nodes.
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch]
