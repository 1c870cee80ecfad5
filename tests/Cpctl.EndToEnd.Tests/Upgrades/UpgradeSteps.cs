using System.Text.Json.Nodes;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.EndToEnd.Tests.Upgrades;

/// <summary>Steps that the tests of rehearsals and trials share.</summary>
internal static class UpgradeSteps
{
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(6);

    /// <summary>Returns settings with which an old API server ends its watches at once, and not after a minute.</summary>
    public static JsonObject ShortDrains()
    {
        var spec = new JsonObject();
        SetShortDrains(spec);
        return spec;
    }

    /// <summary>Replaces the API server's settings in a spec with those of <see cref="ShortDrains"/>.</summary>
    public static void SetShortDrains(JsonNode spec) =>
        spec["apiServer"] = JsonNode.Parse("""{"extraArgs": {"shutdown-watch-termination-grace-period": "2s"}}""");

    /// <summary>Runs cpctl on this machine with only the node's kubeconfig, and logs its output.</summary>
    public static async Task<CommandResult> FromWorkstationAsync(this Toolchain toolchain, Node node, string line)
    {
        var folder = TemporaryFolder.Create();
        try
        {
            await node.CopyOutAsync("/etc/kubernetes/admin.conf", Path.Combine(folder.FullName, "admin.conf"), Cancellation);
            Log.Progress.Say($"workstation $ cpctl {line}");
            return await new Command(toolchain.Cpctl!.Path, $"{line} --kubeconfig admin.conf".Split(' '))
            {
                WorkingDirectory = folder.FullName,
                OnLine = said => Log.Progress.Say($"workstation | {said}"),
            }.RunAsync(Cancellation);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Waits until status.upgrade.rehearsal has ended for a version, and asserts its phase.</summary>
    public static async Task<JsonNode> RehearsedAsync(this Node node, string version, string phase)
    {
        var rehearsal = await node.UntilAsync("rehearsal", $"{version} is rehearsed", status =>
            (string?)status["version"] == version && (string?)status["phase"] != "Running"
        );
        Assert.True((string?)rehearsal["phase"] == phase, $"the rehearsal is not {phase}: {rehearsal}");
        return rehearsal;
    }

    /// <summary>Waits for a state of status.upgrade.trial.</summary>
    public static Task<JsonNode> TrialAsync(this Node node, string what, Func<JsonNode, bool> holds) =>
        node.UntilAsync("trial", what, holds);

    /// <summary>Waits for a phase of the trial, and fails at once if the operator undoes the trial instead.</summary>
    public static Task<JsonNode> TrialIsAsync(this Node node, string phase) => node.TrialAsync($"the trial is {phase}", trial =>
        {
            Assert.True((string?)trial["phase"] != "Undoing" || phase is "Undoing" or "Undone", $"the trial is being undone: {trial}");
            return (string?)trial["phase"] == phase;
        });

    /// <summary>Asserts the release of every API server, and the minor version that it behaves as.</summary>
    /// <param name="behavesAs">A release of the emulated minor version, or of the server's own.</param>
    public static async Task ServeAsync(this IEnumerable<Node> nodes, string version, string behavesAs)
    {
        foreach (var node in nodes)
        {
            var served = JsonNode.Parse(await node.KubectlAsync($"-s https://{node.Address}:6443 get --raw /version"))!;
            Log.Progress.Say($"{node.Name}: /version is {served.ToJsonString()}");
            Assert.Equal(version, (string?)served["gitVersion"]);
            Assert.Equal(behavesAs.Split('.')[1], (string?)(served["emulationMinor"] ?? served["minor"]));
        }
    }

    private static async Task<JsonNode> UntilAsync(this Node node, string field, string what, Func<JsonNode, bool> holds)
    {
        JsonNode? status = null;
        var told = "";
        await Eventually.HoldsAsync(what, Limit, async () =>
        {
            status = (await node.ControlPlaneAsync())["status"]?["upgrade"]?[field];
            var now = $"{field}: {status?.ToJsonString()}";
            if (now != told)
                Log.Progress.Say(told = now);
            return status is not null && holds(status) ? null : now;
        });
        return status!;
    }
}
