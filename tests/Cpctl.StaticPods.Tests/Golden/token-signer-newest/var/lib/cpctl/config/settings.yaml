version: v1.37.0
clusterName: kubernetes
certSANs: []
networking:
  podSubnet: 10.244.0.0/16
  serviceSubnet: 10.96.0.0/12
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
apiServer:
  serviceAccountSigningEndpoint: /run/token-signer/signer.sock
  serviceAccountPublicKeys: not used
controlPlaneEndpoint: 10.0.0.1:6443
etcd:
  version: "3.5.30"
