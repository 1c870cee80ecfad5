using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.EndToEnd.Tests;

/// <summary>Runs bash, kubectl, etcdctl and cpctl on a node, and reads objects from its API server.</summary>
internal static class NodeCommands
{
    /// <summary>etcdctl with this node's access to its own member; ETCDCTL_API=3 goes before it.</summary>
    public const string Etcdctl =
        "etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/kubernetes/pki/etcd/ca.crt "
        + "--cert /etc/kubernetes/pki/etcd/healthcheck-client.crt --key /etc/kubernetes/pki/etcd/healthcheck-client.key";

    public static Task<string> BashAsync(this Node node, string script) => node.ShellAsync(script, Cancellation);

    public static Task<string> KubectlAsync(this Node node, string arguments) =>
        node.BashAsync($"kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=20s {arguments}");

    /// <summary>Runs kubectl without a shell or a request timeout, and leaves the exit code to the caller.</summary>
    public static Task<CommandResult> TryKubectlAsync(this Node node, string[] arguments, string? input = null) =>
        node.ExecAsync(["kubectl", "--kubeconfig", "/etc/kubernetes/admin.conf", .. arguments], input, cancellationToken: Cancellation);

    /// <summary>Lists all objects of a resource, given by its plural name. A null namespace means all namespaces.</summary>
    public static Task<IReadOnlyList<JsonNode>> ListAsync(this Node node, string kind, string? ns = null, string? selector = null) =>
        node.Api.ListAsync(kind, ns, selector, Cancellation);

    public static Task<JsonNode> GetAsync(this Node node, string kind, string name, string? ns = null) =>
        node.Api.GetAsync(kind, name, ns, Cancellation);

    public static Task<JsonNode> ControlPlaneAsync(this Node node) => node.GetAsync("controlplanes", "cluster");

    /// <summary>Has the cluster store a bundle at its destination now, and waits for that.</summary>
    public static async Task BackUpNowAsync(this Node node, string name)
    {
        await node.ApplyAsync($"apiVersion: cpctl.dev/v1beta1\nkind: EtcdBackup\nmetadata: {{name: {name}}}");
        await Eventually.HoldsAsync($"the backup {name} is stored", TimeSpan.FromMinutes(6), async () =>
        {
            var status = (await node.GetAsync("etcdbackups", name))["status"];
            return (string?)status?["phase"] == "Succeeded" ? null : $"status: {status?.ToJsonString()}";
        });
    }

    /// <summary>Waits until the continuous backup has stored changes at its first destination.</summary>
    public static Task ChangesAreStoredAsync(this Node node, TimeSpan limit) =>
        Eventually.HoldsAsync("changes are stored", limit, async () =>
        {
            var status = (await node.ControlPlaneAsync())["status"]?["continuousBackup"];
            return status?["destinations"]?[0]?["storedAt"] is null ? $"status: {status?.ToJsonString()}" : null;
        });

    /// <summary>Writes a recovery key to a file, and returns its recipient.</summary>
    public static async Task<string> CreateRecoveryKeyAsync(this Node node, string file) =>
        (await node.CpctlAsync("backup", "keygen", "-o", file)).EnsureSuccess().Output.Trim();

    public static async Task BackUpWithNewKeyAsync(this Node node, string key, string bundle) =>
        (await node.CpctlAsync("backup", "create", "-r", await node.CreateRecoveryKeyAsync(key), "-o", bundle)).EnsureSuccess();

    public static async Task ApplyAsync(this Node node, string manifest) =>
        (await node.TryKubectlAsync(["apply", "-f", "-"], manifest)).EnsureSuccess();

    public static Task<string> EtcdctlAsync(this Node node, string arguments) => node.BashAsync($"ETCDCTL_API=3 {Etcdctl} {arguments}");

    public static Task<CommandResult> CpctlAsync(this Node node, params string[] arguments) =>
        node.ExecAsync(["cpctl", .. arguments], cancellationToken: Cancellation);

    /// <summary>Asserts a command's exit code, and that its standard error contains each text.</summary>
    public static void FailsWith(this CommandResult result, int exitCode, params string[] texts)
    {
        Assert.Equal(exitCode, result.ExitCode);
        Assert.All(texts, text => Assert.Contains(text, result.Error, StringComparison.Ordinal));
    }

    /// <summary>The items of `cpctl certs list`.</summary>
    public static async Task<IReadOnlyList<JsonNode>> CertificatesAsync(this Node node) =>
        [.. JsonNode.Parse((await node.CpctlAsync("certs", "list", "-o", "json")).Output)!["items"]!.AsArray().Select(item => item!)];

    public static async Task<string> RequestTokenAsync(this Node node, string ns, string account, int seconds)
    {
        var answer = await node.BashAsync(
            $$$"""
            echo '{"apiVersion":"authentication.k8s.io/v1","kind":"TokenRequest","spec":{"expirationSeconds":{{{seconds}}}}}' \
              | kubectl --kubeconfig /etc/kubernetes/admin.conf create --raw /api/v1/namespaces/{{{ns}}}/serviceaccounts/{{{account}}}/token -f -
            """
        );
        return (string?)JsonNode.Parse(answer)!["status"]!["token"] ?? throw new InvalidDataException("no token");
    }

    public static async Task PowerCycleAsync(this Node node)
    {
        await node.KillAsync(Cancellation);
        await node.StartAsync(Cancellation);
    }

    /// <summary>The address at which the node reaches this machine.</summary>
    public static string Gateway(this Node node) => node.Address[..node.Address.LastIndexOf('.')] + ".1";
}
