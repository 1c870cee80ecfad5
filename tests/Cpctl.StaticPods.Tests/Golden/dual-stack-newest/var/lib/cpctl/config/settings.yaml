version: v1.37.0
clusterName: kubernetes
certSANs: []
networking:
  podSubnet: 10.244.0.0/16,fd00:10:244::/56
  serviceSubnet: 10.96.0.0/12,fd00:10:96::/108
  dnsDomain: cluster.local
certificates:
  keyAlgorithm: ECDSA-P256
  authorityValidity: 87600h
  leafValidity: 8760h
  tokenRetirement: 25h
encryption:
  provider: secretbox
rollout:
  verifyTimeout: 5m
  minReadySeconds: 5
  allowOutage: false
controlPlaneEndpoint: 10.0.0.1:6443
etcd:
  version: "3.5.30"
