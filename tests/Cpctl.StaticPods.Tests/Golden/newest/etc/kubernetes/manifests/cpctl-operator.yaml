apiVersion: v1
kind: Pod
metadata:
  name: cpctl-operator
  namespace: cpctl-system
  labels:
    component: cpctl-operator
    tier: control-plane
    cpctl.dev/component: cpctl-operator
    cpctl.dev/revision: '1'
spec:
  hostNetwork: true
  priority: 2000001000
  priorityClassName: system-node-critical
  terminationGracePeriodSeconds: 10
  securityContext:
    seccompProfile:
      type: RuntimeDefault
  containers:
  - name: cpctl-operator
    image: registry.example/cpctl:0.1.0-abc
    imagePullPolicy: IfNotPresent
    command:
    - /usr/bin/cpctl
    - operator
    env:
    - name: CPCTL_NODE_NAME
      value: 'cp1'
    - name: DOTNET_GCgen0size
      value: "200000"
    - name: MALLOC_ARENA_MAX
      value: "2"
    resources:
      requests:
        cpu: 50m
        memory: 48Mi
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop:
        - ALL
    livenessProbe:
      failureThreshold: 6
      httpGet:
        host: "127.0.0.1"
        path: /healthz
        port: 10291
        scheme: HTTP
      periodSeconds: 10
      timeoutSeconds: 15
    volumeMounts:
    - name: credentials
      mountPath: /etc/kubernetes
      readOnly: true
    - name: node
      mountPath: /var/lib/cpctl/node.json
      readOnly: true
    - name: signers
      mountPath: /var/lib/cpctl/signers
      readOnly: true
    - name: revisions
      mountPath: /var/lib/cpctl/revisions
      readOnly: true
    - name: etcd
      mountPath: /var/lib/cpctl/etcd
      readOnly: true
  volumes:
  - name: credentials
    hostPath:
      path: /var/lib/cpctl/credentials/cpctl-operator
      type: Directory
  - name: node
    hostPath:
      path: /var/lib/cpctl/node.json
      type: File
  - name: signers
    hostPath:
      path: /var/lib/cpctl/signers
      type: Directory
  - name: revisions
    hostPath:
      path: /var/lib/cpctl/revisions
      type: DirectoryOrCreate
  - name: etcd
    hostPath:
      path: /var/lib/cpctl/etcd
      type: DirectoryOrCreate
