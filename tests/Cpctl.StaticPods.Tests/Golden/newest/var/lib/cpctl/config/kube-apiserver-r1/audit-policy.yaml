apiVersion: audit.k8s.io/v1
kind: Policy
omitStages:
- RequestReceived
rules:
- level: None
  nonResourceURLs:
  - /healthz*
  - /livez*
  - /readyz*
  - /version
  - /metrics
- level: None
  resources:
  - group: coordination.k8s.io
    resources:
    - leases
  - group: ""
    resources:
    - events
  - group: events.k8s.io
    resources:
    - events
- level: Metadata
  resources:
  - group: ""
    resources:
    - secrets
    - configmaps
    - serviceaccounts/token
  - group: authentication.k8s.io
    resources:
    - tokenreviews
- level: Metadata
  resources:
  - group: ""
    resources:
    - pods/exec
    - pods/attach
    - pods/portforward
    - pods/proxy
    - services/proxy
    - nodes/proxy
- level: None
  verbs:
  - get
  - list
  - watch
- level: Metadata
