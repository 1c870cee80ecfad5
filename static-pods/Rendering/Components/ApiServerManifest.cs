using System.Globalization;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.StaticPods.Versions;

namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>Renders the kube-apiserver pod, which listens on the port that its node assigns, 6444 or 6445.</summary>
internal static class ApiServerManifest
{
    /// <summary>Time for in-flight requests to finish after shutdownDelayDuration; kube-apiserver itself allows 60 s.</summary>
    private const int DrainSeconds = 60;

    /// <summary>The admission plugin that keeps a kubelet from modifying other nodes.</summary>
    private const string NodeRestriction = "NodeRestriction";

    private static string ConfigDirectory => NodeFiles.ConfigDirectory(ComponentNames.ApiServer);

    /// <param name="trust">A hash of the keys and CAs that the server reads only at startup.</param>
    /// <param name="hasCredentials">Whether to mount this component's separate credentials directory instead of kubeadm's paths.</param>
    /// <param name="kmsEndpoints">The endpoints of the KMS plugins that the encryption keys need.</param>
    /// <param name="hookSeconds">See <see cref="GracefulShutdown.HookSeconds"/>.</param>
    public static string Render(
        ControlPlaneSpec spec,
        string? trust,
        bool hasCredentials,
        IReadOnlyList<string> kmsEndpoints,
        int? hookSeconds,
        bool hasPortRewrite
    ) =>
        StaticPodManifestRenderer.Render(
            new StaticPodDefinition
            {
                Name = StaticPod.ApiServer.PodName(NodePlaceholders.ComponentRevision),
                Trust = trust,
                AgentFeature = hasPortRewrite ? AgentCapabilities.PortRewrite : null,
                Namespace = StaticPod.ApiServer.Namespace,
                Component = ComponentNames.ApiServer,
                Revision = NodePlaceholders.ComponentRevision,
                Image = Images.ApiServer(spec),
                Command = [ComponentNames.ApiServer, .. Flags(spec).ToArguments()],
                Mounts =
                [
                    HostMount.Writable("audit", NodeFiles.AuditLogDirectory),
                    new("config", ConfigDirectory),
                    new("encryption", NodeFiles.Paths.EncryptionConfigs(kmsEndpoints))
                    {
                        SeenAs = NodeFiles.Paths.EncryptionConfigDirectory,
                    },
                    hasCredentials ? HostMount.Credentials(ComponentNames.ApiServer) : new("pki", NodeFiles.Paths.PkiDirectory),
                    .. HostMount.KmsPlugins(kmsEndpoints),
                    .. HostMount.TokenSigner(spec.ApiServer.ServiceAccountSigningEndpoint, kmsEndpoints),
                ],

                // Probe this server's own port (6444 or 6445), because port 6443 may be redirected to the node's other API server.
                Startup = Probe("/livez", failures: 120, period: 1),

                // Liveness excludes etcd: a restart would not help, and would drop client connections that survive a short etcd outage.
                Liveness = Probe("/livez?exclude=etcd", failures: 8, period: 10),
                Readiness = Probe("/readyz", failures: 3, period: 1),
                GracePeriodSeconds = (int)Math.Ceiling(GoDuration.Parse(spec.ApiServer.ShutdownDelayDuration).TotalSeconds) + DrainSeconds,
                HookSeconds = hookSeconds,
                CpuRequest = "100m",
                MemoryRequest = "256Mi",

                // Keep NET_BIND_SERVICE: official images set it as a file capability, so the kernel would not run the binary without it.
                Capabilities = ["NET_BIND_SERVICE"],
            }.With(spec.ApiServer)
        );

    private static HttpProbe Probe(string path, int failures, int period) =>
        new(path, NodePlaceholders.SlotPort, Https: true, failures, period);

    private static FlagSet Flags(ControlPlaneSpec spec)
    {
        var version = ReleaseVersion.Parse(spec.Version);
        var flags = new FlagSet(KubernetesVersionTable.FixedFlags(ComponentNames.ApiServer, version));
        AddServing(flags, spec);
        AddIdentity(flags, spec);
        AddEtcd(flags);
        AddPolicy(flags, spec);
        AddServiceAccounts(flags, spec);
        if (AuthenticationConfigRenderer.IsUsed(spec))
            flags["authentication-config"] = Path.Combine(ConfigDirectory, AuthenticationConfigRenderer.FileName);
        else if (spec.ApiServer.Oidc is { } oidc)
            flags.Override(OidcFlags.For(oidc, ConfigDirectory));

        return flags.Override(spec.ApiServer.ExtraArgs);
    }

    private static void AddServing(FlagSet flags, ControlPlaneSpec spec)
    {
        flags["advertise-address"] = NodePlaceholders.NodeIp;
        flags["secure-port"] = NodePlaceholders.SlotPort;
        flags["tls-cert-file"] = NodeFiles.Pki("apiserver.crt");
        flags["tls-private-key-file"] = NodeFiles.Pki("apiserver.key");
        flags["tls-min-version"] = "VersionTLS12";
        flags["tls-cipher-suites"] = string.Join(',', CipherSuites.Names);
        flags["service-cluster-ip-range"] = spec.Networking.ServiceSubnet;

        // Two shutdown flags are left unset on purpose. With shutdown-send-retry-after, every reused connection would wait 5 s during a
        // drain; without it, a few wait 1 s. With shutdown-watch-termination-grace-period, the server would exit a minute sooner, but would
        // answer 503 to watches that are reopened on the same connection.
        flags["shutdown-delay-duration"] = spec.ApiServer.ShutdownDelayDuration;
        flags["event-ttl"] = spec.ApiServer.EventTTL;
        flags["max-requests-inflight"] = Text(spec.ApiServer.MaxRequestsInflight);
        flags["max-mutating-requests-inflight"] = Text(spec.ApiServer.MaxMutatingRequestsInflight);
        flags["goaway-chance"] = Text(spec.ApiServer.GoawayChance);
        flags["profiling"] = "false";
        flags["allow-privileged"] = "true";

        // Disable the endpoint reconciler: cpctl's operator writes the endpoints of the Service default/kubernetes. The built-in reconciler
        // would publish port 6444 or 6445 instead of 6443, and would empty the list while a node's old and new API server overlap.
        flags["endpoint-reconciler-type"] = "none";
    }

    private static void AddIdentity(FlagSet flags, ControlPlaneSpec spec)
    {
        flags["client-ca-file"] = NodeFiles.ClusterAuthority;
        flags["enable-bootstrap-token-auth"] = "true";
        if (spec.ApiServer.VerifyKubelets != false)
            flags["kubelet-certificate-authority"] = NodeFiles.ClusterAuthority;
        flags["kubelet-client-certificate"] = NodeFiles.Pki("apiserver-kubelet-client.crt");
        flags["kubelet-client-key"] = NodeFiles.Pki("apiserver-kubelet-client.key");
        flags["kubelet-preferred-address-types"] = "InternalIP,Hostname,ExternalIP";
        flags["proxy-client-cert-file"] = NodeFiles.Pki("front-proxy-client.crt");
        flags["proxy-client-key-file"] = NodeFiles.Pki("front-proxy-client.key");
        flags["requestheader-allowed-names"] = "front-proxy-client";
        flags["requestheader-client-ca-file"] = NodeFiles.Pki("front-proxy-ca.crt");
        flags["requestheader-extra-headers-prefix"] = "X-Remote-Extra-";
        flags["requestheader-group-headers"] = "X-Remote-Group";
        flags["requestheader-username-headers"] = "X-Remote-User";
    }

    private static void AddEtcd(FlagSet flags)
    {
        flags["etcd-servers"] = EtcdUrls.Local;
        flags["etcd-cafile"] = NodeFiles.EtcdPki("ca.crt");
        flags["etcd-certfile"] = NodeFiles.Pki("apiserver-etcd-client.crt");
        flags["etcd-keyfile"] = NodeFiles.Pki("apiserver-etcd-client.key");
        flags["encryption-provider-config"] = NodeFiles.Paths.EncryptionConfigFile;
    }

    private static void AddPolicy(FlagSet flags, ControlPlaneSpec spec)
    {
        if (spec.ApiServer.AuthorizationConfiguration is null)
            flags["authorization-mode"] = "Node,RBAC";
        else
            flags["authorization-config"] = Path.Combine(ConfigDirectory, AuthorizationFile.FileName);

        flags["enable-admission-plugins"] = string.Join(
            ',',
            spec.ApiServer.EnableAdmissionPlugins.Prepend(NodeRestriction).Distinct(StringComparer.Ordinal)
        );
        if (spec.ApiServer.DisableAdmissionPlugins.Count > 0)
            flags["disable-admission-plugins"] = string.Join(',', spec.ApiServer.DisableAdmissionPlugins);

        if (spec.ApiServer.AdmissionConfiguration is not null)
            flags["admission-control-config-file"] = Path.Combine(ConfigDirectory, AdmissionConfiguration.FileName);

        FeatureGates.AddTo(flags, spec);
        flags["audit-policy-file"] = Path.Combine(ConfigDirectory, AuditPolicy.FileName);

        // Name the audit log after the server's port, so that two overlapping API servers never rotate the same file.
        flags["audit-log-path"] = Path.Combine(NodeFiles.AuditLogDirectory, $"audit-{NodePlaceholders.SlotPort}.log");
        flags["audit-log-maxage"] = "30";
        flags["audit-log-maxbackup"] = "10";
        flags["audit-log-maxsize"] = "100";
    }

    private static void AddServiceAccounts(FlagSet flags, ControlPlaneSpec spec)
    {
        flags.Repeat("service-account-issuer", ServiceAccountIssuerRules.All(spec));
        if (spec.ApiServer.ServiceAccountSigningEndpoint is { } endpoint)
        {
            // kube-apiserver rejects key files together with this flag: the signer supplies all keys whose tokens are accepted.
            flags["service-account-signing-endpoint"] = endpoint;
            return;
        }

        IEnumerable<string> others = spec.ApiServer.ServiceAccountPublicKeys is null
            ? []
            : [Path.Combine(ConfigDirectory, ApiServerConfigFiles.ServiceAccountKeys)];
        flags.Repeat("service-account-key-file", [NodeFiles.Pki("sa.pub"), .. others]);
        flags["service-account-signing-key-file"] = NodeFiles.Pki("sa.key");
    }

    private static string Text(decimal number) => number.ToString(CultureInfo.InvariantCulture);
}
