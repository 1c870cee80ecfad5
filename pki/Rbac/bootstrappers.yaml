# A bootstrap token may only request an identity, read the answer and discover the cluster.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: cpctl:bootstrappers
rules:
- apiGroups: [certificates.k8s.io]
  resources: [certificatesigningrequests]
  verbs: [create, get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: cpctl:bootstrappers
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: cpctl:bootstrappers
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: system:bootstrappers:cpctl:control-plane
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: system:bootstrappers:cpctl:worker
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cpctl:cluster-info
  namespace: kube-public
rules:
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [cluster-info]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cpctl:cluster-info
  namespace: kube-public
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cpctl:cluster-info
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: system:bootstrappers:cpctl:control-plane
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: system:bootstrappers:cpctl:worker
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: cpctl:agents
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: cpctl:workers
