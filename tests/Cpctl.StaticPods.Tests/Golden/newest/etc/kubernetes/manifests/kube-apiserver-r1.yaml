apiVersion: v1
kind: Pod
metadata:
  name: kube-apiserver-r1
  namespace: kube-system
  labels:
    component: kube-apiserver
    tier: control-plane
    cpctl.dev/component: kube-apiserver
    cpctl.dev/revision: '1'
    cpctl.dev/agent-feature: port-rewrite
spec:
  hostNetwork: true
  priority: 2000001000
  priorityClassName: system-node-critical
  terminationGracePeriodSeconds: 65
  securityContext:
    seccompProfile:
      type: RuntimeDefault
  containers:
  - name: kube-apiserver
    image: registry.k8s.io/kube-apiserver:v1.37.0
    imagePullPolicy: IfNotPresent
    command:
    - kube-apiserver
    - --advertise-address=10.0.0.1
    - --allow-privileged=true
    - --audit-log-maxage=30
    - --audit-log-maxbackup=10
    - --audit-log-maxsize=100
    - --audit-log-path=/var/log/kubernetes/audit-6444.log
    - --audit-policy-file=/var/lib/cpctl/config/kube-apiserver-r1/audit-policy.yaml
    - --authentication-config=/var/lib/cpctl/config/kube-apiserver-r1/authentication.yaml
    - --authorization-mode=Node,RBAC
    - --client-ca-file=/etc/kubernetes/pki/ca.crt
    - --enable-admission-plugins=NodeRestriction
    - --enable-bootstrap-token-auth=true
    - --encryption-provider-config=/var/lib/cpctl/encryption/config.yaml
    - --endpoint-reconciler-type=none
    - --etcd-cafile=/etc/kubernetes/pki/etcd/ca.crt
    - --etcd-certfile=/etc/kubernetes/pki/apiserver-etcd-client.crt
    - --etcd-keyfile=/etc/kubernetes/pki/apiserver-etcd-client.key
    - --etcd-servers=https://127.0.0.1:2379
    - --event-ttl=1h
    - --goaway-chance=0
    - --kubelet-certificate-authority=/etc/kubernetes/pki/ca.crt
    - --kubelet-client-certificate=/etc/kubernetes/pki/apiserver-kubelet-client.crt
    - --kubelet-client-key=/etc/kubernetes/pki/apiserver-kubelet-client.key
    - --kubelet-preferred-address-types=InternalIP,Hostname,ExternalIP
    - --max-mutating-requests-inflight=200
    - --max-requests-inflight=400
    - --profiling=false
    - --proxy-client-cert-file=/etc/kubernetes/pki/front-proxy-client.crt
    - --proxy-client-key-file=/etc/kubernetes/pki/front-proxy-client.key
    - --requestheader-allowed-names=front-proxy-client
    - --requestheader-client-ca-file=/etc/kubernetes/pki/front-proxy-ca.crt
    - --requestheader-extra-headers-prefix=X-Remote-Extra-
    - --requestheader-group-headers=X-Remote-Group
    - --requestheader-username-headers=X-Remote-User
    - --secure-port=6444
    - --service-account-issuer=https://kubernetes.default.svc.cluster.local
    - --service-account-key-file=/etc/kubernetes/pki/sa.pub
    - --service-account-signing-key-file=/etc/kubernetes/pki/sa.key
    - --service-cluster-ip-range=10.96.0.0/12
    - --shutdown-delay-duration=5s
    - --tls-cert-file=/etc/kubernetes/pki/apiserver.crt
    - --tls-cipher-suites=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
    - --tls-min-version=VersionTLS12
    - --tls-private-key-file=/etc/kubernetes/pki/apiserver.key
    resources:
      requests:
        cpu: 100m
        memory: 256Mi
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop:
        - ALL
        add:
        - NET_BIND_SERVICE
    startupProbe:
      failureThreshold: 120
      httpGet:
        host: "127.0.0.1"
        path: /livez
        port: 6444
        scheme: HTTPS
      periodSeconds: 1
      timeoutSeconds: 15
    livenessProbe:
      failureThreshold: 8
      httpGet:
        host: "127.0.0.1"
        path: '/livez?exclude=etcd'
        port: 6444
        scheme: HTTPS
      periodSeconds: 10
      timeoutSeconds: 15
    readinessProbe:
      failureThreshold: 3
      httpGet:
        host: "127.0.0.1"
        path: /readyz
        port: 6444
        scheme: HTTPS
      periodSeconds: 1
      timeoutSeconds: 15
    volumeMounts:
    - name: audit
      mountPath: /var/log/kubernetes
    - name: config
      mountPath: /var/lib/cpctl/config/kube-apiserver-r1
      readOnly: true
    - name: encryption
      mountPath: /var/lib/cpctl/encryption
      readOnly: true
    - name: credentials
      mountPath: /etc/kubernetes
      readOnly: true
  volumes:
  - name: audit
    hostPath:
      path: /var/log/kubernetes
      type: DirectoryOrCreate
  - name: config
    hostPath:
      path: /var/lib/cpctl/config/kube-apiserver-r1
      type: Directory
  - name: encryption
    hostPath:
      path: /var/lib/cpctl/encryption
      type: Directory
  - name: credentials
    hostPath:
      path: /var/lib/cpctl/credentials/kube-apiserver
      type: Directory
