apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: controlplanenodes.cpctl.dev
spec:
  group: cpctl.dev
  scope: Cluster
  names:
    kind: ControlPlaneNode
    listKind: ControlPlaneNodeList
    plural: controlplanenodes
    singular: controlplanenode
    shortNames: [cpn]
    categories: [cpctl]
  versions:
  - name: v1beta1
    served: true
    storage: false
    subresources: &subresources
      status: {}
    additionalPrinterColumns: &columns
    - name: Role
      type: string
      jsonPath: .spec.role
    - name: IP
      type: string
      jsonPath: .spec.ip
    - name: Pool
      type: string
      description: NodePool to which the node belongs.
      priority: 1
      jsonPath: .spec.pool
    - name: Target
      type: integer
      description: Revision that should run.
      jsonPath: .spec.targetRevision
    - name: Current
      type: integer
      description: Revision that runs.
      jsonPath: .status.currentRevision
    - name: Failed
      type: integer
      description: Revision that failed on the node.
      jsonPath: .status.failedRevision
    - name: Phase
      type: string
      jsonPath: .status.phase
    - name: Etcd
      type: string
      description: Id of the node's etcd member.
      priority: 1
      jsonPath: .status.etcd.memberId
    - name: Agent
      type: string
      description: Version of the node's agent.
      priority: 1
      jsonPath: .status.agentVersion
    - name: Heartbeat
      type: date
      description: When the agent reported last.
      priority: 1
      jsonPath: .status.lastHeartbeat
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    schema: &schema
      openAPIV3Schema:
        type: object
        description: >-
          ControlPlaneNode is one node that cpctl manages. The operator writes which revision it should run,
          and its agent reports which one it runs.
        required: [spec]
        properties:
          apiVersion:
            type: string
            description: cpctl.dev/v1beta1, or cpctl.dev/v1alpha1 with the same fields.
          kind:
            type: string
            description: ControlPlaneNode
          metadata:
            type: object
          spec:
            type: object
            description: What the node should run.
            properties:
              targetRevision:
                type: integer
                format: int64
                description: Revision that the node should run; 0 for none yet.
                default: 0
                minimum: 0
              role:
                type: string
                description: Whether the node is a control-plane node or a worker.
                default: control-plane
                enum: [control-plane, worker]
              desiredRole:
                type: string
                description: >-
                  Requests a promotion, which gives the node the cluster's keys, or a demotion. Set by `cpctl node promote`
                  and `demote`. The operator removes it when the node works in that role.
                enum: [control-plane, worker]
              ip:
                type: string
                description: Address at which the node's components listen and are reached.
                default: ""
                pattern: ^[0-9a-fA-F:.]*$
                maxLength: 45
              retry:
                type: integer
                format: int32
                description: Raise this number to make the agent retry a failed target revision.
                minimum: 0
                maximum: 1000000
              leave:
                type: boolean
                description: Removes the node from the cluster. Set by `cpctl node remove`; it can't be undone.
              evict:
                type: boolean
                description: >-
                  With `leave`: the node may be compromised. It is barred from the cluster, and every key that
                  it held is rotated. Set by `cpctl node remove --evict`.
              replacedBy:
                type: string
                description: >-
                  Name of the node that replaces this one. This node leaves when the other one votes in etcd,
                  or at once if its own member does not answer.
                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                maxLength: 253
              restart:
                type: object
                description: Components to restart, one after the other. Set by `cpctl node restart`.
                required: [id]
                properties:
                  id:
                    type: string
                    description: Id of the request. The agent carries out each request once.
                    pattern: ^[A-Za-z0-9]+$
                    maxLength: 63
                  components:
                    type: array
                    description: Components to restart; all if empty.
                    maxItems: 10
                    items:
                      type: string
                      description: A component.
                      enum: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler, cpctl-operator, cpctl-agent]
              reboot:
                type: object
                description: >-
                  Drains and reboots the node. Set by `cpctl node reboot` or by the operator, which removes it
                  when the node is back.
                required: [id]
                properties:
                  id:
                    type: string
                    description: Id of the request. The machine reboots once for each.
                    pattern: ^[A-Za-z0-9]+$
                    maxLength: 63
                  skipDrain:
                    type: boolean
                    description: Evicts no pod.
                  configuration:
                    type: string
                    description: Id of the machine configuration that needs the reboot.
                    pattern: ^[A-Za-z0-9]+$
                    maxLength: 63
              drain:
                type: object
                description: Set by the operator while it keeps the node cordoned.
                properties:
                  reason:
                    type: string
                    description: What the node is drained for.
                    pattern: ^[^\x00]*$
                  since:
                    type: string
                    description: When the drain began.
                    format: date-time
                  state:
                    type: string
                    description: Blocked means that pods are left after the timeout.
                    enum: [Evicting, Blocked, Done]
                  pods:
                    type: array
                    description: Pods that have yet to go.
                    items:
                      type: string
                      description: Uid of a pod.
                      pattern: ^[^ ,=]+$
                  message:
                    type: string
                    description: Which pods stay, and why.
                    pattern: ^[^\x00]*$
              allowedRestart:
                type: string
                description: >-
                  Id of the restart, reboot or machine configuration that the operator has approved, one
                  control-plane node at a time. The agent carries out no other.
                pattern: ^[A-Za-z0-9]+$
                maxLength: 63
              registerNode:
                type: string
                description: >-
                  Set by the operator when the node's Node was deleted while its agent reports. The agent
                  restarts the kubelet once, which recreates the Node.
                pattern: ^[A-Za-z0-9]+$
                maxLength: 63
              renewCertificates:
                type: object
                description: Certificates to renew before they are due. Set by `cpctl certs renew`.
                required: [id]
                properties:
                  id:
                    type: string
                    description: Id of the request. The agent carries out each request once.
                    pattern: ^[A-Za-z0-9]+$
                    maxLength: 63
                  names:
                    type: array
                    description: Names of the certificates, as in status; if empty, all that the agent renews.
                    maxItems: 100
                    items:
                      type: string
                      description: Name of a certificate.
                      pattern: ^[a-z0-9]([-a-z0-9/]*[a-z0-9])?$
                      maxLength: 63
              pool:
                type: string
                description: Name of the NodePool to which the node belongs. Set by `cpctl node pool`; absent for none.
                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                maxLength: 253
              workerSettings:
                type: string
                description: >-
                  A worker's next settings from the ControlPlane, as JSON. Set by the operator when it is the
                  worker's turn, and removed when the worker runs them.
                pattern: ^\{.*\}$
              poolKubelet:
                type: string
                description: >-
                  Kubelet settings from the node's pool and the image of its kubelet, as JSON. Set by the operator
                  when it is the node's turn.
                pattern: ^\{.*\}$
              poolRegistries:
                type: string
                description: Mirrors and CAs of registries from the node's pool, as JSON. Set by the operator.
                pattern: ^\[.*\]$
              poolMachine:
                type: object
                description: Configuration of the machine. Set by the operator when it is the node's turn.
                required: [id, configuration]
                properties:
                  id:
                    type: string
                    description: Id of the configuration.
                    pattern: ^[A-Za-z0-9]+$
                    maxLength: 63
                  configuration:
                    type: string
                    description: The configuration as JSON.
                    pattern: ^\{.*\}$
                  secrets:
                    type: string
                    description: Files from Secrets, encrypted to the node.
                    pattern: ^\{.*\}$
                  sealedTo:
                    type: string
                    description: The key that they are encrypted to.
                    pattern: ^[^\x00]*$
              poolLabels:
                type: array
                description: Keys of the labels that the operator keeps on the Node for the pool.
                items:
                  type: string
                  description: Key of a label.
                  pattern: ^[^ ,=]+$
                  maxLength: 317
              poolTaints:
                type: array
                description: Taints that the operator keeps on the Node for the pool, as key:effect.
                items:
                  type: string
                  description: A taint.
                  pattern: ^[^ ,=]+$
                  maxLength: 350
          status:
            type: object
            description: What the node's agent reports.
            properties:
              currentRevision:
                type: integer
                format: int64
                description: Revision that runs.
              lastGoodRevision:
                type: integer
                format: int64
                description: Newest revision that was verified on this node. The node falls back to it.
              failedRevision:
                type: integer
                format: int64
                description: Revision that failed on this node.
              highestRevision:
                type: integer
                format: int64
                description: >-
                  Highest revision that was ever assigned to the node, as recorded on its disk. Its number is
                  never used for another revision.
              failureReason:
                type: string
                description: Why the revision failed, with the container's exit code and last log lines.
              missingImage:
                type: string
                description: Image of a static pod that could not be pulled, if that is why the revision failed.
              phase:
                type: string
                description: What the agent is doing.
              components:
                type: array
                description: The node's components.
                items:
                  type: object
                  description: One component.
                  required: [name]
                  properties:
                    name:
                      type: string
                      description: Name of the component, such as kube-apiserver.
                    revision:
                      type: integer
                      format: int64
                      description: Revision of the running container.
                    ready:
                      type: boolean
                      description: Whether its health endpoint reports that it is ready.
                    restarts:
                      type: integer
                      format: int32
                      description: How often its container has restarted.
                    message:
                      type: string
                      description: What is wrong; absent if nothing is.
              etcd:
                type: object
                description: The node's etcd member.
                properties:
                  memberId:
                    type: string
                    description: Member id, 16 hexadecimal digits.
                  clusterId:
                    type: string
                    description: Cluster id, 16 hexadecimal digits.
                  epoch:
                    type: integer
                    format: int64
                    description: Epoch of the cluster to which its data belongs.
                  wantsToJoin:
                    type: boolean
                    description: The node is ready to become a member.
                  wantsToLeave:
                    type: boolean
                    description: The node requests the removal of its member.
                  peerURL:
                    type: string
                    description: URL at which other members will reach it.
                  dbSize:
                    type: integer
                    format: int64
                    description: Size of its database in bytes.
                  raftIndex:
                    type: integer
                    format: int64
                    description: Its position in the raft log.
                  receivedBytes:
                    type: integer
                    format: int64
                    description: Bytes of its database and of an incoming snapshot, while it does not vote or answer.
              certificates:
                type: array
                description: The node's certificates, including CAs.
                maxItems: 100
                items:
                  type: object
                  description: One certificate.
                  required: [name]
                  properties:
                    name:
                      type: string
                      description: Name of its file, without suffix.
                    path:
                      type: string
                      description: >-
                        File that contains it: a certificate, a bundle or a kubeconfig.
                    subject:
                      type: string
                      description: Distinguished name of its subject.
                    names:
                      type: array
                      description: Host names and IP addresses for which it is valid.
                      items:
                        type: string
                        description: A host name or an address.
                    issuer:
                      type: string
                      description: Distinguished name of its issuer.
                    notBefore:
                      type: string
                      format: date-time
                      description: When it becomes valid.
                    notAfter:
                      type: string
                      format: date-time
                      description: When it expires.
                    renewAt:
                      type: string
                      format: date-time
                      description: When its renewal is due.
                    renewedBy:
                      type: string
                      description: Who renews it; absent if it is renewed only on request.
                    served:
                      type: boolean
                      description: For a server certificate, whether the server already presents this one.
                    fingerprint:
                      type: string
                      description: SHA-256 of the certificate, in hexadecimal.
                    signedBy:
                      type: string
                      description: SHA-256 of the certificate of the CA that signed it, in hexadecimal.
              strayManifests:
                type: array
                description: Unexpected files in the static pod directory. The kubelet runs them, whatever their suffix.
                items:
                  type: string
                  description: A file's name.
              keys:
                type: object
                description: Keys that the node uses; absent if none was ever rotated.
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
                      description: One type of key, by fingerprint.
                      required: [name, active]
                      properties:
                        name:
                          type: string
                          description: Name as in `cpctl certs rotate`.
                        active:
                          type: string
                          description: The key that signs.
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
              endpoints:
                type: array
                description: Whether this node reaches the API at the cluster's endpoint and, during a move, at the requested one.
                items:
                  type: object
                  description: One endpoint.
                  required: [endpoint]
                  properties:
                    endpoint:
                      type: string
                      description: Its host and port.
                    problem:
                      type: string
                      description: Why no ready API server answers; absent if one does.
                    fingerprint:
                      type: string
                      description: SHA-256 of the server's certificate. Only set for a requested endpoint.
              unreachableApiServers:
                type: array
                description: API servers of other control-plane nodes that this node does not reach. Empty for workers.
                items:
                  type: object
                  description: One API server.
                  required: [endpoint]
                  properties:
                    endpoint:
                      type: string
                      description: Its address and port.
                    problem:
                      type: string
                      description: Why the last request failed.
                    fingerprint:
                      type: string
                      description: Never set in this list.
              kmsPlugins:
                type: array
                description: KMS plugins that the API server of this node needs, or will need. Not set for workers.
                items:
                  type: object
                  description: One plugin.
                  required: [endpoint]
                  properties:
                    endpoint:
                      type: string
                      description: Its socket.
                    keyId:
                      type: string
                      description: The KMS key that it encrypts with; absent if it does not answer.
                    problem:
                      type: string
                      description: Why API servers can't use it.
              restarted:
                type: string
                description: Id of the last restart request that was carried out.
              registeredNode:
                type: string
                description: Last registerNode that was carried out.
              renewedCertificates:
                type: string
                description: Id of the last renewal request that was carried out.
              workerSettingsId:
                type: string
                description: Identifies the settings from the ControlPlane that a worker has committed.
              pendingWorkerSettingsId:
                type: string
                description: Identifies the settings from the ControlPlane that a worker is applying or has given up.
              poolKubeletId:
                type: string
                description: >-
                  Identifies the settings in spec.poolKubelet with which the kubelet runs; absent if there are
                  none, and while the node changes.
              kubelet:
                type: object
                description: The program that the node's kubelet was started from.
                properties:
                  version:
                    type: string
                    description: Version of the program.
                  image:
                    type: string
                    description: Image from which cpctl took the program; absent for the machine's own.
              machine:
                type: object
                description: How far the machine is with its configuration.
                properties:
                  id:
                    type: string
                    description: Id of the configuration to which the phase refers.
                    # The operator copies this and sealingKey into the spec. What the spec refuses would stop every pool.
                    pattern: ^[A-Za-z0-9]+$
                    maxLength: 63
                  phase:
                    type: string
                    description: Applying, RebootRequired, Verifying, Applied, FallingBack, Failed or Unavailable.
                  message:
                    type: string
                    description: Why the configuration failed, or what the machine waits for.
                  drift:
                    type: array
                    description: How the machine differs from its configuration.
                    items:
                      type: string
                      description: One difference.
                  corrected:
                    type: string
                    description: When drift was last corrected, and what.
                  rebooted:
                    type: string
                    description: Id of the last reboot after which the node was healthy again.
                  sealingKey:
                    type: string
                    description: Public key to which the operator encrypts files from Secrets.
                    pattern: ^[^\x00]*$
                    maxLength: 1024
                  updates:
                    type: object
                    description: What the machine found when it last checked for updates; absent unless its pool has `machine.updates`.
                    properties:
                      id:
                        type: string
                        description: Id of the pending packages with their versions; absent until they are known and downloaded.
                        # The operator copies this into the spec, too.
                        pattern: ^[A-Za-z0-9]+$
                        maxLength: 32
                      kernel:
                        type: string
                        description: Release of the running kernel.
                      pending:
                        type: integer
                        format: int32
                        description: Number of packages that have an update.
                      packages:
                        type: string
                        description: Names of the first ten of them.
                      rebootPending:
                        type: boolean
                        description: Whether an installed package asks for a reboot.
                      problem:
                        type: string
                        description: Why the check failed, or is incomplete.
                      failure:
                        type: string
                        description: Why the last installation failed. It stays until the node is healthy after another one.
              duplicate:
                type: object
                description: A second machine with this node's identity, such as a clone of its disks; absent if there is none.
                properties:
                  address:
                    type: string
                    description: The second machine's address. The first one has `spec.ip`.
                  bootId:
                    type: string
                    description: The second machine's boot id, if it has the same address as the first.
                  problem:
                    type: string
                    description: Why the second machine can't stop its pods.
                  seenAt:
                    type: string
                    format: date-time
                    description: When the second machine was last seen.
              bootId:
                type: string
                description: Random id of the reporting machine's current boot, as in its `/run/cpctl/boot-id`.
              registriesId:
                type: string
                description: Identifies the credentials, mirrors and CAs of registries that the node uses.
              failedRegistriesId:
                type: string
                description: Identifies the registry settings that the node has given up; `registryProblem` says why.
              registryProblem:
                type: string
                description: >-
                  Why the node's containerd does not use everything in `spec.registries` of the ControlPlane and
                  the node's pool; absent if it does, or does not tell.
              virtualIP:
                type: object
                description: State of the virtual address on this node; absent without `spec.virtualIP` of the ControlPlane.
                properties:
                  held:
                    type: boolean
                    description: Whether the node has the address.
                  problem:
                    type: string
                    description: Why the node can't take the address, or may lose it.
              address:
                type: string
                description: Current address of the node, as its agent found it. The operator copies a changed address to spec.ip.
              role:
                type: string
                description: Role in which the agent works. It differs from spec.role during a promotion or demotion.
              signers:
                type: object
                description: The private keys of the cluster on this control-plane node's disk.
                properties:
                  generation:
                    type: integer
                    format: int64
                    description: Number of key rotations; absent if the keys are not usable.
                  authority:
                    type: string
                    description: SHA-256 of the certificate of the cluster CA that signs; absent if the keys are not usable.
                  problem:
                    type: string
                    description: Why the keys are not usable.
              operator:
                type: object
                description: State of the operator on this node, as the operator reports it.
                properties:
                  leads:
                    type: boolean
                    description: Whether it leads and runs the controllers.
                  problem:
                    type: string
                    description: What prevents it from leading, or from working while it leads.
                  failures: &failures
                    type: array
                    description: Activities that have failed for 30 seconds or hang, oldest first; at most five.
                    items:
                      type: object
                      description: One failing activity.
                      properties:
                        activity:
                          type: string
                          description: What the process tries to do.
                        error:
                          type: string
                          description: Text of the latest error.
                        remedy:
                          type: string
                          description: What an administrator can do.
                        isApiError:
                          type: boolean
                          description: Whether the error is that of a request to the API server.
                        isNotice:
                          type: boolean
                          description: Whether the cluster works despite the failure, so that it is a notice and no problem.
                        since:
                          type: string
                          format: date-time
                          description: When the activity began to fail.
              agentVersion:
                type: string
                description: Version of the agent.
              cgroupVersion:
                type: integer
                format: int32
                description: The machine's version of control groups, 1 or 2.
              capabilities:
                type: object
                description: >-
                  Features of the agent that agents of earlier releases lack. Revisions use only what every
                  control-plane agent supports.
                properties:
                  names:
                    type: array
                    description: Names of the features, sorted. Their meaning never changes.
                    maxItems: 100
                    items:
                      type: string
                      description: One feature.
                  agentVersion:
                    type: string
                    description: >-
                      Version of the agent that reported the features. If status.agentVersion differs, the
                      current agent does not report features and counts as having none.
              diagnostics:
                type: object
                description: How old the facts in this status are, and what keeps failing in the agent.
                properties:
                  reportedAt:
                    type: string
                    format: date-time
                    description: >-
                      Heartbeat with which the diagnostics were sent. If status.lastHeartbeat differs, the current
                      agent does not report diagnostics.
                  observedAt:
                    type: string
                    format: date-time
                    description: When the agent last observed the node; absent if it has not since it started.
                  facts:
                    type: array
                    description: Ages of the facts that are observed apart from the rest.
                    items:
                      type: object
                      description: The age of one field of the status.
                      properties:
                        name:
                          type: string
                          description: Name of the field.
                        observedAt:
                          type: string
                          format: date-time
                          description: When the agent last observed it; absent if it has not since it started.
                        isOutdated:
                          type: boolean
                          description: Whether the observation is overdue, so that the fact is unknown.
                  failures: *failures
              lastHeartbeat:
                type: string
                format: date-time
                description: When the agent last reported.
  # Stored, and requested by cpctl itself; docs/decisions/api-versions.md says why.
  - name: v1alpha1
    served: true
    storage: true
    subresources: *subresources
    additionalPrinterColumns: *columns
    schema: *schema
