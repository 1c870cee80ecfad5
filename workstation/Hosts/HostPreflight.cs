using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Hosts;

/// <summary>Runs <c>cpctl preflight --fix</c> on a host and reports its findings.</summary>
/// <param name="configuration">The configuration of a cluster that may be created on this host; null if the host joins one.</param>
internal sealed class HostPreflight(RemoteHost host, ClusterFile file, string? configuration)
{
    /// <summary>The cpctl that runs the checks.</summary>
    public string Program { get; init; } = "cpctl";

    /// <summary>
    /// Set for a preview, which changes nothing: the checks to ignore, because they can pass only once cpctl has installed the host's
    /// software. Null to fix and check the host.
    /// </summary>
    public IReadOnlyList<string>? Pending { get; init; }

    /// <summary>The role for which only the firewall is checked; null to run all checks for the role in the file.</summary>
    public NodeRole? FirewallRole { get; init; }

    /// <param name="warn">Receives each warning with its remedy.</param>
    /// <returns>Whether something was fixed, or in a preview would be.</returns>
    /// <exception cref="CpctlException">The host can't become a node.</exception>
    public async Task<bool> RunAsync(Action<RemoteHost, string> warn, CancellationToken cancellationToken)
    {
        host.Report("preflight");
        List<string> arguments = [Program, "preflight", "--fix", "--output=json", .. host.Naming];
        arguments.AddRange((file.Hosts.Ignore ?? []).Select(check => $"--ignore={check}"));
        arguments.AddRange(
            configuration is not null ? ["--config=-"]
            : (FirewallRole ?? host.Entry.Role) == NodeRole.Worker ? ["--worker", "--join"]
            : ["--join"]
        );
        if (FirewallRole is not null)
            arguments.Add("--firewall");

        // A joining host's preflight lacks the spec, so skip its cgroup driver and swap checks where the spec differs from the defaults.
        if (configuration is null && !ContainerdConfiguration.UsesSystemd(file.Spec))
            arguments.Add("--ignore=cgroup-driver");
        if (configuration is null && file.Spec.Kubelet?.Configuration?["failSwapOn"]?.ToString() == "false")
            arguments.Add("--ignore=swap");
        if (configuration is null)
            arguments.Add($"--pod-subnet={file.Spec.Networking.PodSubnet}");
        if (configuration is null && file.Spec.PodNetwork is not null)
            arguments.Add("--pod-network");
        if (Pending is not null)
            arguments.Add("--dry-run");
        var result = await host.RunAsync(new RemoteScript("\"$@\"", arguments).With(configuration ?? ""), cancellationToken);

        // A change of the firewall is shown in full, because it opens ports.
        if (result.Error.Split("fix firewall: ") is [_, _, ..] opened)
        {
            var commands = string.Join('\n', opened[1..].Select(rest => rest.Split('\n')[0]));
            var verb = Pending is null ? "has opened" : "would open";
            warn(host, $"firewall: cpctl {verb} it for the cluster, in these steps:\n{commands}");
        }

        var fixes = result
            .Error.Split('\n')
            .Any(line => line.StartsWith(Pending is null ? "fix " : "would fix ", StringComparison.Ordinal));
        Judge(result, Pending is [] && !fixes ? null : Pending, text => warn(host, text));
        return fixes;
    }

    /// <summary>Reports a preflight run's warnings and throws its errors. A preview omits those that the installation will fix.</summary>
    internal static void Judge(RemoteScriptResult result, IReadOnlyList<string>? pending, Action<string> warn)
    {
        if (result.Output.Length == 0)
            throw result.Failure("preflight");
        var findings = StrictJson.Parse(result.Output)!["items"]!
            .AsArray()
            .Where(item => pending is null || !((bool)item!["fixable"]! || pending.Contains((string)item["check"]!)))
            .ToList();
        var errors = findings.FindAll(item => (string?)item!["level"] == "error" && !(bool)item["ignored"]!);
        foreach (var warning in findings.Except(errors))
            warn($"{warning!["check"]}: {warning["message"]}\ndo: {warning["remedy"]}");
        if (errors.Count > 0)
        {
            throw new CpctlException(
                (ExitCode)result.ExitCode,
                "the host is not ready",
                string.Join('\n', errors.Select(item => $"{item!["check"]}: {item["message"]}")),
                string.Join('\n', errors.Select(item => $"{item!["remedy"]}"))
            );
        }
    }
}
