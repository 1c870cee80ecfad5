apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: controlplanes.cpctl.dev
spec:
  group: cpctl.dev
  scope: Cluster
  names:
    kind: ControlPlane
    listKind: ControlPlaneList
    plural: controlplanes
    singular: controlplane
    shortNames: [cp]
    categories: [cpctl]
  versions:
  - name: v1beta1
    served: true
    storage: false
    subresources: &subresources
      status: {}
    additionalPrinterColumns: &columns
    - name: Version
      type: string
      description: Kubernetes version that every control-plane node runs.
      jsonPath: .status.version
    - name: Revision
      type: integer
      description: Newest revision.
      jsonPath: .status.latestRevision
    - name: Available
      type: string
      jsonPath: .status.conditions[?(@.type=="Available")].status
    - name: Progressing
      type: string
      jsonPath: .status.conditions[?(@.type=="Progressing")].status
    - name: Degraded
      type: string
      jsonPath: .status.conditions[?(@.type=="Degraded")].status
    - name: Renewed
      type: date
      description: >-
        When the leading operator last renewed the status. If this is more than half a minute ago, no operator
        is working.
      jsonPath: .status.renewedAt
    - name: Endpoint
      type: string
      description: Address at which clients reach the API server.
      priority: 1
      jsonPath: .status.endpoint
    - name: Expiry
      type: string
      description: Expiry of the certificate that expires soonest.
      priority: 1
      jsonPath: .status.soonestCertificateExpiry
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    schema: &schema
      openAPIV3Schema:
        type: object
        description: >-
          ControlPlane describes the complete Kubernetes control plane. There is one such object, named
          "cluster". Pass it to "cpctl bootstrap -f" as a file; afterwards edit it with kubectl.
        required: [spec]
        # CelRuleRatcheting.cs installs the rules. These two hold while the stored spec is valid: a wrong value must be able to go back.
        x-kubernetes-validations:
        - rule: >-
            self.spec.networking == oldSelf.spec.networking || !has(oldSelf.status) || !has(oldSelf.status.conditions)
            || !oldSelf.status.conditions.exists(c, c.type == 'SpecValid' && c.status == 'True')
          fieldPath: .spec.networking
          message: can't change; nodes, pods and services have addresses and names in it. Write the previous values again.
        - rule: >-
            self.spec.clusterName == oldSelf.spec.clusterName || !has(oldSelf.status) || !has(oldSelf.status.conditions)
            || !oldSelf.status.conditions.exists(c, c.type == 'SpecValid' && c.status == 'True')
          fieldPath: .spec.clusterName
          message: can't change; CAs and kubeconfig files contain it. Write the previous name again.
        properties:
          apiVersion:
            type: string
            description: cpctl.dev/v1beta1, or cpctl.dev/v1alpha1 with the same fields.
          kind:
            type: string
            description: ControlPlane
          metadata:
            type: object
            properties:
              name:
                type: string
                enum: [cluster]
          spec:
            type: object
            description: The desired settings. Every change becomes a revision, which is rolled out node by node.
            required: [version]
            x-kubernetes-validations:
            - rule: "!has(self.backup) || (size(self.backup.recipients) > 0) != self.backup.plaintext"
              fieldPath: .backup
              message: >-
                needs either recipients or plaintext; whoever reads an unencrypted bundle controls the cluster. Add a recipient from
                `cpctl backup keygen`, or set plaintext to true, but not both.
            - rule: "!has(self.backup) || has(self.backup.destination.directory) != has(self.backup.destination.s3)"
              fieldPath: .backup.destination
              message: needs exactly one destination. Set either directory or s3, and list others in additionalDestinations.
            - rule: "!has(self.controlPlane) || self.controlPlane.replicas % 2 == 1"
              fieldPath: .controlPlane.replicas
              message: is even; an even number of etcd members tolerates no more losses than one fewer. Choose 1, 3, 5 or 7.
            - rule: >-
                !has(self.controlPlane)
                || duration(self.controlPlane.replaceAfter) >= duration('1m') && duration(self.controlPlane.replaceAfter) <= duration('168h')
              fieldPath: .controlPlane.replaceAfter
              message: is out of range; a machine that only reboots must not be replaced. Choose a duration from 1m to 168h.
            - rule: "!has(self.updates) || size(self.updates.publicKeys) > 0"
              fieldPath: .updates.publicKeys
              message: >-
                is empty; an index without a verified signature could install anything. Add the second line of the publisher's public key
                file.
            properties:
              version:
                type: string
                description: >-
                  Kubernetes version of the control plane, vX.Y.Z. Supported are v1.20 to v1.37. Upgrade one
                  minor version at a time.
                pattern: ^v[0-9]+\.[0-9]+\.[0-9]+$
              imageRepository:
                type: string
                description: Registry and path of the images of Kubernetes and etcd.
                default: registry.k8s.io
                pattern: ^[a-zA-Z0-9.-]+(:[0-9]+)?(/[a-z0-9._-]+)*$
                maxLength: 255
              clusterName:
                type: string
                description: Name of the cluster in kubeconfig files and in the names of its CAs.
                default: kubernetes
                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                maxLength: 63
              controlPlaneEndpoint:
                type: string
                description: >-
                  Address at which clients and nodes reach the API server, host:port. With several nodes, use
                  virtualIP, the address of a load balancer or a DNS name. If absent, the address of virtualIP, or
                  without one the first node's, with port 6443. The API server's certificate includes it.
                  A change takes effect when nodes reach the cluster through the new endpoint.
                pattern: ^(\[[0-9a-fA-F:.]+\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[0-9]{1,5}$
                maxLength: 260
              certSANs:
                type: array
                description: Additional host names and IP addresses for the API server's certificate.
                default: []
                maxItems: 100
                items:
                  type: string
                  description: A DNS name, optionally with a leading "*.", or an IP address.
                  pattern: ^(\*\.)?[a-zA-Z0-9:]([-a-zA-Z0-9.:]*[a-zA-Z0-9:])?$
                  maxLength: 253
              virtualIP:
                type: object
                description: >-
                  An address that moves to a control-plane node whose API server is ready. With it in
                  controlPlaneEndpoint, the cluster needs no load balancer. If absent, there is none.
                required: [address]
                properties:
                  address:
                    type: string
                    description: >-
                      A free address of the nodes' network, or an IPv4 and an IPv6 address with a comma between them.
                      The API server's certificate includes it.
                    pattern: ^[0-9a-fA-F:.]+(,[0-9a-fA-F:.]+)?$
                    maxLength: 91
                  interface:
                    type: string
                    description: >-
                      Network interface of the nodes that gets the address. If absent, the one whose network contains
                      the address.
                    pattern: ^[^ /:]+$
                    maxLength: 15
              networking:
                type: object
                description: Address ranges and DNS domain. They can't change after bootstrap.
                default: {}
                properties:
                  podSubnet:
                    type: string
                    description: >-
                      Range of pod addresses in CIDR notation. Each node gets a part of it. For dual stack, an IPv4 and
                      an IPv6 range with a comma between them. The first one's family is that of the nodes.
                    default: 10.244.0.0/16
                    pattern: ^[0-9a-fA-F:.]+/[0-9]{1,3}(,[0-9a-fA-F:.]+/[0-9]{1,3})?$
                  serviceSubnet:
                    type: string
                    description: >-
                      Range of service addresses in CIDR notation. The service "kubernetes" has its first address. For
                      dual stack, two ranges, of the same families in the same order as podSubnet.
                    default: 10.96.0.0/12
                    pattern: ^[0-9a-fA-F:.]+/[0-9]{1,3}(,[0-9a-fA-F:.]+/[0-9]{1,3})?$
                  dnsDomain:
                    type: string
                    description: DNS domain of services and pods.
                    default: cluster.local
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                    maxLength: 253
              images:
                type: object
                description: Images that replace those derived from imageRepository and the versions.
                default: {}
                properties:
                  etcd:
                    type: string
                    description: Image of etcd. If absent, {imageRepository}/etcd:{etcd.version}.
                    pattern: ^[a-zA-Z0-9][a-zA-Z0-9._:/@-]*$
                    maxLength: 512
                  apiServer:
                    type: string
                    description: >-
                      Image of kube-apiserver, with a tag that names the version, and a digest if you want to pin it:
                      registry/kube-apiserver:v1.36.2@sha256:… If absent, {imageRepository}/kube-apiserver:{version}.
                    pattern: ^[a-zA-Z0-9][a-zA-Z0-9._:/@-]*$
                    maxLength: 512
                  controllerManager:
                    type: string
                    description: >-
                      Image of kube-controller-manager, with a tag that names the version, and a digest if you want to pin it:
                      registry/kube-controller-manager:v1.36.2@sha256:… If absent, {imageRepository}/kube-controller-manager:{version}.
                    pattern: ^[a-zA-Z0-9][a-zA-Z0-9._:/@-]*$
                    maxLength: 512
                  scheduler:
                    type: string
                    description: >-
                      Image of kube-scheduler, with a tag that names the version, and a digest if you want to pin it:
                      registry/kube-scheduler:v1.36.2@sha256:… If absent, {imageRepository}/kube-scheduler:{version}.
                    pattern: ^[a-zA-Z0-9][a-zA-Z0-9._:/@-]*$
                    maxLength: 512
                  kubeProxy:
                    type: string
                    description: >-
                      Image of kube-proxy, with a tag that names the version, and a digest if you want to pin it:
                      registry/kube-proxy:v1.36.2@sha256:… If absent, {imageRepository}/kube-proxy:{version}.
                    pattern: ^[a-zA-Z0-9][a-zA-Z0-9._:/@-]*$
                    maxLength: 512
                  coreDNS:
                    type: string
                    description: >-
                      Image of CoreDNS 1.7 or later, whose entrypoint is the program. If absent, the release that belongs to
                      the version of Kubernetes: {imageRepository}/coredns, or registry.k8s.io/coredns/coredns.
                    pattern: ^[a-zA-Z0-9][a-zA-Z0-9._:/@-]*$
                    maxLength: 512
                  cpctl:
                    type: string
                    description: Image of the agent and the operator. If absent, it stays the one that runs; bootstrap sets it.
                    pattern: ^[a-zA-Z0-9][a-zA-Z0-9._:/@-]*$
                    maxLength: 512
                  pause:
                    type: string
                    description: Pause image for kubelets that have a flag for it. If absent, the container runtime's default.
                    pattern: ^[a-zA-Z0-9][a-zA-Z0-9._:/@-]*$
                    maxLength: 512
              etcd:
                type: object
                description: Settings of etcd.
                default: {}
                x-kubernetes-validations:
                - rule: "[duration(self.heartbeatInterval)].all(beat, duration(self.electionTimeout) >= beat + beat + beat + beat + beat)"
                  fieldPath: .electionTimeout
                  message: >-
                    is too short; etcd needs at least 5 heartbeats, otherwise lost packets cause elections. Choose at least five times
                    heartbeatInterval.
                properties:
                  version:
                    type: string
                    description: >-
                      Version of etcd, 3.4 to 3.7, as in the image's tag. A build suffix is allowed, as in 3.6.11-0.
                      If absent, it follows the version of Kubernetes: 3.5.31-0 from v1.20, 3.6.11-0 from v1.34, 3.7.0-0 from v1.37.
                      From 3.6 on, a version of the minor release before downgrades etcd.
                    pattern: ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9]+)?$
                  quotaBackendBytes:
                    type: integer
                    format: int64
                    description: Database size in bytes at which etcd rejects writes. The recommended maximum is 8 GiB.
                    default: 2147483648
                    minimum: 67108864
                    maximum: 17179869184
                  heartbeatInterval:
                    type: string
                    description: Interval of the leader's heartbeats. Set it to about the round-trip time between members.
                    default: 100ms
                    pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                    x-kubernetes-validations:
                    - rule: duration(self) >= duration('10ms') && duration(self) <= duration('10s')
                      message: is out of range; a heartbeat takes about one round trip between members. Choose a duration from 10ms to 10s.
                  electionTimeout:
                    type: string
                    description: >-
                      Time without heartbeats after which the members elect another leader. At least five
                      heartbeats, at most 50s.
                    default: 1s
                    pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                    x-kubernetes-validations:
                    - rule: duration(self) >= duration('50ms') && duration(self) <= duration('50s')
                      message: is out of range; etcd rejects election timeouts above 50s. Choose a duration from 50ms to 50s.
                  snapshotCount:
                    type: integer
                    format: int32
                    description: Number of committed transactions after which etcd writes a snapshot to disk.
                    default: 10000
                    minimum: 100
                    maximum: 1000000
                  autoCompactionRetention:
                    type: string
                    description: >-
                      How long etcd keeps old versions of keys, such as 8h. With 0, the API server compacts
                      etcd every five minutes.
                    default: "0"
                    pattern: ^(0|([0-9]+(\.[0-9]+)?(ms|s|m|h))+)$
                    x-kubernetes-validations:
                    - rule: duration(self) <= duration('720h')
                      message: is out of range; history fills the database. Choose a duration from 0s to 720h.
                  extraArgs:
                    type: object
                    description: >-
                      Additional flags. Maps names without dashes to values. Flags that cpctl sets itself, and
                      those that risk data, are rejected.
                    default: {}
                    additionalProperties:
                      type: string
                  extraEnv:
                    type: object
                    description: Additional environment variables, such as HTTPS_PROXY. Maps names to values.
                    default: {}
                    additionalProperties:
                      type: string
                  extraFiles:
                    type: object
                    description: >-
                      Files for the component. Maps names to text. A flag finds the file "a.yaml" at
                      /etc/cpctl/files/a.yaml. Whoever can read the ControlPlane can read them: put passwords into a
                      Secret for extraFilesFrom.
                    default: {}
                    additionalProperties:
                      type: string
                  extraFilesFrom:
                    type: array
                    description: >-
                      Secrets and ConfigMaps in namespace `cpctl-system` with further files for the component, such as
                      those with passwords. Each key becomes a file in /etc/cpctl/files. When an object changes, the
                      component restarts with the new files, node by node.
                    default: []
                    maxItems: 20
                    x-kubernetes-validations: &fileSourceRules
                    - rule: self.all(source, has(source.secret) != has(source.configMap))
                      message: an entry names no object, or two; each entry stands for one object. Set either secret or configMap.
                    items:
                      type: object
                      description: One Secret or one ConfigMap.
                      properties:
                        secret:
                          type: string
                          description: Name of a Secret.
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          maxLength: 253
                        configMap:
                          type: string
                          description: Name of a ConfigMap.
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          maxLength: 253
                  extraVolumes:
                    type: array
                    description: Files and directories of every control-plane node that the component can use.
                    default: []
                    maxItems: 20
                    items:
                      type: object
                      description: One file or directory.
                      required: [name, hostPath, mountPath]
                      properties:
                        name:
                          type: string
                          description: Name of the volume.
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          maxLength: 57
                        hostPath:
                          type: string
                          description: Path on the node.
                          pattern: ^(/[A-Za-z0-9._-]+)+$
                          maxLength: 1024
                        mountPath:
                          type: string
                          description: Path in the component's container.
                          pattern: ^(/[A-Za-z0-9._-]+)+$
                          maxLength: 1024
                        readOnly:
                          type: boolean
                          description: If false, the component can write to it.
                          default: true
                        pathType:
                          type: string
                          description: What must exist on the node, or is created there. If empty, nothing is checked.
                          default: ""
                          enum: ["", Directory, DirectoryOrCreate, File, FileOrCreate, Socket]
                  defragmentation:
                    type: object
                    description: >-
                      When the operator defragments the databases: one member at a time, the leader last after
                      it has transferred leadership, and only while all members are healthy. The operator
                      always handles a NOSPACE alarm at once.
                    default: {}
                    properties:
                      enabled:
                        type: boolean
                        description: If false, the operator defragments only after a NOSPACE alarm.
                        default: true
                      fragmentationPercent:
                        type: integer
                        format: int32
                        description: A member is defragmented if at least this percentage of its database is unused.
                        default: 45
                        minimum: 10
                        maximum: 95
                      minimumSizeBytes:
                        type: integer
                        format: int64
                        description: Minimum size in bytes of databases that are defragmented. 100 MiB by default.
                        default: 104857600
                        minimum: 0
                        maximum: 17179869184
              apiServer:
                type: object
                description: Settings of kube-apiserver.
                default: {}
                x-kubernetes-validations:
                - rule: "!('AlwaysDeny' in self.enableAdmissionPlugins)"
                  fieldPath: .enableAdmissionPlugins
                  message: AlwaysDeny refuses every write; nobody could undo it, not even the operator. Remove it from the list.
                - rule: "!('NodeRestriction' in self.disableAdmissionPlugins)"
                  fieldPath: .disableAdmissionPlugins
                  message: NodeRestriction can't be disabled; without it every kubelet could change every node. Remove it from the list.
                - rule: "!self.disableAdmissionPlugins.exists(name, name in self.enableAdmissionPlugins)"
                  fieldPath: .disableAdmissionPlugins
                  message: >-
                    names a plugin of enableAdmissionPlugins; the API server refuses to start with both. Remove it from one of the lists.
                - rule: "!has(self.oidc) || !has(self.oidc.groupsPrefix) || has(self.oidc.groupsClaim)"
                  fieldPath: .oidc.groupsPrefix
                  message: has no effect; groupsClaim is not set, so users are in no groups. Add groupsClaim, or remove groupsPrefix.
                properties:
                  featureGates:
                    type: object
                    description: >-
                      Feature gates of the API server, controller manager, scheduler and kubelet. Maps names
                      to true or false.
                    default: {}
                    additionalProperties:
                      type: boolean
                  enableAdmissionPlugins:
                    type: array
                    description: Admission plugins to enable in addition to the default ones and NodeRestriction.
                    default: []
                    maxItems: 50
                    items:
                      type: string
                      description: Name of an admission plugin.
                      pattern: ^[A-Za-z0-9]+$
                  disableAdmissionPlugins:
                    type: array
                    description: Admission plugins to disable. NodeRestriction can't be disabled.
                    default: []
                    maxItems: 50
                    items:
                      type: string
                      description: Name of an admission plugin.
                      pattern: ^[A-Za-z0-9]+$
                  eventTTL:
                    type: string
                    description: How long events are stored.
                    default: 1h
                    pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                    x-kubernetes-validations:
                    - rule: duration(self) >= duration('1m') && duration(self) <= duration('720h')
                      message: is out of range; events are kept for troubleshooting and fill etcd. Choose a duration from 1m to 720h.
                  shutdownDelayDuration:
                    type: string
                    description: >-
                      How long a stopping API server continues to serve after it reports that it is not ready,
                      so that load balancers can remove it.
                    default: 5s
                    pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                    x-kubernetes-validations:
                    - rule: duration(self) <= duration('5m')
                      message: is out of range; a replaced API server keeps running for this time. Choose a duration from 0s to 5m.
                  maxRequestsInflight:
                    type: integer
                    format: int32
                    description: >-
                      Maximum number of concurrent read requests to one API server. Clients must retry further
                      requests. Watches don't count.
                    default: 400
                    minimum: 1
                    maximum: 100000
                  maxMutatingRequestsInflight:
                    type: integer
                    format: int32
                    description: >-
                      Maximum number of concurrent write requests to one API server. Clients must retry
                      further requests.
                    default: 200
                    minimum: 1
                    maximum: 100000
                  goawayChance:
                    type: number
                    description: >-
                      Probability, 0 to 0.02, that a request makes an HTTP/2 client reconnect, so that a load
                      balancer can redistribute connections; 0.001 is a good start. Use 0 with a single API
                      server.
                    default: 0
                    minimum: 0
                    maximum: 0.02
                  verifyKubelets:
                    type: boolean
                    description: >-
                      If false, API servers accept any certificate from a kubelet, as those of kubeadm do. Logs
                      and exec then work on workers without cpctl's agent, whose certificate is self-signed.
                      True when absent.
                  serviceAccountIssuers:
                    type: array
                    description: >-
                      Issuers of service account tokens. New tokens name the first one; tokens of the others remain
                      valid. If empty, https://kubernetes.default.svc.{networking.dnsDomain}. To change the issuer,
                      put the new one first and keep the old one until its tokens have expired. More than one
                      requires Kubernetes 1.22.
                    default: []
                    maxItems: 10
                    items:
                      type: string
                      description: An issuer.
                      pattern: ^https://[^ ?#]+$
                      maxLength: 1024
                  serviceAccountSigningEndpoint:
                    type: string
                    description: >-
                      Unix socket of an external signer (ExternalJWTSigner) that signs service account tokens instead
                      of a key of cpctl, such as /run/token-signer/signer.sock. It must run on every control-plane
                      node. API servers see the socket's directory, which must contain nothing else. In a running
                      cluster, set serviceAccountPublicKeys first. Requires Kubernetes 1.34.
                    pattern: ^(/[A-Za-z0-9._-]+){3,}$
                    maxLength: 107
                  serviceAccountPublicKeys:
                    type: string
                    description: >-
                      PEM public keys of an external signer. API servers accept its tokens while a key of cpctl signs:
                      before the change to the signer, and after the change back. Not used while
                      serviceAccountSigningEndpoint is set.
                    pattern: ^-----BEGIN PUBLIC KEY-----[A-Za-z0-9+/=\s-]+-----END PUBLIC KEY-----\s*$
                    maxLength: 65536
                  oidc:
                    type: object
                    description: User authentication with an OpenID Connect provider. If absent, it is disabled.
                    required: [issuerURL, clientID]
                    properties:
                      issuerURL:
                        type: string
                        description: >-
                          URL of the provider, https only: the "iss" claim of its tokens.
                        pattern: ^https://[^ ?#]+$
                        maxLength: 512
                      clientID:
                        type: string
                        description: >-
                          Client ID: the "aud" claim that tokens must have.
                        pattern: ^[^ ,]+$
                        maxLength: 256
                      usernameClaim:
                        type: string
                        description: Claim that contains the user name.
                        default: sub
                        pattern: ^[^ ,=]+$
                        maxLength: 256
                      usernamePrefix:
                        type: string
                        description: >-
                          Prefix for user names, which prevents conflicts with other users. "-" disables the
                          prefix. If absent, the issuer's URL and "#"; no prefix for the claim "email".
                        pattern: ^[^ ,]+$
                        maxLength: 256
                      groupsClaim:
                        type: string
                        description: Claim that contains the user's groups. If absent, users have no groups.
                        pattern: ^[^ ,=]+$
                        maxLength: 256
                      groupsPrefix:
                        type: string
                        description: Prefix for groups, such as "oidc:".
                        pattern: ^[^ ,]+$
                        maxLength: 256
                      requiredClaims:
                        type: object
                        description: Claims that tokens must have. Maps names to values.
                        default: {}
                        additionalProperties:
                          type: string
                      certificateAuthority:
                        type: string
                        description: >-
                          PEM certificates of the CAs that verify the provider's certificate. If absent, those
                          that the API server's image trusts.
                        pattern: ^-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s-]+-----END CERTIFICATE-----\s*$
                        maxLength: 65536
                  authenticationConfiguration:
                    type: object
                    description: >-
                      An AuthenticationConfiguration (apiserver.config.k8s.io/v1) for several providers, claim rules
                      and expressions, instead of "oidc". cpctl sets its "anonymous". Requires Kubernetes 1.32.
                    x-kubernetes-preserve-unknown-fields: true
                  authorizationConfiguration:
                    type: object
                    description: >-
                      An AuthorizationConfiguration (apiserver.config.k8s.io/v1): webhooks with conditions, beside
                      authorizers of the types Node and RBAC, which it must contain. Webhooks are not asked about the
                      control plane, its administrators and nodes. Requires Kubernetes 1.32. If absent, Node and RBAC.
                    x-kubernetes-preserve-unknown-fields: true
                  admissionConfiguration:
                    type: object
                    description: >-
                      A complete AdmissionConfiguration (apiserver.config.k8s.io/v1). Put the settings of each
                      plugin into its "configuration", not into a file. If absent, plugins use their defaults.
                    x-kubernetes-preserve-unknown-fields: true
                  auditPolicy:
                    type: object
                    description: A complete Policy (audit.k8s.io/v1). If absent, the metadata of every change is logged.
                    x-kubernetes-preserve-unknown-fields: true
                  extraArgs:
                    type: object
                    description: >-
                      Additional flags. Maps names without dashes to values. Flags that cpctl sets itself are
                      rejected if overriding them would break the cluster.
                    default: {}
                    additionalProperties:
                      type: string
                  extraEnv:
                    type: object
                    description: Additional environment variables, such as HTTPS_PROXY. Maps names to values.
                    default: {}
                    additionalProperties:
                      type: string
                  extraFiles:
                    type: object
                    description: >-
                      Files for the component. Maps names to text. A flag finds the file "a.yaml" at
                      /etc/cpctl/files/a.yaml. Whoever can read the ControlPlane can read them: put passwords into a
                      Secret for extraFilesFrom.
                    default: {}
                    additionalProperties:
                      type: string
                  extraFilesFrom:
                    type: array
                    description: >-
                      Secrets and ConfigMaps in namespace `cpctl-system` with further files for the component, such as
                      those with passwords. Each key becomes a file in /etc/cpctl/files. When an object changes, the
                      component restarts with the new files, node by node.
                    default: []
                    maxItems: 20
                    x-kubernetes-validations: *fileSourceRules
                    items:
                      type: object
                      description: One Secret or one ConfigMap.
                      properties:
                        secret:
                          type: string
                          description: Name of a Secret.
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          maxLength: 253
                        configMap:
                          type: string
                          description: Name of a ConfigMap.
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          maxLength: 253
                  extraVolumes:
                    type: array
                    description: Files and directories of every control-plane node that the component can use.
                    default: []
                    maxItems: 20
                    items:
                      type: object
                      description: One file or directory.
                      required: [name, hostPath, mountPath]
                      properties:
                        name:
                          type: string
                          description: Name of the volume.
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          maxLength: 57
                        hostPath:
                          type: string
                          description: Path on the node.
                          pattern: ^(/[A-Za-z0-9._-]+)+$
                          maxLength: 1024
                        mountPath:
                          type: string
                          description: Path in the component's container.
                          pattern: ^(/[A-Za-z0-9._-]+)+$
                          maxLength: 1024
                        readOnly:
                          type: boolean
                          description: If false, the component can write to it.
                          default: true
                        pathType:
                          type: string
                          description: What must exist on the node, or is created there. If empty, nothing is checked.
                          default: ""
                          enum: ["", Directory, DirectoryOrCreate, File, FileOrCreate, Socket]
              controllerManager:
                type: object
                description: Settings of kube-controller-manager.
                default: {}
                properties:
                  extraArgs:
                    type: object
                    description: Additional flags. Maps names without dashes to values.
                    default: {}
                    additionalProperties:
                      type: string
                  extraEnv:
                    type: object
                    description: Additional environment variables, such as HTTPS_PROXY. Maps names to values.
                    default: {}
                    additionalProperties:
                      type: string
                  extraFiles:
                    type: object
                    description: >-
                      Files for the component. Maps names to text. A flag finds the file "a.yaml" at
                      /etc/cpctl/files/a.yaml. Whoever can read the ControlPlane can read them: put passwords into a
                      Secret for extraFilesFrom.
                    default: {}
                    additionalProperties:
                      type: string
                  extraFilesFrom:
                    type: array
                    description: >-
                      Secrets and ConfigMaps in namespace `cpctl-system` with further files for the component, such as
                      those with passwords. Each key becomes a file in /etc/cpctl/files. When an object changes, the
                      component restarts with the new files, node by node.
                    default: []
                    maxItems: 20
                    x-kubernetes-validations: *fileSourceRules
                    items:
                      type: object
                      description: One Secret or one ConfigMap.
                      properties:
                        secret:
                          type: string
                          description: Name of a Secret.
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          maxLength: 253
                        configMap:
                          type: string
                          description: Name of a ConfigMap.
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          maxLength: 253
                  extraVolumes:
                    type: array
                    description: Files and directories of every control-plane node that the component can use.
                    default: []
                    maxItems: 20
                    items:
                      type: object
                      description: One file or directory.
                      required: [name, hostPath, mountPath]
                      properties:
                        name:
                          type: string
                          description: Name of the volume.
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          maxLength: 57
                        hostPath:
                          type: string
                          description: Path on the node.
                          pattern: ^(/[A-Za-z0-9._-]+)+$
                          maxLength: 1024
                        mountPath:
                          type: string
                          description: Path in the component's container.
                          pattern: ^(/[A-Za-z0-9._-]+)+$
                          maxLength: 1024
                        readOnly:
                          type: boolean
                          description: If false, the component can write to it.
                          default: true
                        pathType:
                          type: string
                          description: What must exist on the node, or is created there. If empty, nothing is checked.
                          default: ""
                          enum: ["", Directory, DirectoryOrCreate, File, FileOrCreate, Socket]
              scheduler:
                type: object
                description: Settings of kube-scheduler.
                default: {}
                properties:
                  extraArgs:
                    type: object
                    description: Additional flags. Maps names without dashes to values.
                    default: {}
                    additionalProperties:
                      type: string
                  extraEnv:
                    type: object
                    description: Additional environment variables, such as HTTPS_PROXY. Maps names to values.
                    default: {}
                    additionalProperties:
                      type: string
                  extraFiles:
                    type: object
                    description: >-
                      Files for the component. Maps names to text. A flag finds the file "a.yaml" at
                      /etc/cpctl/files/a.yaml. Whoever can read the ControlPlane can read them: put passwords into a
                      Secret for extraFilesFrom.
                    default: {}
                    additionalProperties:
                      type: string
                  extraFilesFrom:
                    type: array
                    description: >-
                      Secrets and ConfigMaps in namespace `cpctl-system` with further files for the component, such as
                      those with passwords. Each key becomes a file in /etc/cpctl/files. When an object changes, the
                      component restarts with the new files, node by node.
                    default: []
                    maxItems: 20
                    x-kubernetes-validations: *fileSourceRules
                    items:
                      type: object
                      description: One Secret or one ConfigMap.
                      properties:
                        secret:
                          type: string
                          description: Name of a Secret.
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          maxLength: 253
                        configMap:
                          type: string
                          description: Name of a ConfigMap.
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          maxLength: 253
                  extraVolumes:
                    type: array
                    description: Files and directories of every control-plane node that the component can use.
                    default: []
                    maxItems: 20
                    items:
                      type: object
                      description: One file or directory.
                      required: [name, hostPath, mountPath]
                      properties:
                        name:
                          type: string
                          description: Name of the volume.
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          maxLength: 57
                        hostPath:
                          type: string
                          description: Path on the node.
                          pattern: ^(/[A-Za-z0-9._-]+)+$
                          maxLength: 1024
                        mountPath:
                          type: string
                          description: Path in the component's container.
                          pattern: ^(/[A-Za-z0-9._-]+)+$
                          maxLength: 1024
                        readOnly:
                          type: boolean
                          description: If false, the component can write to it.
                          default: true
                        pathType:
                          type: string
                          description: What must exist on the node, or is created there. If empty, nothing is checked.
                          default: ""
                          enum: ["", Directory, DirectoryOrCreate, File, FileOrCreate, Socket]
                  configuration:
                    type: object
                    description: Fields of KubeSchedulerConfiguration that are merged over cpctl's own.
                    x-kubernetes-preserve-unknown-fields: true
              kubelet:
                type: object
                description: >-
                  Fields of KubeletConfiguration (kubelet.config.k8s.io/v1beta1) that are merged over cpctl's
                  own on every node, and flags that have no such field.
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  extraArgs:
                    type: object
                    description: >-
                      Additional flags of the kubelet on every node. Maps names without dashes to values. Flags
                      that cpctl sets itself are rejected. node-labels labels a node when it registers; of a
                      registered node, the kubelet changes only the zone, the region and the instance type.
                    additionalProperties:
                      type: string
                  source:
                    type: object
                    description: >-
                      Where the kubelet's program comes from. If absent, it is the machine's own, from a package for
                      example.
                    required: [type]
                    properties:
                      type:
                        type: string
                        description: >-
                          Image takes the program from an image, and upgrades it after the API servers. Package does
                          so with the package `kubelet` of the machine's apt or dnf. None leaves it to the machine.
                        enum: [Image, Package, None]
                      image:
                        type: string
                        description: >-
                          Image that holds the program, with a tag that names its version. If absent, it is
                          `kubelet` with the version of the API servers, from `spec.imageRepository`.
                        pattern: ^[a-zA-Z0-9][a-zA-Z0-9._:/@-]*$
                        maxLength: 512
              kubeProxy:
                type: object
                description: >-
                  Settings of kube-proxy, which connects clients of Services to pods. It runs on every node, in
                  the version of the control plane once all API servers have it, but never in a later minor
                  version than a kubelet.
                default: {}
                properties:
                  enabled:
                    type: boolean
                    description: >-
                      Whether cpctl runs kube-proxy. Set it to false if your network plugin replaces
                      kube-proxy. If absent, bootstrap sets it to true, and in an existing cluster nothing
                      changes.
                  mode:
                    type: string
                    description: What kube-proxy uses to redirect connections. nftables needs Kubernetes 1.31 or later.
                    default: iptables
                    enum: [iptables, ipvs, nftables]
                  config:
                    type: object
                    description: >-
                      Fields of KubeProxyConfiguration (kubeproxy.config.k8s.io/v1alpha1) that are merged over
                      cpctl's own.
                    x-kubernetes-preserve-unknown-fields: true
              podNetwork:
                type: object
                description: >-
                  Connects pods with the CNI reference plugins and the kernel's routes; `podNetwork: {}` suffices. It
                  enforces no NetworkPolicy. If absent, install a network plugin. Removing the field stops all pods
                  that use this network, until another plugin runs.
                properties:
                  vxlan:
                    type: string
                    description: >-
                      Between which nodes pod traffic is encapsulated, on UDP port 4789. Choose Always if the network
                      drops packets with pod addresses, as most clouds do.
                    default: CrossSubnet
                    enum: [CrossSubnet, Always]
              dns:
                type: object
                description: >-
                  Runs CoreDNS as the cluster's DNS, behind the Service `kube-system/kube-dns`; `dns: {}` suffices. If
                  absent, cpctl installs no DNS. A CoreDNS that it installed keeps running, without upgrades, until you
                  delete the ConfigMap `kube-system/cpctl-coredns`.
                properties:
                  replicas:
                    type: integer
                    format: int32
                    description: Number of pods, each on another node. Fewer run while the cluster has fewer nodes for them.
                    default: 2
                    minimum: 1
                    maximum: 100
                  upstreams:
                    type: array
                    description: Servers for names outside the cluster and the stub domains. If empty, the resolvers of the pod's node.
                    default: []
                    maxItems: 15
                    items:
                      type: string
                      description: An IP address with an optional port, such as `192.0.2.1` or `[2001:db8::1]:5353`.
                      pattern: ^[0-9a-fA-F:.\[\]]+$
                      maxLength: 64
                  stubDomains:
                    type: array
                    description: Domains that have DNS servers of their own.
                    default: []
                    maxItems: 100
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys: [domain]
                    items:
                      type: object
                      description: One domain.
                      required: [domain, servers]
                      properties:
                        domain:
                          type: string
                          description: The domain, such as `corp.example.org`. Names below it belong to it.
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          maxLength: 253
                        servers:
                          type: array
                          description: Its servers, at least one.
                          maxItems: 15
                          items:
                            type: string
                            description: An IP address with an optional port.
                            pattern: ^[0-9a-fA-F:.\[\]]+$
                            maxLength: 64
              registries:
                type: array
                description: >-
                  Mirrors and CAs of registries. They reach one node first, then the others in batches; nothing
                  restarts. An entry of a NodePool replaces the one with the same host on the pool's nodes.
                default: []
                maxItems: 100
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [host]
                items:
                  type: object
                  description: One registry.
                  required: [host]
                  properties:
                    host:
                      type: string
                      description: >-
                        The registry as names of images begin, with the port if they have one. `docker.io` is
                        that of images without a registry in their name.
                      pattern: ^[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?(:[0-9]{1,5})?$
                      maxLength: 255
                    mirrors:
                      type: array
                      description: >-
                        Addresses that are asked first, in this order. If none has the image, the registry
                        itself is asked. A path is the project that holds the mirror's images.
                      default: []
                      maxItems: 20
                      items:
                        type: string
                        description: Address of a mirror.
                        pattern: ^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._-]+)*/?$
                        maxLength: 1024
                    ca:
                      type: string
                      description: >-
                        PEM certificates of the CAs that verify the registry and its mirrors, in addition to
                        those that the machine trusts.
                      pattern: ^-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s-]+-----END CERTIFICATE-----\s*$
                      maxLength: 65536
              certificates:
                type: object
                description: Keys and lifetimes of the certificates that cpctl issues.
                default: {}
                x-kubernetes-validations:
                - rule: duration(self.leafValidity) <= duration(self.authorityValidity)
                  fieldPath: .leafValidity
                  message: >-
                    is longer than authorityValidity; no certificate can outlive its CA. Shorten leafValidity or lengthen
                    authorityValidity.
                - rule: "!has(self.renewBefore) || duration(self.renewBefore) <= duration(self.leafValidity) - duration(self.renewBefore)"
                  fieldPath: .renewBefore
                  message: is too early; certificates would be renewed continuously. Choose at most half of leafValidity.
                properties:
                  keyAlgorithm:
                    type: string
                    description: Algorithm of new keys. Existing keys change when they are rotated.
                    default: ECDSA-P256
                    enum: [ECDSA-P256, ECDSA-P384, RSA-2048, RSA-4096]
                  authorityValidity:
                    type: string
                    description: Lifetime of CAs. Ten years by default.
                    default: 87600h
                    pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                    x-kubernetes-validations:
                    - rule: duration(self) >= duration('5m') && duration(self) <= duration('876000h')
                      message: is out of range; a CA must outlive its own rotation. Choose a duration from 5m to 876000h.
                  leafValidity:
                    type: string
                    description: Lifetime of all other certificates. One year by default; a certificate never outlives its CA.
                    default: 8760h
                    pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                    x-kubernetes-validations:
                    - rule: duration(self) >= duration('2m') && duration(self) <= duration('876000h')
                      message: is out of range; a certificate must outlive its own renewal. Choose a duration from 2m to 876000h.
                  renewBefore:
                    type: string
                    description: >-
                      Time before expiry at which certificates are renewed. If absent, they are renewed after
                      80 % of their lifetime.
                    pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  tokenRetirement:
                    type: string
                    description: >-
                      How long service-account tokens of the old key are accepted after a rotation has started
                      to sign with the new key. Kubelets replace the tokens of pods within a day.
                    default: 25h
                    pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  rotateEvery:
                    type: object
                    description: >-
                      Intervals of automatic key rotations, counted from the end of the last rotation. Keys
                      without an interval are rotated only by `cpctl certs rotate`.
                    properties:
                      cluster:
                        type: string
                        description: The cluster CA. After each rotation, you must replace copied kubeconfigs and join commands.
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      etcd:
                        type: string
                        description: The etcd CA.
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      frontProxy:
                        type: string
                        description: The front-proxy CA.
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      serviceAccount:
                        type: string
                        description: The service-account key. The interval must be longer than `tokenRetirement`.
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      encryption:
                        type: string
                        description: The key that encrypts Secrets and spec.encryption.resources.
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
              encryption:
                type: object
                description: Encryption in etcd. Secrets are always encrypted.
                default: {}
                properties:
                  provider:
                    type: string
                    description: >-
                      Cipher of the next encryption key. secretbox is XSalsa20 and Poly1305; aesgcm is AES-GCM with
                      a random nonce.
                    default: secretbox
                    enum: [secretbox, aesgcm]
                  resources:
                    type: array
                    description: >-
                      Resources to encrypt besides Secrets, such as configmaps, deployments.apps or
                      widgets.example.org. Custom resources require Kubernetes 1.26; wildcards are not supported. A
                      change rotates the encryption key, and stored objects are encrypted or decrypted.
                    default: []
                    maxItems: 50
                    items:
                      type: string
                      description: The plural, followed by a dot and the API group if it has one.
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      maxLength: 253
                  kms:
                    type: object
                    description: >-
                      KMS v2 plugin that encrypts instead of a key of cpctl. It must run on every control-plane node.
                      Requires Kubernetes 1.29; KMS v1 is not supported. A change rotates the encryption key, once the
                      plugin answers on every control-plane node.
                    required: [name, endpoint]
                    properties:
                      name:
                        type: string
                        description: >-
                          Name of the provider in the API server's EncryptionConfiguration and in etcd, where cpctl
                          appends the date and a random part.
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        maxLength: 63
                      endpoint:
                        type: string
                        description: >-
                          Unix socket of the plugin, such as unix:///run/kms/plugin.sock. API servers see its
                          directory, which must contain nothing else.
                        pattern: ^unix://(/[A-Za-z0-9._-]+){2,}$
                        maxLength: 114
                      timeout:
                        type: string
                        description: Time that an API server waits for an answer of the plugin.
                        default: 3s
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
              rollout:
                type: object
                description: How changes are rolled out to the nodes.
                default: {}
                x-kubernetes-validations:
                - rule: self.minReadySeconds * 2 <= duration(self.verifyTimeout).getSeconds()
                  fieldPath: .minReadySeconds
                  message: >-
                    does not fit into verifyTimeout; no component could pass verification in time. Choose at most half of verifyTimeout.
                properties:
                  paused:
                    type: boolean
                    description: Pauses the rollout before the next node. A node that has started finishes.
                    default: false
                  verifyTimeout:
                    type: string
                    description: >-
                      Time within which a component must become healthy. Otherwise the node falls back to its
                      last good revision.
                    default: 5m
                    pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                    x-kubernetes-validations:
                    - rule: duration(self) >= duration('10s') && duration(self) <= duration('2h')
                      message: is out of range; an API server alone takes several seconds to start. Choose a duration from 10s to 2h.
                  minReadySeconds:
                    type: integer
                    format: int32
                    description: Seconds for which a component must stay healthy to count as verified.
                    default: 5
                    minimum: 0
                    maximum: 600
                  allowOutage:
                    type: boolean
                    description: >-
                      With two etcd members, a restart of one briefly stops writes. True accepts this outage;
                      false waits for a third member.
                    default: false
                  maxUnavailable:
                    type: integer
                    format: int32
                    description: >-
                      How many workers without a pool, and how many kube-proxy pods, change at a time once the first
                      one has. If absent, a tenth of them; a new kubelet program or a drain then takes one worker at a time.
                    minimum: 1
                    maximum: 1000
              controlPlane:
                type: object
                description: >-
                  Makes the operator keep a number of control-plane nodes: it promotes spares, demotes nodes, and replaces
                  a lost node. Without it, no node changes its role by itself.
                required: [replicas, sparePool]
                properties:
                  replicas:
                    type: integer
                    format: int32
                    description: Number of control-plane nodes; 1, 3, 5 or 7.
                    minimum: 1
                    maximum: 7
                  sparePool:
                    type: string
                    description: NodePool whose workers are the spares. Each of them can be given the cluster's keys.
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    maxLength: 253
                  replaceAfter:
                    type: string
                    description: How long neither the agent nor the etcd member of a node must answer before it is replaced.
                    default: 10m
                    pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
              manifests:
                type: array
                description: >-
                  Your own manifests, such as a network plugin, in the order in which the operator applies
                  them. A change of this list or of a ConfigMap restarts nothing. Objects that are no longer in any
                  manifest are deleted.
                default: []
                maxItems: 100
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [name]
                items:
                  type: object
                  description: One set of manifests.
                  required: [name, configMap]
                  properties:
                    name:
                      type: string
                      description: Name of the set. Its objects get it as the value of the label `cpctl.dev/manifests`.
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      maxLength: 63
                    configMap:
                      type: string
                      description: >-
                        Name of the ConfigMap in namespace `cpctl-system` that contains the manifests as YAML. Its keys
                        are read in the order of their names.
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      maxLength: 253
              archives:
                type: object
                description: >-
                  Which archive entries each node removes by itself. It removes entries only while its etcd
                  member is healthy and no change is in progress. It never removes the newest copy of an etcd
                  cluster or epoch that the node does not serve.
                default: {}
                x-kubernetes-validations:
                - rule: duration(self.maxAge) >= duration(self.minAge)
                  fieldPath: .maxAge
                  message: is shorter than minAge; entries younger than minAge always stay. Choose at least minAge.
                - rule: self.maxCount >= self.keep
                  fieldPath: .maxCount
                  message: is less than keep; the newest entries of each kind always stay. Choose at least keep.
                properties:
                  prune:
                    type: boolean
                    description: If false, nothing is removed automatically; use `cpctl archive prune`.
                    default: true
                  keep:
                    type: integer
                    format: int32
                    description: Number of newest entries of each kind that always stay.
                    default: 2
                    minimum: 1
                    maximum: 1000
                  maxCount:
                    type: integer
                    format: int32
                    description: Maximum number of entries of each kind. The oldest ones beyond it are removed.
                    default: 10
                    minimum: 1
                    maximum: 1000
                  minAge:
                    type: string
                    description: Entries younger than this always stay, even if the disk is short of space.
                    default: 168h
                    pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                    x-kubernetes-validations:
                    - rule: duration(self) >= duration('24h') && duration(self) <= duration('876000h')
                      message: >-
                        is out of range; the need for an archive may be noticed only after a weekend. Choose a duration from 24h to
                        876000h.
                  maxAge:
                    type: string
                    description: Entries older than this are removed.
                    default: 720h
                    pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  maxTotalBytes:
                    type: integer
                    format: int64
                    description: Maximum total size in bytes. The oldest entries beyond it are removed. 0 means no limit.
                    default: 0
                    minimum: 0
                    maximum: 1125899906842624
              metrics:
                type: object
                description: Metrics for a Prometheus that does not run on the control-plane nodes themselves.
                default: {}
                properties:
                  enabled:
                    type: boolean
                    description: >-
                      Whether each control-plane node serves its metrics over HTTPS on port 10292, to clients that the
                      API server allows to read `/metrics`. If false, metrics are on loopback only, and the nodes can't
                      copy backups from each other. A change restarts nothing.
                    default: true
              backup:
                type: object
                description: Backups on a schedule, and for each EtcdBackup object that you create. If absent, there are none.
                required: [destination]
                properties:
                  schedule:
                    type: string
                    description: >-
                      Schedule in cron format: minute, hour, day of the month, month, day of the week. If
                      neither day field begins with `*`, either of them is enough, as in crontab. One
                      missed backup is made up for. If absent, backups are made only on request.
                    pattern: ^[^ ]+( [^ ]+){4}$
                    maxLength: 128
                  paused:
                    type: boolean
                    description: >-
                      Pauses scheduled and continuous backups and drills; EtcdBackup objects that you create are still
                      carried out. A restore on other machines sets it, because the old cluster may still
                      write to the same destination. `cpctl backup resume` clears it.
                    default: false
                  drill:
                    type: object
                    description: >-
                      Scheduled drills: at each time, a node creates a backup and tests its restore from the destination. If absent,
                      drills run only on request.
                    required: [schedule]
                    properties:
                      schedule:
                        type: string
                        description: Schedule in cron format, in the backups' time zone. One missed drill is made up for.
                        pattern: ^[^ ]+( [^ ]+){4}$
                        maxLength: 128
                  timeZone:
                    type: string
                    description: >-
                      Time zone of the schedule: an IANA name.
                    default: UTC
                    pattern: ^[A-Za-z]+([A-Za-z0-9_+/-]*[A-Za-z0-9])?$
                    maxLength: 64
                  recipients:
                    type: array
                    description: >-
                      Recipients whose keys can open the bundles; any one of the keys suffices. `cpctl backup
                      keygen` creates a key.
                    default: []
                    maxItems: 16
                    items:
                      type: string
                      description: A recipient in age's format.
                      pattern: ^age1[02-9ac-hj-np-z]{58}$
                  plaintext:
                    type: boolean
                    description: If true, bundles are not encrypted. Whoever reads such a bundle controls the cluster.
                    default: false
                  compress:
                    type: boolean
                    description: If true, bundles are compressed with zstd, which takes CPU time. Segments always are.
                    default: false
                  destination:
                    type: object
                    description: Where bundles and segments are stored.
                    default: {}
                    properties: &backupDestination
                      directory:
                        type: string
                        description: >-
                          Directory on the control-plane nodes, created if it does not exist. Every
                          control-plane node gets a copy of each bundle, unless `spec.metrics.enabled` is false.
                          Segments stay on the node that wrote them, unless the nodes share the directory. A file
                          system that is mounted there later is used. The directory must not be below one of
                          cpctl, etcd or the kubelet.
                        pattern: ^(/[A-Za-z0-9._-]+){2,}$
                        maxLength: 256
                      s3:
                        type: object
                        description: >-
                          Bucket of an S3-compatible store, instead of a directory. All nodes use the same
                          bucket. It must exist.
                        required: [endpoint, bucket]
                        properties:
                          endpoint:
                            type: string
                            description: URL of the store, with a port if needed. With http, bundles must be encrypted.
                            pattern: ^https?://[A-Za-z0-9.:\[\]-]+/?$
                            maxLength: 256
                          bucket:
                            type: string
                            description: Name of the bucket.
                            pattern: ^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$
                          prefix:
                            type: string
                            description: >-
                              Folder in the bucket, without leading and trailing slashes. If absent, bundles
                              are stored at the top level.
                            pattern: ^[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+)*$
                            maxLength: 256
                          region:
                            type: string
                            description: >-
                              Region for which requests are signed. Most stores outside of public clouds
                              accept any region.
                            default: us-east-1
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            maxLength: 64
                          pathStyle:
                            type: boolean
                            description: >-
                              If true, requests go to endpoint/bucket; if false, to bucket.endpoint
                              (virtual-host style).
                            default: true
                          caBundle:
                            type: string
                            description: >-
                              PEM certificates of the CAs that verify the store's certificate. If absent,
                              agents use the CAs in cpctl's image, not those of their host, and commands use those
                              of the machine that they run on.
                            pattern: ^-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s-]+-----END CERTIFICATE-----\s*$
                            maxLength: 65536
                          credentialsSecret:
                            type: object
                            description: >-
                              Secret in the namespace cpctl-system with the credentials, in its keys
                              accessKeyID, secretAccessKey and, for temporary ones, sessionToken. The agent reads
                              it for each backup, so changes take effect at once. If absent, each node uses its
                              default profile in /root/.aws, or else the role of its instance.
                            required: [name]
                            properties:
                              name:
                                type: string
                                description: Name of the Secret.
                                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                maxLength: 253
                  additionalDestinations:
                    type: array
                    description: >-
                      Further places that get every bundle and every segment. Each has its own state and retention, and one that
                      fails holds up no other. Drills use destination.
                    maxItems: 3
                    items:
                      type: object
                      description: A directory or a bucket.
                      properties: *backupDestination
                  continuous:
                    type: object
                    description: >-
                      Stores every change of etcd in segments beside the bundles, so that any moment can be restored. `{}` turns it on.
                      Use a bucket or a shared directory: a node's own disk is lost with the node.
                    properties:
                      interval:
                        type: string
                        description: Time between two segments, from 1s to 1m. About this much is lost if all nodes are destroyed at once.
                        default: 5s
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                        maxLength: 32
                      keepFor:
                        type: string
                        description: >-
                          How far back every moment stays restorable, from 1m to 8760h. The bundles that this needs stay, whatever
                          retention says.
                        default: 24h
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                        maxLength: 32
                      events:
                        type: boolean
                        description: If true, the changes of Events are stored too. `cpctl backup log` lists them; no restore has Events.
                        default: false
                      leases:
                        type: boolean
                        description: If true, the changes of Leases are stored too. Otherwise a restored moment has those of its bundle.
                        default: false
                  retention:
                    type: object
                    description: >-
                      Which bundles stay at the destination. A bundle stays if at least one rule keeps it. If
                      all rules are 0, every bundle stays. The newest verified bundle always stays. If nodes
                      do not share a directory, the rules apply to each directory.
                    default: {}
                    properties:
                      last:
                        type: integer
                        format: int32
                        description: Number of newest bundles to keep.
                        default: 10
                        minimum: 0
                        maximum: 10000
                      hourly:
                        type: integer
                        format: int32
                        description: Number of hours for which to keep the newest bundle. Hours without a bundle don't count.
                        default: 0
                        minimum: 0
                        maximum: 10000
                      daily:
                        type: integer
                        format: int32
                        description: Number of days (UTC) for which to keep the newest bundle. Days without a bundle don't count.
                        default: 7
                        minimum: 0
                        maximum: 10000
                      weekly:
                        type: integer
                        format: int32
                        description: >-
                          Number of weeks (from Monday, UTC) for which to keep the newest bundle. Weeks
                          without a bundle don't count.
                        default: 4
                        minimum: 0
                        maximum: 10000
                      maxTotalBytes:
                        type: integer
                        format: int64
                        description: >-
                          Maximum total size in bytes of the kept bundles. The oldest ones beyond it are
                          removed. 0 means no limit.
                        default: 0
                        minimum: 0
                        maximum: 1125899906842624
              updates:
                type: object
                description: >-
                  Where the operator finds new releases, and when it installs them by itself. The versions of this spec
                  stay as they are; nodes run the later release. If absent, nodes run exactly the versions of this spec.
                required: [source, publicKeys]
                properties:
                  source:
                    type: string
                    description: >-
                      URL of the index of releases. Its signature is at the same URL with `.minisig` after it. The
                      signature protects the index, also over http. `oci://REGISTRY/REPOSITORY:TAG` names an artifact
                      with both files; credentials for it come from Secret `cpctl-system/registry-credentials`.
                    pattern: ^(https?|oci)://[^ ?#]+$
                    maxLength: 1024
                  caBundle:
                    type: string
                    description: >-
                      PEM certificates of the CAs that verify the server's certificate, instead of those that cpctl's
                      image trusts.
                    pattern: ^-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s-]+-----END CERTIFICATE-----\s*$
                    maxLength: 65536
                  publicKeys:
                    type: array
                    description: >-
                      Keys that may sign the index; any one of them suffices. To replace a key, add the new one first.
                    maxItems: 16
                    items:
                      type: string
                      description: The second line of a public key file of minisign.
                      pattern: ^RW[A-Za-z0-9+/]{54}$
                  channel:
                    type: string
                    description: Channel of the index. Only its releases are installed.
                    default: stable
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    maxLength: 63
                  automatic:
                    type: string
                    description: >-
                      Releases that the operator installs by itself. `Patch` installs later patch releases of the minor
                      versions that run. `Minor` then goes on to the next minor version, one at a time. With `None`,
                      condition UpdateAvailable only names patch releases, and an update that has not reached every
                      control-plane node is taken back.
                    default: Patch
                    enum: [None, Patch, Minor]
                  windows:
                    type: array
                    description: When updates may change nodes. If empty, at any time.
                    default: []
                    maxItems: 16
                    items:
                      type: object
                      description: A window that opens again and again.
                      required: [schedule, duration]
                      properties:
                        schedule:
                          type: string
                          description: "When it opens, in cron format: minute, hour, day of the month, month, day of the week."
                          pattern: ^[^ ]+( [^ ]+){4}$
                          maxLength: 128
                        duration:
                          type: string
                          description: >-
                            How long it stays open. An update begins only if every control-plane node has
                            `spec.rollout.verifyTimeout` before it closes. When it closes, the update finishes its node
                            and waits for the next window.
                          pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                          maxLength: 64
                        timeZone:
                          type: string
                          description: "Time zone of the schedule: an IANA name."
                          default: UTC
                          pattern: ^[A-Za-z]+([A-Za-z0-9_+/-]*[A-Za-z0-9])?$
                          maxLength: 64
                  hold:
                    type: boolean
                    description: If true, no update begins. One that is under way finishes its node and waits.
                    default: false
                  soakDuration:
                    type: string
                    description: How long a release must have been published before it is installed.
                    default: 24h
                    pattern: ^(0|([0-9]+(\.[0-9]+)?(ms|s|m|h))+)$
                    maxLength: 64
              upgrade:
                type: object
                description: Precautions for upgrades of Kubernetes.
                properties:
                  rehearse:
                    type: boolean
                    description: If true, an edit of `spec.version` is first rehearsed on a copy of the data, and waits if that finds harm.
                    default: false
                  trial:
                    type: object
                    description: >-
                      If present, a minor upgrade begins with a trial that can be undone: the new control plane emulates the previous
                      minor version, an alpha feature of Kubernetes, while kubelets, add-ons and etcd stay.
                    properties:
                      duration:
                        type: string
                        description: How long a trial runs before the operator commits it, if the cluster is healthy.
                        default: 24h
                        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                        maxLength: 64
          status:
            type: object
            description: What the operator observes.
            properties:
              conditions:
                type: array
                description: >-
                  Available, Progressing, Degraded, Upgradeable, EtcdConsistent, EndpointReachable, SpecValid, Ready,
                  Stalled and, if configured, BackupCurrent, ManifestsApplied and NodePoolsApplied, each with its reason.
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [type]
                items:
                  type: object
                  description: One condition.
                  required: [type, status]
                  properties:
                    type:
                      type: string
                      description: Name of the condition.
                    status:
                      type: string
                      description: Whether the condition holds.
                      enum: ["True", "False", Unknown]
                    reason:
                      type: string
                      description: Reason in one word, for programs.
                    message:
                      type: string
                      description: Explanation in a sentence.
                    lastTransitionTime:
                      type: string
                      format: date-time
                      description: When the status last changed.
                    observedGeneration:
                      type: integer
                      format: int64
                      description: Generation of the object for which the condition was computed.
              notices:
                type: array
                description: Risks that are no faults, such as an even number of etcd voters. They change no condition.
                items:
                  type: object
                  description: One risk.
                  required: [reason, message]
                  properties:
                    reason:
                      type: string
                      description: One word for programs.
                    message:
                      type: string
                      description: The risk and its remedy.
              observedGeneration:
                type: integer
                format: int64
                description: >-
                  Newest generation of the object that has a revision, or that is invalid (see the condition
                  SpecValid). The status of revisions and nodes refers to this generation.
              provenGeneration:
                type: integer
                format: int64
                description: >-
                  Newest generation of the object whose revision a control-plane node has verified and none has
                  given up. No worker gets the settings of a newer one.
              provenKubelet:
                type: string
                description: spec.kubelet of provenGeneration, as JSON. A node that becomes a worker starts with it.
              rollouts:
                type: array
                description: Progress of the changes that are no part of a revision.
                items:
                  type: object
                  description: The workers' settings, one pool, registries, kube-proxy, DNS or manifests.
                  properties:
                    name:
                      type: string
                      description: What changes. One of workers, pool/NAME (pool/- for nodes without a pool), registries, kube-proxy, dns and manifests.
                    phase:
                      type: string
                      description: One of rollingOut, paused, failed and complete.
                    message:
                      type: string
                      description: What the change waits for, or why it failed.
                    updated:
                      type: integer
                      format: int32
                      description: Number of nodes or pods that have the change.
                    total:
                      type: integer
                      format: int32
                      description: Number of nodes or pods that the change is for.
                    changing:
                      type: array
                      description: Nodes whose turn it is, at most 100.
                      items:
                        type: string
                        description: Name of a node.
                    observedGeneration:
                      type: integer
                      format: int64
                      description: Generation of the object for which the progress was computed.
              revisionCanaries:
                type: array
                description: Nodes that try the latest revision, or on which it has failed. An entry outlives its node.
                items:
                  type: object
                  description: One node and one change.
                  properties: &canary
                    change:
                      type: string
                      description: The rollout, such as revision, workers, registries or pool/NAME/machine.
                    id:
                      type: string
                      description: Identifies the settings that are rolled out.
                    node:
                      type: string
                      description: Name of the node.
                    uid:
                      type: string
                      description: Uid of its ControlPlaneNode.
                    since:
                      type: string
                      format: date-time
                      description: When the node got the change.
                    problem:
                      type: string
                      description: What was wrong with the node when it was last observed.
                    hasLeft:
                      type: boolean
                      description: Whether the node has left the rollout with its problem. That stops the change.
                    retry:
                      type: string
                      description: Time of the last `cpctl rollout retry` before this entry. The next one ends the entry.
              settingsCanaries:
                type: array
                description: Nodes that try settings of workers, pools or registries, or on which they have failed.
                items:
                  type: object
                  description: One node and one change.
                  properties: *canary
              renewedAt:
                type: string
                format: date-time
                description: >-
                  When the leading operator last wrote this status. It does so every ten seconds, even if
                  nothing has changed. A much older status is outdated.
              renewedBy:
                type: string
                description: Node of the operator that wrote the status.
              latestRevision:
                type: integer
                format: int64
                description: Newest revision. The number never decreases, even if revisions are deleted.
              version:
                type: string
                description: Kubernetes version that every control-plane node runs.
              endpoint:
                type: string
                description: Endpoint that the cluster uses. It follows spec.controlPlaneEndpoint when nodes reach that.
              cpctlImage:
                type: string
                description: Image of the agent and the operator that runs. Workers use it if spec.images.cpctl is absent.
              nodes:
                type: array
                description: Revision of each control-plane node.
                items:
                  type: object
                  description: One node.
                  required: [name]
                  properties:
                    name:
                      type: string
                      description: Name of the node.
                    currentRevision:
                      type: integer
                      format: int64
                      description: Revision that runs.
                    targetRevision:
                      type: integer
                      format: int64
                      description: Revision that should run.
                    ready:
                      type: boolean
                      description: Whether every component of the node is healthy.
              pooledNodes:
                type: array
                description: Pools of control-plane nodes, from which a deleted ControlPlaneNode gets its pool back.
                items:
                  type: object
                  description: One node that has a pool.
                  properties:
                    name:
                      type: string
                      description: Name of the node.
                    pool:
                      type: string
                      description: Name of its NodePool.
              etcd:
                type: object
                description: The etcd cluster.
                properties:
                  clusterId:
                    type: string
                    description: Cluster id, 16 hexadecimal digits.
                  epoch:
                    type: integer
                    format: int64
                    description: Number of bootstraps and restores of this cluster.
                  members:
                    type: array
                    description: The members.
                    items:
                      type: object
                      description: One member.
                      required: [id]
                      properties:
                        name:
                          type: string
                          description: Name of the member, which is the name of its node.
                        id:
                          type: string
                          description: Member id, 16 hexadecimal digits.
                        peerURLs:
                          type: array
                          description: URLs at which other members reach it.
                          items:
                            type: string
                            description: A URL.
                        clientURLs:
                          type: array
                          description: URLs at which clients reach it.
                          items:
                            type: string
                            description: A URL.
                        isLearner:
                          type: boolean
                          description: Whether it is a learner, which does not vote.
                        isLeader:
                          type: boolean
                          description: Whether it is the leader.
                        healthy:
                          type: boolean
                          description: Whether it answers and has raised no alarm.
                  alarms:
                    type: array
                    description: Alarms that members have raised.
                    items:
                      type: object
                      description: One alarm.
                      required: [kind]
                      properties:
                        kind:
                          type: string
                          description: NoSpace if the database has reached its quota, Corrupt if members hold different keys.
                        memberId:
                          type: string
                          description: Id of the member that raised it, 16 hexadecimal digits.
                  pending:
                    type: string
                    description: The pending membership change and what it waits for.
                  setByHand:
                    type: array
                    description: >-
                      Settings that somebody made in etcd by hand and that cpctl does not use, each with the
                      command that undoes it.
                    maxItems: 100
                    items:
                      type: string
                      description: One setting.
                  latency:
                    type: object
                    description: Latency of the voters. Rewritten when it changes substantially, and every five minutes.
                    properties:
                      observedAt:
                        type: string
                        format: date-time
                        description: When it was measured.
                      leaderMovedAt:
                        type: string
                        format: date-time
                        description: When leadership was last moved away from a slow member.
                      members:
                        type: array
                        description: The voters that answered.
                        items:
                          type: object
                          description: One voter.
                          properties:
                            name:
                              type: string
                              description: Its name.
                            id:
                              type: string
                              description: Its id, as 16 hexadecimal digits.
                            diskMilliseconds:
                              type: integer
                              format: int32
                              description: Mean time of a sync of its write-ahead log.
                            networkMilliseconds:
                              type: integer
                              format: int32
                              description: Round trip to the nearest voters that form a quorum with it.
                            stallMilliseconds:
                              type: integer
                              format: int32
                              description: Mean time for which its process keeps a request waiting; 0 if all voters do alike.
                            isSlow:
                              type: boolean
                              description: Whether it has been slow in consecutive measurements.
                  growth:
                    type: object
                    description: Present if the database reaches its quota within a day.
                    properties:
                      fullAt:
                        type: string
                        format: date-time
                        description: When it does, at its recent growth.
                      writer:
                        type: string
                        description: The field manager that writes most.
                      resource:
                        type: string
                        description: What it writes.
                      namespace:
                        type: string
                        description: Where it writes most.
                  comparison:
                    type: object
                    description: The latest comparison of the members' keys.
                    properties:
                      checkedAt:
                        type: string
                        format: date-time
                        description: When it was made.
                      revision:
                        type: integer
                        format: int64
                        description: Revision of etcd up to which all keys were hashed.
                      differing:
                        type: array
                        description: >-
                          Names of the members whose keys differ from the majority; if there is no majority,
                          all members that were compared. Empty if all are equal.
                        items:
                          type: string
                          description: A name.
                      compared:
                        type: array
                        description: Names of the voters that were compared. Nothing is known about the others.
                        items:
                          type: string
                          description: A name.
              soonestCertificateExpiry:
                type: string
                format: date-time
                description: Expiry of the certificate that expires soonest, over all nodes.
              keys:
                type: object
                description: Keys that are published to every node; absent if none was ever rotated.
                properties:
                  generation:
                    type: integer
                    format: int64
                    description: Counter that rises with every change of a key.
                  lines:
                    type: array
                    description: Keys that were ever rotated.
                    items:
                      type: object
                      description: One type of key, by fingerprint; encryption keys by name.
                      required: [name, active]
                      properties:
                        name:
                          type: string
                          description: Name as in `cpctl certs rotate`.
                        active:
                          type: string
                          description: The key that signs or encrypts.
                        next:
                          type: string
                          description: Trusted, but does not sign yet.
                        retired:
                          type: string
                          description: No longer signs, but is still trusted.
                  kmsEndpoints:
                    type: array
                    description: Sockets of the KMS plugins that encryption keys need.
                    items:
                      type: string
                      description: One socket.
              gate:
                type: object
                description: Who holds the grant to disrupt a control-plane node, and who waits. Absent while nothing does either.
                properties:
                  holder:
                    type: object
                    description: The operation that holds the grant.
                    properties: &gateEntry
                      node:
                        type: string
                        description: The node that the operation disrupts.
                      operation:
                        type: string
                        description: Rollout, Restart, Reboot, MachineTrial, Defragmentation, Removal, Repair, Restore, Adoption, Ejection, QuotaChange or RuntimeRestart.
                      reason:
                        type: string
                        description: What the node is disrupted for.
                      since:
                        type: string
                        format: date-time
                        description: When the operation got the grant, or began to wait.
                      expiresAt:
                        type: string
                        format: date-time
                        description: When the grant expires unless it is renewed.
                      waitsFor:
                        type: string
                        description: Why the operation waits.
                  waiting:
                    type: array
                    description: The operations that wait for the grant.
                    items:
                      type: object
                      description: One operation that waits.
                      properties: *gateEntry
              rotation:
                type: object
                description: The current or last rotation of a key.
                required: [id, name, step]
                properties:
                  id:
                    type: string
                    description: Id of the request.
                  name:
                    type: string
                    description: Name as in `cpctl certs rotate`.
                  generation:
                    type: integer
                    format: int64
                    description: Generation of the keys when the rotation started.
                  step:
                    type: string
                    description: Trusting, Reissuing, Dropping or Complete; Refused if the provided CA can't be used.
                  waiting:
                    type: string
                    description: What the step waits for, or why the rotation was refused.
                  since:
                    type: string
                    format: date-time
                    description: When the step started.
                  trustedAt:
                    type: string
                    format: date-time
                    description: When all nodes had accepted the next key.
                  movedAt:
                    type: string
                    format: date-time
                    description: When every node had stopped signing and encrypting with the old key.
                  startedAt:
                    type: string
                    format: date-time
                    description: When the rotation started.
                  completedAt:
                    type: string
                    format: date-time
                    description: When the rotation was complete.
              controlPlane:
                type: object
                description: Promotions, demotions and spares; absent if there are none.
                properties:
                  spares:
                    type: integer
                    format: int32
                    description: Number of spares that could be promoted now.
                  promoting:
                    type: array
                    description: Nodes that are being promoted.
                    items:
                      type: string
                      description: Name of a node.
                  pending:
                    type: string
                    description: What the operator waits for before its next change of a role.
                  replaced:
                    type: array
                    description: Nodes that the operator has given up in the last 24 hours, oldest first.
                    items:
                      type: object
                      description: One node.
                      properties:
                        name:
                          type: string
                          description: Name of the node.
                        reason:
                          type: string
                          description: Lost, or PromotionFailed.
                        at:
                          type: string
                          format: date-time
                          description: When the node was given up.
              rotated:
                type: object
                description: When each key was last rotated, by name as in `cpctl certs rotate`.
                additionalProperties:
                  type: string
                  format: date-time
              backup:
                type: object
                description: State of the backups; absent if none are configured.
                properties:
                  lastVerifiedAt:
                    type: string
                    format: date-time
                    description: When the newest verified backup started. Later writes are in no backup.
                  holders:
                    type: array
                    description: >-
                      Control-plane nodes whose disks have the newest verified backup. Absent if a bucket or a network
                      file system has it.
                    items:
                      type: string
                      description: Name of a node.
                  lastVerified:
                    type: object
                    description: The newest verified backup.
                    required: [name]
                    properties:
                      name:
                        type: string
                        description: Name of its EtcdBackup.
                      node:
                        type: string
                        description: Node that created it.
                      location:
                        type: string
                        description: Its destination.
                      file:
                        type: string
                        description: Its file name at the destination.
                      revision:
                        type: integer
                        format: int64
                        description: etcd revision of the data.
                      sizeBytes:
                        type: integer
                        format: int64
                        description: Size of the bundle.
                  nextAt:
                    type: string
                    format: date-time
                    description: When the next backup is due.
                  staleAt:
                    type: string
                    format: date-time
                    description: >-
                      When the newest verified backup becomes too old, because a complete interval of the
                      schedule was missed.
                  failures:
                    type: integer
                    format: int32
                    description: Failed attempts since the newest verified backup.
                  message:
                    type: string
                    description: Why the last attempt failed.
                  drill:
                    type: object
                    description: State of the drills; absent if none is scheduled and none has run.
                    properties:
                      lastPassedAt:
                        type: string
                        format: date-time
                        description: When the last successful drill ended.
                      lastPassed:
                        type: string
                        description: Name of the EtcdBackup whose bundle the last successful drill restored.
                      nextAt:
                        type: string
                        format: date-time
                        description: When the next drill is due.
                      overdueAt:
                        type: string
                        format: date-time
                        description: >-
                          When the last successful drill becomes too old, because a complete interval of the
                          schedule was missed.
                      failures:
                        type: integer
                        format: int32
                        description: Failed drills since the last successful one.
                      message:
                        type: string
                        description: What the last drill compared, or why it failed.
                  copies:
                    type: array
                    description: State of each of spec.backup.additionalDestinations.
                    items:
                      type: object
                      description: One destination.
                      required: [location]
                      properties:
                        location:
                          type: string
                          description: Directory or s3:// URL.
                        lastVerifiedAt:
                          type: string
                          format: date-time
                          description: When the newest backup started that was verified there.
                        message:
                          type: string
                          description: Why the newest backup is not there.
                  writer:
                    type: object
                    description: Who writes the continuous backup; absent if there is none, or it is paused.
                    required: [node, since]
                    properties:
                      node:
                        type: string
                        description: Node whose agent writes the segments.
                      since:
                        type: string
                        format: date-time
                        description: Since when some node has been assigned without a pause.
              continuousBackup:
                type: object
                description: How far etcd's changes are stored, as the writer reports every 30 seconds; absent without spec.backup.continuous.
                required: [node]
                properties:
                  node:
                    type: string
                    description: Node that reports.
                  diskFull:
                    type: boolean
                    description: If true, that node has no room for segments, and the operator assigns another.
                  destinations:
                    type: array
                    description: State of the segments at each destination.
                    items:
                      type: object
                      description: One destination.
                      required: [location]
                      properties:
                        location:
                          type: string
                          description: Directory or s3:// URL.
                        storedAt:
                          type: string
                          format: date-time
                          description: Every write before this time can be restored. Absent if none can.
                        revision:
                          type: integer
                          format: int64
                          description: Last etcd revision in a stored segment.
                        message:
                          type: string
                          description: Why changes are not stored.
                        needsBundle:
                          type: string
                          description: Why the writer asks the operator for a new bundle.
                        spans:
                          type: array
                          description: Newest five spans within keepFor in which every moment can be restored, oldest first.
                          items:
                            type: object
                            description: One span, as the writers have stored it.
                            required: [from, until]
                            properties:
                              from:
                                type: string
                                format: date-time
                                description: First moment.
                              until:
                                type: string
                                format: date-time
                                description: Last moment.
                              revision:
                                type: integer
                                format: int64
                                description: etcd revision of the last moment.
                              node:
                                type: string
                                description: Node that wrote the end of the span.
              updates:
                type: object
                description: Releases that the operator knows, and the one that it has chosen; absent without spec.updates.
                properties:
                  source:
                    type: string
                    description: URL of the index that the other fields are about.
                  sequence:
                    type: integer
                    format: int64
                    description: Sequence number of the newest index that was accepted. Older ones are refused.
                  lastLookAt:
                    type: string
                    format: date-time
                    description: >-
                      When the operator last accepted an index; before the first, since when it looks for one.
                  available:
                    type: object
                    description: Release that can be installed; absent if there is none.
                    properties:
                      name:
                        type: string
                        description: Name of the release.
                      kubernetes:
                        type: string
                        description: Its version of Kubernetes.
                      etcd:
                        type: string
                        description: Its version of etcd.
                      cpctl:
                        type: string
                        description: Its version of cpctl.
                      securityFixes:
                        type: array
                        description: Vulnerabilities that it corrects.
                        items:
                          type: string
                          description: Identifier of a vulnerability.
                      images:
                        type: array
                        description: Its pinned images.
                        items:
                          type: string
                          description: A component and its digest.
                  blocked:
                    type: object
                    description: What prevents the update; absent if nothing does.
                    properties:
                      reason:
                        type: string
                        description: Reason of condition UpdateBlocked.
                      message:
                        type: string
                        description: Everything that prevents it.
                  missingSecurityFixes:
                    type: array
                    description: Vulnerabilities of the running versions that a later patch release corrects.
                    items:
                      type: string
                      description: Identifier of a vulnerability.
                  target:
                    type: object
                    description: Release whose versions nodes run if they are later than those of the spec.
                    properties: &updateTarget
                      name:
                        type: string
                        description: Name of the release.
                      kubernetes:
                        type: string
                        description: Its version of Kubernetes.
                      etcd:
                        type: string
                        description: Its version of etcd.
                      images:
                        type: array
                        description: Digests of its images.
                        items:
                          type: string
                          description: A component, and the digest of its image.
                      setAt:
                        type: string
                        format: date-time
                        description: When the operator chose it.
                      cpctlImage:
                        type: string
                        description: Image of agent and operator.
                      kubeletTag:
                        type: string
                        description: Version that kubelets keep, because those of the release failed.
                      verified:
                        type: integer
                        format: int32
                        description: >-
                          How many control-plane nodes, and then kubelets, had changed when the cluster last passed its
                          verification.
                      knownProblems:
                        type: array
                        description: Checks that failed before any node had changed. They do not count against the release.
                        items:
                          type: string
                          description: A check, and the node on which it failed.
                      completedAt:
                        type: string
                        format: date-time
                        description: When every control-plane node ran it.
                      finishedAt:
                        type: string
                        format: date-time
                        description: When the kubelets had followed.
                  previous:
                    type: object
                    description: Release to which nodes return if the target fails.
                    properties: *updateTarget
                  failed:
                    type: array
                    description: Releases that failed in this cluster.
                    items:
                      type: object
                      description: A failed release.
                      properties:
                        name:
                          type: string
                          description: Name of the release.
                        at:
                          type: string
                          format: date-time
                          description: When it failed.
                        message:
                          type: string
                          description: Node and cause.
                        retryAt:
                          type: string
                          format: date-time
                          description: When it is tried again, if an image or package may only have been missing.
              upgrade:
                type: object
                description: The latest rehearsal and trial of an upgrade.
                properties:
                  rehearsal:
                    type: object
                    description: The latest rehearsal on a copy of the data.
                    properties:
                      version:
                        type: string
                        description: Release that was rehearsed.
                      from:
                        type: string
                        description: Release that it was compared with.
                      specHash:
                        type: string
                        description: Identifies the rehearsed settings.
                      phase:
                        type: string
                        description: Running, Passed, Harmful, Failed if it could not be done, or Skipped after five failures.
                      node:
                        type: string
                        description: Node that ran it.
                      startedAt:
                        type: string
                        format: date-time
                        description: When it began.
                      finishedAt:
                        type: string
                        format: date-time
                        description: When it ended.
                      message:
                        type: string
                        description: The result in words.
                      findings:
                        type: array
                        description: The first differences.
                        items:
                          type: object
                          description: A difference.
                          properties:
                            kind:
                              type: string
                              description: Kind of difference.
                            harmful:
                              type: boolean
                              description: Whether it holds the upgrade.
                            object:
                              type: string
                              description: What it affects.
                            message:
                              type: string
                              description: What would happen.
                  trial:
                    type: object
                    description: The latest trial of a minor version.
                    properties:
                      version:
                        type: string
                        description: Release on trial.
                      from:
                        type: string
                        description: Release to which an undo returns.
                      emulatedVersion:
                        type: string
                        description: Minor version that is emulated.
                      phase:
                        type: string
                        description: RollingOut, Running, Committing, Committed, Undoing or Undone.
                      startedAt:
                        type: string
                        format: date-time
                        description: When it began.
                      endsAt:
                        type: string
                        format: date-time
                        description: When the operator commits it, if the cluster is healthy.
                      message:
                        type: string
                        description: What it waits for, or why it ended.
                      etcd:
                        type: string
                        description: Version of etcd before the trial.
                      runningSince:
                        type: string
                        format: date-time
                        description: Since when every control-plane node runs the release.
                      knownProblems:
                        type: array
                        description: Checks of `cpctl verify` that failed before the trial.
                        items:
                          type: string
                          description: A check, and the node on which it failed.
                      rejected:
                        type: boolean
                        description: If true, the release was undone and is not tried again until another version has been asked for.
  # Stored, and requested by cpctl itself; docs/decisions/api-versions.md says why.
  - name: v1alpha1
    served: true
    storage: true
    subresources: *subresources
    additionalPrinterColumns: *columns
    schema: *schema
