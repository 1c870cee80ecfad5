apiVersion: v1
kind: Pod
metadata:
  name: kube-scheduler
  namespace: kube-system
  labels:
    component: kube-scheduler
    tier: control-plane
    cpctl.dev/component: kube-scheduler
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
  - name: kube-scheduler
    image: registry.k8s.io/kube-scheduler:v1.37.0
    imagePullPolicy: IfNotPresent
    command:
    - kube-scheduler
    - --authentication-kubeconfig=/etc/kubernetes/scheduler.conf
    - --authorization-kubeconfig=/etc/kubernetes/scheduler.conf
    - --bind-address=127.0.0.1
    - --client-ca-file=/etc/kubernetes/pki/ca.crt
    - --config=/var/lib/cpctl/config/kube-scheduler-r1/config.yaml
    - --requestheader-client-ca-file=/etc/kubernetes/pki/front-proxy-ca.crt
    - --tls-cert-file=/etc/kubernetes/pki/scheduler.crt
    - --tls-private-key-file=/etc/kubernetes/pki/scheduler.key
    resources:
      requests:
        cpu: 50m
        memory: 32Mi
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop:
        - ALL
      runAsNonRoot: true
      runAsUser: 60902
      runAsGroup: 60902
    startupProbe:
      failureThreshold: 120
      httpGet:
        host: "127.0.0.1"
        path: /healthz
        port: 10259
        scheme: HTTPS
      periodSeconds: 1
      timeoutSeconds: 15
    livenessProbe:
      failureThreshold: 8
      httpGet:
        host: "127.0.0.1"
        path: /healthz
        port: 10259
        scheme: HTTPS
      periodSeconds: 10
      timeoutSeconds: 15
    volumeMounts:
    - name: config
      mountPath: /var/lib/cpctl/config/kube-scheduler-r1
      readOnly: true
    - name: credentials
      mountPath: /etc/kubernetes
      readOnly: true
  volumes:
  - name: config
    hostPath:
      path: /var/lib/cpctl/config/kube-scheduler-r1
      type: Directory
  - name: credentials
    hostPath:
      path: /var/lib/cpctl/credentials/kube-scheduler
      type: Directory
