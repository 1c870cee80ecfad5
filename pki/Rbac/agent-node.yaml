# Created for each node, with NODE, UID and VERSION filled in: an agent may write only the status of its own object.
# Owned by the ControlPlaneNode: it goes when the node goes.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: cpctl:agent:NODE
  ownerReferences:
  - apiVersion: VERSION
    kind: ControlPlaneNode
    name: "NODE"
    uid: "UID"
rules:
- apiGroups: [cpctl.dev]
  resources: [controlplanenodes/status]
  resourceNames: ["NODE"]
  verbs: [get, update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: cpctl:agent:NODE
  ownerReferences:
  - apiVersion: VERSION
    kind: ControlPlaneNode
    name: "NODE"
    uid: "UID"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: cpctl:agent:NODE
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: User
  name: cpctl:agent:NODE
