using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using static Cpctl.Api.Contract.Configuration.ComponentNames;

namespace Cpctl.StaticPods.Tests.Rendering;

/// <summary>A change of each field of the spec, and its effect.</summary>
internal static class SpecFieldCases
{
    private static readonly string[] All = [Settings, ComponentNames.Etcd, ApiServer, ControllerManager, Scheduler];

    public static Dictionary<string, FieldCase> ByField { get; } =
        new(ComponentExtraCases.ByField, StringComparer.Ordinal)
        {
            ["version"] = new(s => s.Version = "v1.21.0", [Settings, ApiServer, ControllerManager, Scheduler], "kube-apiserver:v1.21.0"),
            ["imageRepository"] = new(
                s => s.ImageRepository = "registry.local:5000/k8s",
                All[1..],
                "image: registry.local:5000/k8s/etcd:3.5.30"
            ),
            ["clusterName"] = new(s => s.ClusterName = "blue", [Settings, ControllerManager], "--cluster-name=blue"),
            ["controlPlaneEndpoint"] = new(
                s => s.ControlPlaneEndpoint = "api.example.org:443",
                [Settings],
                "controlPlaneEndpoint: api.example.org:443"
            ),
            ["certSANs"] = new(s => s.CertSANs = ["extra.example.org"], [Settings], "- extra.example.org"),
            ["virtualIP.address"] = new(s => s.VirtualIP = new() { Address = "10.0.0.10" }, [Settings, Agent], "10.0.0.10"),
            ["virtualIP.interface"] = new(
                s => s.VirtualIP = new() { Address = "10.0.0.10", Interface = "bond0" },
                [Settings, Agent],
                "interface: bond0"
            ),
            ["networking.podSubnet"] = new(
                s => s.Networking.PodSubnet = "10.42.0.0/16",
                [Settings, ControllerManager],
                "--cluster-cidr=10.42.0.0/16"
            ),
            ["networking.serviceSubnet"] = new(
                s => s.Networking.ServiceSubnet = "10.43.0.0/16",
                [Settings, ApiServer, ControllerManager, Kubelet],
                "\"10.43.0.10\""
            ),
            ["networking.dnsDomain"] = new(
                s => s.Networking.DnsDomain = "k8s.internal",
                [Settings, ApiServer, Kubelet],
                "--service-account-issuer=https://kubernetes.default.svc.k8s.internal"
            ),
            ["images.etcd"] = new(s => s.Images.Etcd = "mirror/etcd:x", [ComponentNames.Etcd], "image: mirror/etcd:x"),
            ["images.apiServer"] = new(s => s.Images.ApiServer = "mirror/a:v1.20.2", [ApiServer], "image: mirror/a:v1.20.2"),
            ["images.controllerManager"] = new(
                s => s.Images.ControllerManager = "mirror/c:v1.20.2",
                [ControllerManager],
                "image: mirror/c:v1.20.2"
            ),
            ["images.scheduler"] = new(s => s.Images.Scheduler = "mirror/s:v1.20.2", [Scheduler], "image: mirror/s:v1.20.2"),
            ["images.kubeProxy"] = NoEffect(s => s.Images.KubeProxy = "mirror/p:v1.20.2"),
            ["images.coreDNS"] = NoEffect(s => s.Images.CoreDNS = "mirror/d:1.8.4"),
            ["images.cpctl"] = new(s => s.Images.Cpctl = "mirror/cpctl:2", [Agent, Operator], "image: mirror/cpctl:2"),
            ["images.pause"] = new(s => s.Images.Pause = "mirror/pause:3", [Kubelet], "--pod-infra-container-image=mirror/pause:3"),
            ["etcd.version"] = new(
                s => s.Etcd.Version = "3.6.11-0",
                [Settings, ComponentNames.Etcd],
                "--feature-gates=CompactHashCheck=true,InitialCorruptCheck=true"
            ),
            ["etcd.quotaBackendBytes"] = new(
                s => s.Etcd.QuotaBackendBytes = 123456789,
                [ComponentNames.Etcd],
                "--quota-backend-bytes=123456789"
            ),
            ["etcd.heartbeatInterval"] = new(s => s.Etcd.HeartbeatInterval = "250ms", [ComponentNames.Etcd], "--heartbeat-interval=250"),
            ["etcd.electionTimeout"] = new(s => s.Etcd.ElectionTimeout = "2500ms", [ComponentNames.Etcd], "--election-timeout=2500"),
            ["etcd.snapshotCount"] = new(s => s.Etcd.SnapshotCount = 5000, [ComponentNames.Etcd], "--snapshot-count=5000"),
            ["etcd.autoCompactionRetention"] = new(
                s => s.Etcd.AutoCompactionRetention = "8h",
                [ComponentNames.Etcd],
                "--auto-compaction-retention=8h"
            ),
            ["etcd.defragmentation.enabled"] = NoEffect(s => s.Etcd.Defragmentation.Enabled = false),
            ["etcd.defragmentation.fragmentationPercent"] = NoEffect(s => s.Etcd.Defragmentation.FragmentationPercent = 60),
            ["etcd.defragmentation.minimumSizeBytes"] = NoEffect(s => s.Etcd.Defragmentation.MinimumSizeBytes = 1),
            ["apiServer.featureGates"] = new(
                s => s.ApiServer.FeatureGates = new Dictionary<string, bool> { ["B"] = false, ["A"] = true },
                [ApiServer, ControllerManager, Scheduler, Kubelet],
                "--feature-gates=A=true,B=false"
            ),
            ["apiServer.enableAdmissionPlugins"] = new(
                s => s.ApiServer.EnableAdmissionPlugins = ["PodNodeSelector", "NodeRestriction"],
                [ApiServer],
                "--enable-admission-plugins=NodeRestriction,PodNodeSelector"
            ),
            ["apiServer.disableAdmissionPlugins"] = new(
                s => s.ApiServer.DisableAdmissionPlugins = ["LimitRanger"],
                [ApiServer],
                "--disable-admission-plugins=LimitRanger"
            ),
            ["apiServer.verifyKubelets"] = new(s => s.ApiServer.VerifyKubelets = false, [ApiServer], null),
            ["apiServer.eventTTL"] = new(s => s.ApiServer.EventTTL = "2h", [ApiServer], "--event-ttl=2h"),
            ["apiServer.shutdownDelayDuration"] = new(
                s => s.ApiServer.ShutdownDelayDuration = "12s",
                [ApiServer],
                "terminationGracePeriodSeconds: 72"
            ),
            ["apiServer.auditPolicy"] = new(
                s =>
                    s.ApiServer.AuditPolicy = new JsonObject
                    {
                        ["apiVersion"] = "audit.k8s.io/v1",
                        ["kind"] = "Policy",
                        ["rules"] = new JsonArray(new JsonObject { ["level"] = "Request" }),
                    },
                [ApiServer],
                "level: Request"
            ),
            ["apiServer.admissionConfiguration"] = new(
                s =>
                    s.ApiServer.AdmissionConfiguration = new JsonObject
                    {
                        ["apiVersion"] = "apiserver.config.k8s.io/v1",
                        ["kind"] = "AdmissionConfiguration",
                        ["plugins"] = new JsonArray(
                            new JsonObject
                            {
                                ["name"] = "EventRateLimit",
                                ["configuration"] = new JsonObject { ["kind"] = "Configuration" },
                            }
                        ),
                    },
                [ApiServer],
                "--admission-control-config-file=/var/lib/cpctl/config/kube-apiserver-r"
            ),
            // Releases before 1.32 read no such file: VersionDifferenceTests.
            ["apiServer.authenticationConfiguration"] = NoEffect(s => s.ApiServer.AuthenticationConfiguration = []),
            ["apiServer.authorizationConfiguration"] = new(
                s => s.ApiServer.AuthorizationConfiguration = new JsonObject { ["authorizers"] = new JsonArray() },
                [ApiServer],
                "--authorization-config=/var/lib/cpctl/config/kube-apiserver-r"
            ),
            ["apiServer.maxRequestsInflight"] = new(s => s.ApiServer.MaxRequestsInflight = 800, [ApiServer], "--max-requests-inflight=800"),
            ["apiServer.maxMutatingRequestsInflight"] = new(
                s => s.ApiServer.MaxMutatingRequestsInflight = 500,
                [ApiServer],
                "--max-mutating-requests-inflight=500"
            ),
            ["apiServer.goawayChance"] = new(s => s.ApiServer.GoawayChance = 0.001m, [ApiServer], "--goaway-chance=0.001"),
            ["apiServer.serviceAccountIssuers"] = new(
                s => s.ApiServer.ServiceAccountIssuers = ["https://tokens.example.org", "https://kubernetes.default.svc.cluster.local"],
                [ApiServer],
                "--service-account-issuer=https://tokens.example.org\n    - --service-account-issuer=https://kubernetes.default.svc.cluster.local"
            ),
            ["apiServer.serviceAccountSigningEndpoint"] = new(
                s => s.ApiServer.ServiceAccountSigningEndpoint = "/run/token-signer/signer.sock",
                [Settings, ApiServer, ControllerManager],
                "--service-account-signing-endpoint=/run/token-signer/signer.sock"
            ),
            ["apiServer.serviceAccountPublicKeys"] = new(
                s => s.ApiServer.ServiceAccountPublicKeys = "-----BEGIN PUBLIC KEY-----\n",
                [Settings, ApiServer],
                "--service-account-key-file=/var/lib/cpctl/config/kube-apiserver-r"
            ),
            ["apiServer.oidc.issuerURL"] = Oidc(
                oidc => oidc.IssuerURL = "https://login.example.org/a",
                "--oidc-issuer-url=https://login.example.org/a"
            ),
            ["apiServer.oidc.clientID"] = Oidc(oidc => oidc.ClientID = "blue", "--oidc-client-id=blue"),
            ["apiServer.oidc.usernameClaim"] = Oidc(oidc => oidc.UsernameClaim = "email", "--oidc-username-claim=email"),
            ["apiServer.oidc.usernamePrefix"] = Oidc(oidc => oidc.UsernamePrefix = "oidc:", "--oidc-username-prefix=oidc:"),
            ["apiServer.oidc.groupsClaim"] = Oidc(oidc => oidc.GroupsClaim = "groups", "--oidc-groups-claim=groups"),
            ["apiServer.oidc.groupsPrefix"] = Oidc(oidc => oidc.GroupsPrefix = "oidc:", "--oidc-groups-prefix=oidc:"),
            ["apiServer.oidc.requiredClaims"] = Oidc(
                oidc => oidc.RequiredClaims = Args("hd", "example.org"),
                "--oidc-required-claim=hd=example.org"
            ),
            ["apiServer.oidc.certificateAuthority"] = Oidc(
                oidc => oidc.CertificateAuthority = "-----BEGIN CERTIFICATE-----\n",
                "--oidc-ca-file=/var/lib/cpctl/config/kube-apiserver-r"
            ),
            ["scheduler.configuration"] = new(
                s => s.Scheduler.Configuration = new JsonObject { ["leaderElection"] = new JsonObject { ["leaseDuration"] = "30s" } },
                [Scheduler],
                "leaseDuration: 30s"
            ),
            ["kubelet.extraArgs"] = new(
                s => s.Kubelet = new KubeletSpec { ExtraArgs = Args("cloud-provider", "external") },
                [Kubelet],
                "--cloud-provider=external "
            ),
            ["kubelet.configuration"] = new(
                s => s.Kubelet = new KubeletSpec { Configuration = new JsonObject { ["cgroupDriver"] = "cgroupfs" } },
                [Kubelet],
                "cgroupDriver: cgroupfs"
            ),
            ["kubelet.source.type"] = KubeletSource(source => source.Type = KubeletSourceSpec.ImageType),
            ["kubelet.source.image"] = KubeletSource(source => source.Image = "cpctl.local/kubelet:v1.20.3"),
            ["kubeProxy.enabled"] = NoEffect(s => s.KubeProxy.Enabled = true),
            ["kubeProxy.mode"] = NoEffect(s => s.KubeProxy.Mode = KubeProxyMode.Ipvs),
            ["kubeProxy.config"] = NoEffect(s => s.KubeProxy.Config = new JsonObject { ["metricsBindAddress"] = "0.0.0.0" }),
            ["podNetwork.vxlan"] = new(s => s.PodNetwork = new PodNetworkSpec { Vxlan = VxlanMode.Always }, [Settings], "vxlan: Always"),
            ["dns.replicas"] = NoEffect(s => s.Dns = new DnsSpec { Replicas = 3 }),
            ["dns.upstreams"] = NoEffect(s => s.Dns = new DnsSpec { Upstreams = ["192.0.2.1"] }),
            ["dns.stubDomains"] = NoEffect(s => s.Dns = new DnsSpec { StubDomains = [new() { Domain = "a", Servers = ["192.0.2.1"] }] }),
            ["registries"] = NoEffect(s => s.Registries = [new RegistrySpec { Host = "registry.example.org" }]),
            ["certificates.keyAlgorithm"] = new(
                s => s.Certificates.KeyAlgorithm = KeyAlgorithm.Rsa2048,
                [Settings],
                "keyAlgorithm: RSA-2048"
            ),
            ["certificates.authorityValidity"] = new(s => s.Certificates.AuthorityValidity = "48h", [Settings], "authorityValidity: 48h"),
            ["certificates.leafValidity"] = new(
                s => s.Certificates.LeafValidity = "24h",
                [Settings, ControllerManager],
                "--cluster-signing-duration=24h"
            ),
            ["certificates.renewBefore"] = new(s => s.Certificates.RenewBefore = "1h", [Settings], "renewBefore: 1h"),
            ["certificates.tokenRetirement"] = new(s => s.Certificates.TokenRetirement = "1h", [Settings], "tokenRetirement: 1h"),
            ["certificates.rotateEvery"] = NoEffect(s => s.Certificates.RotateEvery = new RotationIntervals { Etcd = "720h" }),
            ["encryption.provider"] = new(s => s.Encryption.Provider = EncryptionProvider.Aesgcm, [Settings], "provider: aesgcm"),
            ["encryption.resources"] = NoEffect(s => s.Encryption.Resources = ["configmaps"]),
            ["encryption.kms.name"] = Kms(kms => kms.Name = "vault", "name: vault"),
            ["encryption.kms.endpoint"] = Kms(kms => kms.Endpoint = "unix:///srv/kms/plugin.sock", "path: /srv/kms"),
            ["encryption.kms.timeout"] = Kms(kms => kms.Timeout = "7s", "timeout: 7s"),
            ["rollout.maxUnavailable"] = NoEffect(s => s.Rollout.MaxUnavailable = 3),
            ["rollout.paused"] = NoEffect(s => s.Rollout.Paused = true),
            ["rollout.verifyTimeout"] = new(s => s.Rollout.VerifyTimeout = "9m", [Settings], "verifyTimeout: 9m"),
            ["rollout.minReadySeconds"] = new(s => s.Rollout.MinReadySeconds = 17, [Settings], "minReadySeconds: 17"),
            ["rollout.allowOutage"] = new(s => s.Rollout.AllowOutage = true, [Settings], "allowOutage: true"),
            ["manifests"] = NoEffect(s => s.Manifests = [new ManifestsReference { Name = "network", ConfigMap = "network" }]),
            ["controlPlane.replicas"] = NoEffect(s => s.ControlPlane = new() { Replicas = 3 }),
            ["controlPlane.sparePool"] = NoEffect(s => s.ControlPlane = new() { SparePool = "spares" }),
            ["controlPlane.replaceAfter"] = NoEffect(s => s.ControlPlane = new() { ReplaceAfter = "1h" }),
            ["archives.prune"] = NoEffect(s => s.Archives.Prune = false),
            ["archives.keep"] = NoEffect(s => s.Archives.Keep = 3),
            ["archives.maxCount"] = NoEffect(s => s.Archives.MaxCount = 30),
            ["archives.minAge"] = NoEffect(s => s.Archives.MinAge = "240h"),
            ["archives.maxAge"] = NoEffect(s => s.Archives.MaxAge = "1440h"),
            ["archives.maxTotalBytes"] = NoEffect(s => s.Archives.MaxTotalBytes = 1),
            ["metrics.enabled"] = NoEffect(s => s.Metrics.Enabled = false),
            ["backup.schedule"] = Backup(backup => backup.Schedule = "0 2 * * *"),
            ["backup.paused"] = Backup(backup => backup.Paused = true),
            ["backup.timeZone"] = Backup(backup => backup.TimeZone = "Europe/Berlin"),
            ["backup.recipients"] = Backup(backup => backup.Recipients = ["age1"]),
            ["backup.compress"] = Backup(backup => backup.Compress = true),
            ["backup.plaintext"] = Backup(backup => backup.Plaintext = true),
            ["backup.destination"] = new(
                s => s.Backup = new BackupSpec { Destination = new BackupDestination { Directory = "/srv/cluster/backups" } },
                [Agent],
                "path: /srv/cluster"
            ),
            ["backup.additionalDestinations"] = new(
                s => s.Backup = new BackupSpec { AdditionalDestinations = [new BackupDestination { Directory = "/mnt/share/backups" }] },
                [Agent],
                "path: /mnt/share"
            ),
            ["backup.continuous.interval"] = Backup(backup => backup.Continuous = new ContinuousBackupSpec { Interval = "1s" }),
            ["backup.continuous.keepFor"] = Backup(backup => backup.Continuous = new ContinuousBackupSpec { KeepFor = "1h" }),
            ["backup.continuous.events"] = Backup(backup => backup.Continuous = new ContinuousBackupSpec { Events = true }),
            ["backup.continuous.leases"] = Backup(backup => backup.Continuous = new ContinuousBackupSpec { Leases = true }),
            ["backup.drill.schedule"] = Backup(backup => backup.Drill = new RestoreDrillSpec { Schedule = "0 3 * * 0" }),
            ["backup.retention"] = Backup(backup => backup.Retention = new BackupRetention { Last = 3 }),
            ["updates.source"] = Updates(updates => updates.Source = "https://releases.example.org/index.json"),
            ["updates.caBundle"] = Updates(updates => updates.CaBundle = "pem"),
            ["updates.publicKeys"] = Updates(updates => updates.PublicKeys = ["RW"]),
            ["updates.channel"] = Updates(updates => updates.Channel = "fast"),
            ["updates.automatic"] = Updates(updates => updates.Automatic = AutomaticUpdates.None),
            ["updates.windows"] = Updates(updates => updates.Windows = [new UpdateWindow { Schedule = "0 2 * * *", Duration = "2h" }]),
            ["updates.hold"] = Updates(updates => updates.Hold = true),
            ["updates.soakDuration"] = Updates(updates => updates.SoakDuration = "1h"),
            ["upgrade.rehearse"] = NoEffect(s => s.Upgrade = new UpgradeSpec { Rehearse = true }),
            ["upgrade.trial.duration"] = NoEffect(s => s.Upgrade = new UpgradeSpec { Trial = new UpgradeTrialSpec { Duration = "1h" } }),
        };

    /// <summary>Creates the test case for a field that changes no component.</summary>
    private static FieldCase NoEffect(Action<ControlPlaneSpec> change) => new(change, [], null);

    private static FieldCase Oidc(Action<OidcSpec> change, string text) =>
        new(
            s => change(s.ApiServer.Oidc = new OidcSpec { IssuerURL = "https://issuer.example", ClientID = "kubernetes" }),
            [ApiServer],
            text
        );

    /// <summary>
    /// Creates the test case for a KMS field, which changes the agent. API servers change only when a key needs the plugin.
    /// </summary>
    private static FieldCase Kms(Action<KmsSpec> change, string text) =>
        new(s => change(s.Encryption.Kms = new KmsSpec { Endpoint = "unix:///run/kms/plugin.sock" }), [Settings, Agent], text);

    private static FieldCase Backup(Action<BackupSpec> change) => NoEffect(s => change(s.Backup = new BackupSpec()));

    /// <summary>
    /// Creates the test case for a field of spec.kubelet.source, which changes no component: the operator rolls it out separately.
    /// </summary>
    private static FieldCase KubeletSource(Action<KubeletSourceSpec> change) =>
        NoEffect(s =>
        {
            var source = new KubeletSourceSpec();
            change(source);
            s.Kubelet = new KubeletSpec { Source = source };
        });

    private static FieldCase Updates(Action<UpdatesSpec> change) => NoEffect(s => change(s.Updates = new UpdatesSpec()));

    private static Dictionary<string, string> Args(string flag, string value) => new() { [flag] = value };
}

/// <param name="Change">Sets the field to something that is not its default.</param>
/// <param name="Components">Those whose content must change.</param>
/// <param name="Text">What one of their files then holds.</param>
internal sealed record FieldCase(Action<ControlPlaneSpec> Change, IReadOnlyList<string> Components, string? Text);
