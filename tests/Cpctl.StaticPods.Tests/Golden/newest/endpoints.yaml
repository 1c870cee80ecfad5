apiVersion: v1
kind: Endpoints
metadata:
  name: kubernetes
  namespace: default
  labels:
    endpointslice.kubernetes.io/skip-mirror: "true"
subsets:
- addresses:
  - ip: "10.0.0.1"
  - ip: "10.0.0.2"
  - ip: "10.0.0.3"
  ports:
  - name: https
    port: 6443
    protocol: TCP
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: kubernetes
  namespace: default
  labels:
    kubernetes.io/service-name: kubernetes
addressType: IPv4
endpoints:
- addresses:
  - "10.0.0.1"
  conditions:
    ready: true
- addresses:
  - "10.0.0.2"
  conditions:
    ready: true
- addresses:
  - "10.0.0.3"
  conditions:
    ready: true
ports:
- name: https
  port: 6443
  protocol: TCP
