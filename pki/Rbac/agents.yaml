# Agents of control-plane nodes read what to run. A role for each node (agent-node.yaml) lets them write their own object.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: cpctl:agents
rules:
- apiGroups: [cpctl.dev]
  resources: [controlplanes, controlplanenodes]
  verbs: [get, list, watch]
# An agent runs the backups that the operator assigns to its node, and reports their results.
- apiGroups: [cpctl.dev]
  resources: [etcdbackups]
  verbs: [get, list, watch]
- apiGroups: [cpctl.dev]
  resources: [etcdbackups/status]
  verbs: [get, update, patch]
# To report that no operator is running.
- apiGroups: [cpctl.dev]
  resources: [controlplanes/status]
  verbs: [get, patch]
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [events]
  verbs: [get, create, patch]
# To prove that a new API server authorises, decrypts and serves before it gets traffic.
- nonResourceURLs: [/healthz, /healthz/*, /livez, /livez/*, /readyz, /readyz/*, /version]
  verbs: [get]
# To serve the node's metrics: authenticate and authorize scrapers, and read the controller manager's and scheduler's metrics.
- apiGroups: [authentication.k8s.io]
  resources: [tokenreviews]
  verbs: [create]
- apiGroups: [authorization.k8s.io]
  resources: [subjectaccessreviews]
  verbs: [create]
- nonResourceURLs: [/metrics]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: cpctl:agents
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: cpctl:agents
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: cpctl:agents
---
# Revisions, and the signers: these are sealed to one node each.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cpctl:agents
  namespace: cpctl-system
rules:
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, list, watch]
# Each control-plane node keeps a copy.
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [evicted-nodes]
  verbs: [get]
# To check that an operator leads after this node has installed a new revision.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [operator]
  verbs: [get]
# To verify, after a change of the token signer, that API servers accept each other's tokens. This account has no permissions.
- apiGroups: [""]
  resources: [serviceaccounts/token]
  resourceNames: [default]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cpctl:agents
  namespace: cpctl-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cpctl:agents
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: cpctl:agents
