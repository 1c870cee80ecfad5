apiVersion: v1
kind: Pod
metadata:
  name: cpctl-agent-r1
  namespace: cpctl-system
  labels:
    component: cpctl-agent
    tier: control-plane
    cpctl.dev/component: cpctl-agent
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
  - name: cpctl-agent
    image: registry.example/cpctl:0.1.0-abc
    imagePullPolicy: IfNotPresent
    command:
    - /usr/bin/cpctl
    - agent
    env:
    - name: CPCTL_NODE_NAME
      value: 'cp1'
    - name: CPCTL_POD_NAME
      value: cpctl-agent-r1
    - name: DOTNET_GCgen0size
      value: "200000"
    - name: MALLOC_ARENA_MAX
      value: "2"
    resources:
      requests:
        cpu: 30m
        memory: 48Mi
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop:
        - ALL
        add:
        - CHOWN
        - DAC_OVERRIDE
        - FOWNER
        - NET_ADMIN
    livenessProbe:
      failureThreshold: 6
      httpGet:
        host: "127.0.0.1"
        path: /healthz
        port: 10290
        scheme: HTTP
      periodSeconds: 10
      timeoutSeconds: 15
    readinessProbe:
      failureThreshold: 3
      httpGet:
        host: "127.0.0.1"
        path: /readyz
        port: 10290
        scheme: HTTP
      periodSeconds: 2
      timeoutSeconds: 15
    volumeMounts:
    - name: kubernetes
      mountPath: /etc/kubernetes
    - name: state
      mountPath: /var/lib/cpctl
    - name: kubelet
      mountPath: /var/lib/kubelet
      mountPropagation: HostToContainer
    - name: containerd
      mountPath: /run/containerd
      mountPropagation: HostToContainer
    - name: registries
      mountPath: /etc/containerd/certs.d
    - name: cni
      mountPath: /etc/cni/net.d
    - name: cni-data
      mountPath: /run/cni
    - name: kubelet-unit
      mountPath: /etc/systemd/system/kubelet.service.d
    - name: run
      mountPath: /run/cpctl
    - name: pod-logs
      mountPath: /var/log/pods
      readOnly: true
  volumes:
  - name: kubernetes
    hostPath:
      path: /etc/kubernetes
      type: Directory
  - name: state
    hostPath:
      path: /var/lib/cpctl
      type: Directory
  - name: kubelet
    hostPath:
      path: /var/lib/kubelet
      type: Directory
  - name: containerd
    hostPath:
      path: /run/containerd
      type: Directory
  - name: registries
    hostPath:
      path: /etc/containerd/certs.d
      type: DirectoryOrCreate
  - name: cni
    hostPath:
      path: /etc/cni/net.d
      type: DirectoryOrCreate
  - name: cni-data
    hostPath:
      path: /run/cni
      type: DirectoryOrCreate
  - name: kubelet-unit
    hostPath:
      path: /etc/systemd/system/kubelet.service.d
      type: DirectoryOrCreate
  - name: run
    hostPath:
      path: /run/cpctl
      type: DirectoryOrCreate
  - name: pod-logs
    hostPath:
      path: /var/log/pods
      type: DirectoryOrCreate
