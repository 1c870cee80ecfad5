using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes.Access;
using Cpctl.Api.Kubernetes.Http;
using Cpctl.Api.Kubernetes.Proxies;
using Cpctl.Api.Node;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Cli.Terminal;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Cli.Services;

/// <summary>How a command reaches the cluster: --kubeconfig, else $KUBECONFIG, else this node's admin.conf.</summary>
internal static class ClusterConnection
{
    /// <summary>
    /// The environment variable that sets the timeout of a kubeconfig's credential plugin, which may wait for an interactive login.
    /// </summary>
    public const string PluginTimeoutVariable = "CPCTL_EXEC_TIMEOUT";

    private static readonly TimeSpan PluginTimeout = TimeSpan.FromMinutes(5);

    /// <exception cref="CpctlException">Bad input (2): there is no kubeconfig, or it can't be used.</exception>
    public static KubernetesClient Open(CliServices services, string? kubeconfig) =>
        OpenWith(services, kubeconfig, AccessOf(services, kubeconfig));

    public static KubernetesClient OpenWith(CliServices services, string? kubeconfig, ClusterAccess access) =>
        new(
            access,
            services.Time,
            NullLogger.Instance,
            Options(services.Console) with
            {
                Proxies = ProxiesFor(services, kubeconfig, access),
            }
        );

    /// <summary>
    /// Chooses the HTTP proxy: none for this node's own cluster, and the environment's for other clusters, as with kubectl.
    /// </summary>
    internal static ProxyRules ProxiesFor(CliServices services, string? kubeconfig, ClusterAccess access)
    {
        var proxies = ProxyRules.FromEnvironment(services.Host.Variable);
        return proxies == ProxyRules.None || IsOwn(services, kubeconfig) || LeadsToOwnCluster(services.Paths, access)
            ? ProxyRules.None
            : proxies;
    }

    /// <exception cref="CpctlException">Bad input (2): there is no kubeconfig, or it can't be used.</exception>
    public static ClusterAccess AccessOf(CliServices services, string? kubeconfig)
    {
        string[] files = kubeconfig is not null ? [kubeconfig] : FromEnvironment();
        if (files.Length == 0 && !File.Exists(services.Paths.AdminKubeconfig))
        {
            throw new CpctlException(
                ExitCode.BadInput,
                "no kubeconfig for the cluster",
                $"--kubeconfig is not given, KUBECONFIG is not set, and {services.Paths.AdminKubeconfig} does not exist or is not readable",
                "Run the command as root on a control-plane node, or specify a kubeconfig with --kubeconfig."
            );
        }

        var access = ClusterAccess.FromKubeconfigs(files.Length > 0 ? files : [services.Paths.AdminKubeconfig]);

        // On a node, fall back to the local API server when the shared endpoint is down.
        return files.Length == 0 ? access.WithEndpoints([.. access.Endpoints, LocalApi.Url]) : access;
    }

    /// <summary>Whether the command uses this node's admin.conf, explicitly or by default, and so targets the node's own cluster.</summary>
    public static bool IsOwn(CliServices services, string? kubeconfig)
    {
        string[] files = kubeconfig is not null ? [kubeconfig] : FromEnvironment();
        return files.All(file => Path.GetFullPath(file) == services.Paths.AdminKubeconfig);
    }

    internal static KubernetesClientOptions Options(CliConsole console) =>
        new()
        {
            ConnectTimeout = TimeSpan.FromSeconds(3),
            RequestTimeout = TimeSpan.FromSeconds(10),
            PluginTimeout = PluginLimit(Environment.GetEnvironmentVariable(PluginTimeoutVariable)),
            PluginMessages = console.Error,
            PluginMayPrompt = console.InIsTerminal,
        };

    internal static TimeSpan PluginLimit(string? text) =>
        string.IsNullOrEmpty(text) ? PluginTimeout
        : GoDuration.TryParse(text, out var limit) && limit > TimeSpan.Zero && limit <= TimeSpan.FromDays(1) ? limit
        : throw new CpctlException(
            ExitCode.BadInput,
            $"{PluginTimeoutVariable} can't be used",
            $"\"{text}\" is not a duration between 0 and 24h",
            "Use a value such as 90s or 5m."
        );

    private static bool LeadsToOwnCluster(NodePaths paths, ClusterAccess access)
    {
        try
        {
            return NodeIdentity.TryLoad(paths) is { } node
                && access.Endpoints.All(url => $"{url.Host}:{url.Port}" == node.Endpoint || url.IdnHost == node.Ip);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return false; // Only root may read the node's identity.
        }
    }

    // As with kubectl, the variable may name several files.
    private static string[] FromEnvironment() =>
        Environment.GetEnvironmentVariable("KUBECONFIG")?.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries) ?? [];
}
