# Agents of workers: read the settings, ask for their own certificates.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: cpctl:workers
rules:
- apiGroups: [cpctl.dev]
  resources: [controlplanes]
  verbs: [get, list, watch]
- apiGroups: [certificates.k8s.io]
  resources: [certificatesigningrequests]
  verbs: [create, get]
# For the routes to the pods of other nodes.
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: cpctl:workers
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: cpctl:workers
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: cpctl:workers
---
# Credentials for registries, which a worker's kubelet needs.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cpctl:workers
  namespace: cpctl-system
rules:
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [registry-credentials]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cpctl:workers
  namespace: cpctl-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cpctl:workers
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: cpctl:workers
