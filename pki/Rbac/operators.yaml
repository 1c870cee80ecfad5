# The operators.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: cpctl:operators
rules:
- apiGroups: [cpctl.dev]
  resources: [controlplanes, nodepools]
  verbs: [get, list, watch]
- apiGroups: [cpctl.dev]
  resources: [controlplanenodes]
  verbs: [get, list, watch, create, update, patch, delete]
# To create scheduled backups, and to assign each backup to a node in its status.
- apiGroups: [cpctl.dev]
  resources: [etcdbackups]
  verbs: [get, list, watch, create, delete]
- apiGroups: [cpctl.dev]
  resources: [etcdbackups/status]
  verbs: [get, update, patch]
# The operator grants each agent access to its node's status, and RBAC lets it grant only permissions that it has.
- apiGroups: [cpctl.dev]
  resources: [controlplanes/status, controlplanenodes/status, nodepools/status]
  verbs: [get, update, patch]
- apiGroups: [certificates.k8s.io]
  resources: [certificatesigningrequests]
  verbs: [get, list, watch]
- apiGroups: [certificates.k8s.io]
  resources: [certificatesigningrequests/approval, certificatesigningrequests/status]
  verbs: [update]
- apiGroups: [certificates.k8s.io]
  resources: [signers]
  resourceNames: [cpctl.dev/node, cpctl.dev/kubelet]
  verbs: [approve, sign]
# To check that cpctl's own objects still exist. Missing ones are recreated with another identity.
- apiGroups: [rbac.authorization.k8s.io]
  resources: [roles, rolebindings]
  verbs: [get]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  verbs: [get]
- apiGroups: [flowcontrol.apiserver.k8s.io]
  resources: [flowschemas, prioritylevelconfigurations]
  resourceNames: [cpctl]
  verbs: [get]
# Creating cannot be limited to names; what a created role may hold is limited to what the operator holds itself.
- apiGroups: [rbac.authorization.k8s.io]
  resources: [clusterroles, clusterrolebindings]
  verbs: [get, list, create, update, patch, delete]
# To say what holds cpctl's namespace after it was deleted.
- apiGroups: [""]
  resources: [namespaces]
  resourceNames: [cpctl-system]
  verbs: [get]
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch, patch, delete]
- apiGroups: [""]
  resources: [events]
  verbs: [get, create, patch]
# To check that the controller manager acts on changes.
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get, list]
# To say that spec.podNetwork does not enforce them.
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [list]
# To drain nodes, to find pods that wait for the scheduler, and to delete the pods of a removed node. Whoever may delete Nodes can
# already have any running pod deleted, by Kubernetes' pod garbage collector.
- apiGroups: [""]
  resources: [pods]
  verbs: [list, delete]
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
# A rotation of service-account keys re-signs the tokens in Secrets.
- apiGroups: [""]
  resources: [secrets]
  verbs: [list, patch]
# To find the webhooks and policies that a recovery has relaxed, and the addresses of those webhooks.
- apiGroups: [admissionregistration.k8s.io]
  resources: [mutatingwebhookconfigurations, validatingwebhookconfigurations, validatingadmissionpolicybindings]
  verbs: [list]
- apiGroups: [""]
  resources: [services]
  verbs: [get]
# The CA bundle that pods trust.
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [kube-root-ca.crt]
  verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: cpctl:operators
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: cpctl:operators
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: cpctl:operators
---
# Revisions, sealed signers, the lease.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cpctl:operators
  namespace: cpctl-system
rules:
- apiGroups: [""]
  resources: [secrets, configmaps]
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, list, watch, create, update, patch]
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cpctl:operators
  namespace: cpctl-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cpctl:operators
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: cpctl:operators
---
# Bootstrap tokens, by name only: the operator cannot list the Secrets of this namespace through this role.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cpctl:operators
  namespace: kube-system
rules:
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, patch, delete]
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch]
# To check that scheduler and controller manager work, and why pods of kube-proxy or DNS are missing.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [kube-scheduler, kube-controller-manager]
  verbs: [get]
- apiGroups: [apps]
  resources: [daemonsets]
  verbs: [list]
- apiGroups: [""]
  resources: [events]
  verbs: [list]
# To read which version of kube-proxy runs.
- apiGroups: [apps]
  resources: [daemonsets]
  resourceNames: [kube-proxy]
  verbs: [get]
# To roll out kube-proxy and DNS.
- apiGroups: [apps]
  resources: [deployments]
  resourceNames: [coredns]
  verbs: [get]
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [kube-proxy, cpctl-coredns]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cpctl:operators
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cpctl:operators
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: cpctl:operators
---
# The CA bundles that extension API servers trust.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cpctl:operators:extension-trust
  namespace: kube-system
rules:
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [extension-apiserver-authentication]
  verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cpctl:operators:extension-trust
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cpctl:operators:extension-trust
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: cpctl:operators
---
# The addresses of the service default/kubernetes: the operator publishes the API servers that are ready.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cpctl:operators
  namespace: default
rules:
- apiGroups: [""]
  resources: [endpoints]
  verbs: [get, list, watch, create, update, patch]
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [get, list, watch, create, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cpctl:operators
  namespace: default
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cpctl:operators
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: cpctl:operators
---
# How nodes find the cluster.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cpctl:operators
  namespace: kube-public
rules:
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [cluster-info]
  verbs: [get, update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cpctl:operators
  namespace: kube-public
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cpctl:operators
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: cpctl:operators
