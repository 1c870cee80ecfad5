using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>The objects of a new namespace, to which Kubernetes adds some asynchronously.</summary>
internal static class NewNamespace
{
    /// <summary>The first Kubernetes minor version that creates no token Secrets for service accounts.</summary>
    private const int MinorWithoutTokens = 24;

    /// <summary>Waits for the cluster's authority, the service accounts and, before Kubernetes 1.24, a token for each of them.</summary>
    /// <param name="node">Of the cluster.</param>
    /// <param name="name">Of the namespace.</param>
    /// <param name="serviceAccounts">How many there will be, with the one that each namespace has.</param>
    public static async Task IsCompleteAsync(Node node, string name, int serviceAccounts)
    {
        var minor = int.Parse(
            ((string)JsonNode.Parse(await node.KubectlAsync("get --raw /version"))!["minor"]!).TrimEnd('+'),
            CultureInfo.InvariantCulture
        );
        var expected = minor < MinorWithoutTokens ? serviceAccounts : 0;
        await Eventually.HoldsAsync("the namespace is complete", TimeSpan.FromMinutes(1), async () =>
        {
            if ((await node.KubectlAsync($"-n {name} get configmap kube-root-ca.crt --ignore-not-found -o name")).Length == 0)
                return "there is no authority";
            var accounts = await node.ListAsync("serviceaccounts", name);
            var tokens = accounts.Sum(account => account["secrets"]?.AsArray().Count ?? 0);
            return accounts.Count == serviceAccounts && tokens == expected ? null : $"{accounts.Count} service accounts, {tokens} tokens";
        });
    }

    /// <summary>Lists a namespace's objects, and those that controllers created for them, with uid and resource version.</summary>
    public static Task<string> ObjectsAsync(Node node, string name) =>
        node.KubectlAsync(
            $$"""get configmaps,secrets,serviceaccounts,rolebindings -n {{name}} --chunk-size=10 --sort-by=.metadata.uid -o jsonpath='{range .items[*]}{.kind} {.metadata.name} {.metadata.uid} {.metadata.resourceVersion} {.data}{"\n"}{end}'"""
        );
}
