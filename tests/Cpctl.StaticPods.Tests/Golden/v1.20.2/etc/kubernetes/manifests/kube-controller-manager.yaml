apiVersion: v1
kind: Pod
metadata:
  name: kube-controller-manager
  namespace: kube-system
  labels:
    component: kube-controller-manager
    tier: control-plane
    cpctl.dev/component: kube-controller-manager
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
  - name: kube-controller-manager
    image: registry.k8s.io/kube-controller-manager:v1.20.2
    imagePullPolicy: IfNotPresent
    command:
    - kube-controller-manager
    - --allocate-node-cidrs=true
    - --authentication-kubeconfig=/etc/kubernetes/controller-manager.conf
    - --authorization-kubeconfig=/etc/kubernetes/controller-manager.conf
    - --bind-address=127.0.0.1
    - --client-ca-file=/etc/kubernetes/pki/ca.crt
    - --cluster-cidr=10.244.0.0/16
    - --cluster-name=kubernetes
    - --cluster-signing-cert-file=/etc/kubernetes/pki/cluster-ca.crt
    - --cluster-signing-duration=8760h
    - --cluster-signing-key-file=/etc/kubernetes/pki/cluster-ca.key
    - --controllers=*,tokencleaner
    - --kubeconfig=/etc/kubernetes/controller-manager.conf
    - --leader-elect=true
    - --port=0
    - --profiling=false
    - --requestheader-client-ca-file=/etc/kubernetes/pki/front-proxy-ca.crt
    - --root-ca-file=/etc/kubernetes/pki/ca.crt
    - --service-account-private-key-file=/etc/kubernetes/pki/sa.key
    - --service-cluster-ip-range=10.96.0.0/12
    - --tls-cert-file=/etc/kubernetes/pki/controller-manager.crt
    - --tls-private-key-file=/etc/kubernetes/pki/controller-manager.key
    - --use-service-account-credentials=true
    resources:
      requests:
        cpu: 50m
        memory: 64Mi
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop:
        - ALL
      runAsNonRoot: true
      runAsUser: 60901
      runAsGroup: 60901
    startupProbe:
      failureThreshold: 120
      httpGet:
        host: "127.0.0.1"
        path: /healthz
        port: 10257
        scheme: HTTPS
      periodSeconds: 1
      timeoutSeconds: 15
    livenessProbe:
      failureThreshold: 8
      httpGet:
        host: "127.0.0.1"
        path: /healthz
        port: 10257
        scheme: HTTPS
      periodSeconds: 10
      timeoutSeconds: 15
    volumeMounts:
    - name: credentials
      mountPath: /etc/kubernetes
      readOnly: true
  volumes:
  - name: credentials
    hostPath:
      path: /var/lib/cpctl/credentials/kube-controller-manager
      type: Directory
