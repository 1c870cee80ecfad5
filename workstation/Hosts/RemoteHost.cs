using Cpctl.Api.Contract;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Hosts;

/// <summary>A host of the cluster file during one command: its connection, its facts, and what the command did to it.</summary>
internal sealed class RemoteHost(HostEntry entry, IHostProgress progress)
{
    public HostEntry Entry { get; } = entry;

    public string Label => Entry.Target.ToString();

    public SshSession? Session { get; set; }

    /// <summary>The facts gathered from the host; null until it has answered.</summary>
    public HostSurveyResult? Facts { get; set; }

    /// <summary>The error after which the command skipped this host; null if there was none.</summary>
    public CpctlException? Failure { get; private set; }

    /// <summary>What the command changed, or in a dry run would change.</summary>
    public List<string> Changes { get; } = [];

    /// <summary>The warnings that cpctl commands printed on the host, except preflight's, which are reported earlier.</summary>
    public List<string> PhaseWarnings { get; } = [];

    /// <summary>The name of the kubelet binary that this command has copied to the host for a later rollout; null for none.</summary>
    public string? StagedKubelet { get; set; }

    /// <summary>Whether the workstation's cpctl was copied to the host for a check, but not installed.</summary>
    public bool HasStagedCpctl { get; set; }

    /// <summary>Whether the host passed every preflight check as it was found.</summary>
    public bool HasPassedPreflight { get; set; }

    /// <summary>The proxy variables with which the host's scripts run.</summary>
    public IReadOnlyList<string> Variables { get; set; } = [];

    /// <summary>The node that the host was before it was wiped or reset. It keeps that name and address.</summary>
    public NodeNaming? Former { get; set; }

    /// <summary>The result of <see cref="NodeAddressSelector"/>; null if no address of the host fits the cluster.</summary>
    public string? ChosenIp { get; set; }

    /// <summary>The node's name; null if the host has not answered and the file gives none.</summary>
    public string? Name => Facts?.Node?.Name ?? Entry.Name ?? Former?.Name ?? (Facts?["hostname"] is { } own ? NodeName.Of(own) : null);

    public string? Ip =>
        Facts?.Node?.Ip
        ?? Entry.NodeIP?.Split(',')[0]
        ?? DefaultIp
        ?? Facts?["address"]
        ?? (IpAddressRules.TryParse(Entry.Address, out _) ? Entry.Address : null);

    /// <summary>Whether the cluster file lists the host as a worker, but the cluster's CA proves its promotion to control plane.</summary>
    public bool IsPromoted { get; set; }

    /// <summary>
    /// The host's role: that in the cluster file, or control-plane after a verified promotion. A host that reports being a worker is
    /// believed; one that merely reports being a control-plane node is not.
    /// </summary>
    public NodeRole Role =>
        Facts?.Node?.Role == NodeRole.Worker ? NodeRole.Worker
        : IsPromoted && IsNode ? NodeRole.ControlPlane
        : Entry.Role;

    public bool IsNode => Facts is { IsNode: true };

    public bool IsControlPlane => Role == NodeRole.ControlPlane;

    /// <summary>Whether the host is a control-plane node already, and is not being reset.</summary>
    public bool RunsControlPlane => IsNode && IsControlPlane && !Facts!.IsResetting;

    /// <summary>The options that pass the planned name and address to preflight, bootstrap, join and restore.</summary>
    public IEnumerable<string> Naming =>
        (Entry.NodeIP ?? Facts?.Node?.Ip ?? DefaultIp) is { } ip ? [$"--node-name={Name}", $"--node-ip={ip}"] : [$"--node-name={Name}"];

    private string? DefaultIp => Former is { } former && Facts!.Owns(former.Ip) ? former.Ip : ChosenIp;

    public void Report(string message) => progress.Report(Label, message);

    public void Rest(string message) => progress.Rest(Label, message);

    public void Fail(CpctlException failure)
    {
        Failure ??= failure;
        progress.Fail(Label, failure.What);
    }

    public Task<RemoteScriptResult> RunAsync(RemoteScript script, CancellationToken cancellationToken) =>
        Session!.RunAsync(script with { Variables = Variables }, cancellationToken);

    /// <summary>Runs a script, and shows the phases that cpctl prints in it as the host's progress.</summary>
    /// <returns>The script's standard output.</returns>
    /// <exception cref="CpctlException">The script failed, or the connection dropped.</exception>
    public async Task<string> DoAsync(string work, RemoteScript script, CancellationToken cancellationToken)
    {
        Report(work);
        return (await RunAsync(script with { OnError = script.OnError + ReportPhase }, cancellationToken)).OrThrow(work);

        void ReportPhase(string line)
        {
            if (!line.StartsWith('[') || line.Split("s] ", 2) is not [_, var phase])
                return;
            if (phase.Split(": warning: ", 2) is [not "preflight", var warning])
                PhaseWarnings.Add(warning);
            if (!phase.Contains(": done in ", StringComparison.Ordinal))
                Report($"{work}: {phase.Replace(": started", "", StringComparison.Ordinal)}");
        }
    }

    public async Task SurveyAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        // Read the local time now, to compare it with the host's time, which the script prints first.
        var now = time.GetUtcNow();
        var survey = HostScripts.Named(
            "survey",
            Entry.Role == NodeRole.Worker ? "worker" : "",
            Facts?["cpctl-file"] ?? "",
            Facts?["cpctl"] ?? ""
        );
        Former = Facts?.Node is { } node ? new NodeNaming(node.Name, node.Ip) : Former;

        // Run the script without cpctl's proxy variables, because it reports the host's own.
        Facts = HostSurveyResult.Parse((await Session!.RunAsync(survey, cancellationToken)).OrThrow("examining the host"), now);
    }
}
