apiVersion: v1
kind: Pod
metadata:
  name: etcd-r1
  namespace: kube-system
  labels:
    component: etcd
    tier: control-plane
    cpctl.dev/component: etcd
    cpctl.dev/revision: '1'
spec:
  hostNetwork: true
  priority: 2000001000
  priorityClassName: system-node-critical
  terminationGracePeriodSeconds: 2
  securityContext:
    seccompProfile:
      type: RuntimeDefault
  containers:
  - name: etcd
    image: registry.k8s.io/etcd:3.5.30
    imagePullPolicy: IfNotPresent
    command:
    - /var/lib/cpctl/bin/ld.so
    - --library-path
    - /var/lib/cpctl/bin/lib
    - /var/lib/cpctl/bin/cpctl
    - etcd-launch
    - --data-dir=/var/lib/etcd
    - --identity=/var/lib/cpctl/etcd/membership.json
    - --wait-ports=2379,2380,2381
    - --
    - etcd
    - --advertise-client-urls=https://10.0.0.1:2379
    - --cert-file=/etc/kubernetes/pki/etcd/server.crt
    - --client-cert-auth=true
    - --key-file=/etc/kubernetes/pki/etcd/server.key
    - --listen-client-urls=https://127.0.0.1:2379,https://10.0.0.1:2379
    - --listen-metrics-urls=http://127.0.0.1:2381
    - --listen-peer-urls=https://10.0.0.1:2380
    - --peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt
    - --peer-client-cert-auth=true
    - --peer-key-file=/etc/kubernetes/pki/etcd/peer.key
    - --peer-trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
    - --trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
    - --experimental-initial-corrupt-check=true
    - --experimental-compact-hash-check-enabled=true
    - --experimental-watch-progress-notify-interval=5s
    - --quota-backend-bytes=2147483648
    - --heartbeat-interval=100
    - --election-timeout=1000
    - --snapshot-count=10000
    resources:
      requests:
        cpu: 300m
        memory: 100Mi
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop:
        - ALL
    startupProbe:
      failureThreshold: 600
      httpGet:
        host: "127.0.0.1"
        path: /livez
        port: 2381
        scheme: HTTP
      periodSeconds: 1
      timeoutSeconds: 15
    livenessProbe:
      failureThreshold: 8
      httpGet:
        host: "127.0.0.1"
        path: /livez
        port: 2381
        scheme: HTTP
      periodSeconds: 10
      timeoutSeconds: 15
    volumeMounts:
    - name: bin
      mountPath: /var/lib/cpctl/bin
      readOnly: true
    - name: data
      mountPath: /var/lib/etcd
    - name: identity
      mountPath: /var/lib/cpctl/etcd
      readOnly: true
    - name: credentials
      mountPath: /etc/kubernetes
      readOnly: true
  volumes:
  - name: bin
    hostPath:
      path: /var/lib/cpctl/bin
      type: Directory
  - name: data
    hostPath:
      path: /var/lib/etcd
      type: DirectoryOrCreate
  - name: identity
    hostPath:
      path: /var/lib/cpctl/etcd
      type: Directory
  - name: credentials
    hostPath:
      path: /var/lib/cpctl/credentials/etcd
      type: Directory
