using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Proxies;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Cli.Services;

/// <summary>How a command reaches the cluster: --kubeconfig, else $KUBECONFIG, else this node's admin.conf, else ~/.kube/config.</summary>
internal static class ClusterConnection
{
    /// <summary>
    /// The environment variable that sets the timeout of a kubeconfig's credential plugin, which may wait for an interactive login.
    /// </summary>
    public const string PluginTimeoutVariable = "CPCTL_EXEC_TIMEOUT";

    private static readonly TimeSpan PluginTimeout = TimeSpan.FromMinutes(5);

    /// <exception cref="CpctlException">Exit code 2: there is no kubeconfig, or it can't be used.</exception>
    public static KubernetesClient Open(CliServices services, ClusterTarget cluster) =>
        OpenWith(services, cluster, AccessOf(services, cluster));

    /// <summary>Runs the work with an API client for the cluster, and translates API errors into messages for the user.</summary>
    public static async Task<T> UseAsync<T>(CliServices services, ClusterTarget cluster, Func<KubernetesClient, Task<T>> work)
    {
        using var api = Open(services, cluster);
        return await ApiErrorTranslator.ExplainAsync(() => work(api));
    }

    public static KubernetesClient OpenWith(CliServices services, ClusterTarget cluster, ClusterConnectionConfig access) =>
        new(
            access,
            services.Time,
            NullLogger.Instance,
            Options(services.Console) with
            {
                Proxies = ProxiesFor(services, cluster, access),
                IsDryRun = cluster.IsDryRun,
            }
        );

    /// <summary>
    /// Chooses the HTTP proxy: none for this node's own cluster, and the environment's for other clusters, as with kubectl.
    /// </summary>
    internal static ProxySelector ProxiesFor(CliServices services, ClusterTarget cluster, ClusterConnectionConfig access)
    {
        var proxies = ProxySelector.FromEnvironment(services.Host.Variable);
        return proxies == ProxySelector.None || IsOwn(services, cluster) || LeadsToClusterOf(ThisNode(services.Paths), access)
            ? ProxySelector.None
            : proxies;
    }

    /// <summary>Reads the chosen kubeconfig. For a command that changes something, it also prints the target cluster.</summary>
    /// <exception cref="CpctlException">Exit code 2: there is no kubeconfig, or it can't be used.</exception>
    public static ClusterConnectionConfig AccessOf(CliServices services, ClusterTarget cluster)
    {
        var access = Read(services, cluster);
        services.TargetClusterLine.Write(access.Endpoints[0].AbsoluteUri.TrimEnd('/'), $"context {access.Context}");
        return access;
    }

    /// <summary>Whether the command uses this node's admin.conf, explicitly or by default, and so targets the node's own cluster.</summary>
    public static bool IsOwn(CliServices services, ClusterTarget cluster) =>
        cluster.Context is null
        && (
            NamedFiles(services, cluster) is { Length: > 0 } files
                ? files.All(file => Path.GetFullPath(file) == services.Paths.AdminKubeconfig)
                : IsReadable(services.Paths.AdminKubeconfig)
        );

    /// <summary>This node's identity; null if the machine is no node, or the user is not root and so may not read it.</summary>
    public static NodeIdentity? ThisNode(NodePaths paths)
    {
        try
        {
            return NodeIdentity.TryLoad(paths);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return null;
        }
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

    private static ClusterConnectionConfig Read(CliServices services, ClusterTarget cluster)
    {
        if (NamedFiles(services, cluster) is { Length: > 0 } files)
            return ClusterConnectionConfig.FromKubeconfigs(files, cluster.Context);
        if (!IsReadable(services.Paths.AdminKubeconfig))
            return FromHome(services, cluster);

        // Fall back to the local API server if the cluster's endpoint is down, except with --context, which may name another cluster.
        var access = ClusterConnectionConfig.FromKubeconfig(services.Paths.AdminKubeconfig, cluster.Context);
        return cluster.Context is null ? access.WithEndpoints([.. access.Endpoints, LocalApi.Url]) : access;
    }

    /// <summary>Reads ~/.kube/config. For root on a node, the current context is used only if it points to that node's cluster.</summary>
    private static ClusterConnectionConfig FromHome(CliServices services, ClusterTarget cluster)
    {
        var home = services.Host.Variable("HOME") ?? services.Host.Variable("USERPROFILE");
        var file = cluster.MayUseHome && !string.IsNullOrEmpty(home) ? Path.Combine(home, ".kube", "config") : null;
        if (file is null || !File.Exists(file))
        {
            throw new CpctlException(
                ExitCode.BadInput,
                "no kubeconfig for the cluster",
                $"KUBECONFIG is not set, {services.Paths.AdminKubeconfig} does not exist or is not readable, and "
                    + (cluster.MayUseHome ? "there is no ~/.kube/config" : "this command does not use ~/.kube/config"),
                "Run the command as root on a control-plane node, or specify a kubeconfig with "
                    + (cluster.MayUseHome ? "--kubeconfig." : "KUBECONFIG.")
            );
        }

        var access = ClusterConnectionConfig.FromKubeconfig(file, cluster.Context);
        return cluster.Context is null && ThisNode(services.Paths) is { } node && !LeadsToClusterOf(node, access)
            ? throw new CpctlException(
                ExitCode.BadInput,
                "no kubeconfig for this node's cluster",
                $"the current context of {file} leads to {access}, but node {node.Name} belongs to {node.Endpoint}",
                $"Specify a kubeconfig with --kubeconfig. To use the current context anyway, add --context {access.Context}."
            )
            : access;
    }

    private static bool LeadsToClusterOf(NodeIdentity? node, ClusterConnectionConfig access) =>
        node is not null && access.Endpoints.All(url => $"{url.Host}:{url.Port}" == node.Endpoint || url.IdnHost == node.Ip);

    // As with kubectl, $KUBECONFIG may name several files.
    private static string[] NamedFiles(CliServices services, ClusterTarget cluster) =>
        cluster.Kubeconfig is { } file
            ? [file]
            : services.Host.Variable("KUBECONFIG")?.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries) ?? [];

    // Whether this user can read the file. Existence is not enough: every user can see admin.conf, but only root can read it.
    private static bool IsReadable(string file)
    {
        if (!File.Exists(file))
            return false;
        try
        {
            File.OpenHandle(file).Dispose();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
