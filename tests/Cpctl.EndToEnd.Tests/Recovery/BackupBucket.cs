using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.Recovery.Tests.Destinations.S3;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>A real S3 store that the nodes reach over HTTPS, as the destination of their backups.</summary>
internal sealed class BackupBucket(TestAuthority authority, S3Server server) : IDisposable
{
    public const string Place = $"s3://{S3Server.Bucket}/{Prefix}";
    public const string Key = "/root/bucket.key";

    private const string Prefix = "clusters/blue";

    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(5);

    public S3Server Server => server;

    /// <summary>Starts the store, turns the continuous backup on, and waits until it keeps up.</summary>
    /// <param name="more">Further fields of spec.backup.</param>
    public static Task<BackupBucket> StartAsync(Node node, JsonObject? more = null)
    {
        (more ??= [])["continuous"] = new JsonObject();
        return StartWithAsync(node, more);
    }

    /// <summary>Starts the store and makes it the cluster's destination.</summary>
    /// <param name="backup">The fields of spec.backup besides the destination and the recipients.</param>
    public static async Task<BackupBucket> StartWithAsync(Node node, JsonObject backup)
    {
        var gateway = node.Gateway();
        var authority = new TestAuthority(gateway);
        var bucket = new BackupBucket(authority, await S3Server.StartAsync(authority, gateway));
        try
        {
            await bucket.ConfigureAsync(node, backup);
            if (backup.ContainsKey("continuous"))
                await ConditionAsync(node, "ChangesStored", "True");
            return bucket;
        }
        catch
        {
            bucket.Dispose();
            throw;
        }
    }

    public static Task SetSecretAsync(Node node, string secret) =>
        node.ApplyAsync(
            "apiVersion: v1\nkind: Secret\nmetadata: {name: backup-store, namespace: cpctl-system}\n"
                + $"stringData: {{accessKeyID: \"{S3Server.AccessKey}\", secretAccessKey: \"{secret}\"}}"
        );

    public static Task ConditionAsync(Node node, string type, string status) =>
        Eventually.HoldsAsync($"{type} is {status}", Soon, async () =>
        {
            var found = await node.ExecAsync(
                [
                    "kubectl",
                    "--kubeconfig=/etc/kubernetes/admin.conf",
                    "get",
                    "controlplane/cluster",
                    $"-ojsonpath={{.status.conditions[?(@.type==\"{type}\")]}}",
                ],
                cancellationToken: Cancellation
            );
            return found.Output.Contains($"\"status\":\"{status}\"", StringComparison.Ordinal) ? null : found.Output + found.Error;
        });

    /// <summary>Waits until the log has a change of a ConfigMap in the namespace default, and returns its revision.</summary>
    public static async Task<long> LoggedAsync(Node node, string change, string name)
    {
        long? revision = null;
        await Eventually.HoldsAsync($"{name} is logged as {change}", Soon, async () =>
        {
            var log = await node.CpctlAsync(
                "backup",
                "log",
                Place,
                "-i",
                Key,
                "-n",
                "default",
                "--kind",
                "configmap",
                "--name",
                name,
                "-o",
                "json"
            );
            var items = log.ExitCode == 0 ? JsonNode.Parse(log.Output)!["items"]!.AsArray() : [];
            revision = (long?)items.FirstOrDefault(item => (string?)item!["change"] == change)?["revision"];
            return revision is null ? log.Output + log.Error : null;
        });
        return revision!.Value;
    }

    /// <summary>Gives a machine that is no node the recovery key, and returns the variables with which it reaches the store.</summary>
    public async Task<string> OpenToAsync(Node from, Node bare)
    {
        await CarriedFiles.CarryAsync(from, bare, Key);
        await bare.WriteFileAsync("/root/store.pem", authority.Pem, Cancellation);
        return $"AWS_ENDPOINT_URL={server.Endpoint} AWS_ACCESS_KEY_ID={S3Server.AccessKey} AWS_SECRET_ACCESS_KEY={S3Server.Secret} "
            + "AWS_CA_BUNDLE=/root/store.pem";
    }

    public void Dispose()
    {
        server.Dispose();
        authority.Dispose();
    }

    private async Task ConfigureAsync(Node node, JsonObject backup)
    {
        await node.BashAsync($"rm -f {Key}");
        await SetSecretAsync(node, S3Server.Secret);
        backup["recipients"] = new JsonArray(await node.CreateRecoveryKeyAsync(Key));
        backup["destination"] = new JsonObject
        {
            ["directory"] = null,
            ["s3"] = new JsonObject
            {
                ["endpoint"] = server.Endpoint.AbsoluteUri,
                ["bucket"] = S3Server.Bucket,
                ["prefix"] = Prefix,
                ["caBundle"] = authority.Pem,
                ["credentialsSecret"] = new JsonObject { ["name"] = "backup-store" },
            },
        };
        await new ControlPlaneEdit(node).PatchAsync(new JsonObject { ["backup"] = backup }, Cancellation);
    }
}
