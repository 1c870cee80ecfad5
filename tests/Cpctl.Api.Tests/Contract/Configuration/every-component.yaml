apiVersion: cpctl.dev/v1beta1
kind: ControlPlane
metadata:
  name: cluster
spec:
  version: v1.36.2
  kubelet:
    maxPods: 250
    podsPerCore: 0
    podPidsLimit: 4096
    cpuManagerPolicy: static
    cpuManagerPolicyOptions: {full-pcpus-only: "true"}
    cpuManagerReconcilePeriod: 10s
    topologyManagerPolicy: best-effort
    topologyManagerScope: pod
    memoryManagerPolicy: None
    reservedSystemCPUs: "0"
    kubeReserved: {cpu: 200m, memory: 300Mi, ephemeral-storage: 1Gi, pid: "1000"}
    evictionHard: {memory.available: 5%, nodefs.available: 10%, nodefs.inodesFree: 5%, imagefs.available: 15%, pid.available: "500"}
    evictionSoft: {memory.available: 500Mi}
    evictionSoftGracePeriod: {memory.available: 1m30s}
    evictionMinimumReclaim: {memory.available: "0"}
    evictionPressureTransitionPeriod: 5m
    enforceNodeAllocatable: [pods]
    shutdownGracePeriod: 30s
    shutdownGracePeriodCriticalPods: 10s
    containerLogMaxSize: 50Mi
    containerLogMaxFiles: 3
    imageGCHighThresholdPercent: 80
    imageGCLowThresholdPercent: 70
    imageMinimumGCAge: 2m0s
    memorySwap: {swapBehavior: LimitedSwap}
    failSwapOn: false
    serializeImagePulls: false
    maxParallelImagePulls: 5
    seccompDefault: true
    tlsMinVersion: VersionTLS12
    hairpinMode: hairpin-veth
    allowedUnsafeSysctls: [net.core.somaxconn]
    featureGates: {KubeletCrashLoopBackOffMax: true}
    crashLoopBackOff: {maxContainerRestartPeriod: 60s}
    userNamespaces: {idsPerPod: 65536}
    logging:
      format: text
      verbosity: 2
      flushFrequency: 5s
      vmodule: [{filePattern: kuberuntime*, verbosity: 4}]
      options: {json: {infoBufferSize: "0"}}
    tracing: {endpoint: "localhost:4317", samplingRatePerMillion: 100}
    registerWithTaints: [{key: example.org/dedicated, value: infra, effect: NoSchedule}]
    authentication: {webhook: {cacheTTL: 2m}}
    authorization: {webhook: {cacheAuthorizedTTL: 5m, cacheUnauthorizedTTL: 30s}}
  scheduler:
    configuration:
      parallelism: 16
      percentageOfNodesToScore: 50
      podMaxBackoffSeconds: 20
      clientConnection: {qps: 50.5, burst: 100}
      profiles:
      - schedulerName: default-scheduler
        percentageOfNodesToScore: 0
        plugins:
          score:
            disabled: [{name: NodeResourcesBalancedAllocation}]
            enabled: [{name: ImageLocality, weight: 3}]
          multiPoint: {enabled: [{name: NodeResourcesFit, weight: 2}]}
        pluginConfig:
        - name: NodeResourcesFit
          args:
            scoringStrategy:
              type: RequestedToCapacityRatio
              resources: [{name: cpu, weight: 2}, {name: memory, weight: 1}]
              requestedToCapacityRatio: {shape: [{utilization: 0, score: 0}, {utilization: 100, score: 10}]}
        - name: PodTopologySpread
          args:
            defaultingType: List
            defaultConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway}]
        - name: NodeAffinity
          args:
            addedAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                nodeSelectorTerms: [{matchExpressions: [{key: example.org/pool, operator: In, values: [blue]}]}]
        - name: InterPodAffinity
          args: {hardPodAffinityWeight: 5}
      extenders:
      - urlPrefix: https://extender.example.org
        filterVerb: filter
        httpTimeout: 5s
        enableHTTPS: true
        tlsConfig: {insecure: true}
        ignorable: true
        managedResources: [{name: example.org/gpu, ignoredByScheduler: true}]
  kubeProxy:
    config:
      metricsBindAddress: 0.0.0.0:10249
      nodePortAddresses: [10.0.0.0/8]
      iptables: {minSyncPeriod: 1s, syncPeriod: 30s, localhostNodePorts: false}
      ipvs: {scheduler: rr, strictARP: true, excludeCIDRs: []}
      nftables: {syncPeriod: 30s}
      conntrack: {maxPerCore: 32768, min: 131072, tcpEstablishedTimeout: 24h, udpTimeout: 30s}
      detectLocalMode: BridgeInterface
      detectLocal: {bridgeInterface: cni0}
      logging: {verbosity: 2}
  apiServer:
    enableAdmissionPlugins: [EventRateLimit, PodNodeSelector]
    auditPolicy:
      apiVersion: audit.k8s.io/v1
      kind: Policy
      omitStages: [RequestReceived]
      omitManagedFields: true
      rules:
      - level: RequestResponse
        verbs: [create, update, patch, delete]
        resources: [{group: apps, resources: [deployments], resourceNames: [web]}]
        namespaces: [production]
      - level: None
        users: [system:kube-proxy]
        userGroups: [system:nodes]
        nonResourceURLs: [/healthz*]
        omitStages: [ResponseStarted]
      - level: Metadata
    admissionConfiguration:
      apiVersion: apiserver.config.k8s.io/v1
      kind: AdmissionConfiguration
      plugins:
      - name: PodSecurity
        configuration:
          apiVersion: pod-security.admission.config.k8s.io/v1
          kind: PodSecurityConfiguration
          defaults: {enforce: baseline, enforce-version: latest, audit: restricted, audit-version: latest, warn: restricted, warn-version: latest}
          exemptions: {usernames: [], runtimeClasses: [], namespaces: [kube-system]}
      - name: EventRateLimit
        configuration:
          apiVersion: eventratelimit.admission.k8s.io/v1alpha1
          kind: Configuration
          limits: [{type: Namespace, qps: 50, burst: 100, cacheSize: 2000}, {type: User, qps: 10, burst: 50}]
      - name: PodNodeSelector
        configuration:
          podNodeSelectorPluginConfig: {clusterDefaultNodeSelector: "", production: example.org/pool=blue}
    authenticationConfiguration:
      apiVersion: apiserver.config.k8s.io/v1
      kind: AuthenticationConfiguration
      jwt:
      - issuer:
          url: https://login.example.org
          audiences: [kubernetes, kubectl]
          audienceMatchPolicy: MatchAny
        claimValidationRules:
        - {claim: hd, requiredValue: example.org}
        - {expression: "claims.exp - claims.iat <= 86400", message: tokens must not be valid for longer than a day}
        claimMappings:
          username: {expression: "'people:' + claims.sub"}
          groups: {claim: groups, prefix: "people:"}
          extra: [{key: example.org/tenant, valueExpression: claims.tenant}]
        userValidationRules: [{expression: "!user.username.startsWith('system:')", message: reserved}]
      - issuer: {url: https://ci.example.org, audiences: [kubernetes]}
        claimMappings: {username: {claim: sub, prefix: "ci:"}}
    authorizationConfiguration:
      apiVersion: apiserver.config.k8s.io/v1
      kind: AuthorizationConfiguration
      authorizers:
      - type: Webhook
        name: policy.example.org
        webhook:
          timeout: 3s
          authorizedTTL: 30s
          unauthorizedTTL: 30s
          subjectAccessReviewVersion: v1
          matchConditionSubjectAccessReviewVersion: v1
          failurePolicy: Deny
          connectionInfo: {type: KubeConfigFile, kubeConfigFile: /etc/cpctl/files/policy.yaml}
          matchConditions: [{expression: has(request.resourceAttributes)}]
      - {type: Node, name: node}
      - {type: RBAC, name: rbac}
