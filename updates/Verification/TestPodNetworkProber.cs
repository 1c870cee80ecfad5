using System.Globalization;
using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;

namespace Cpctl.Updates.Verification;

/// <summary>Runs network probes inside test pods through exec.</summary>
internal sealed class TestPodNetworkProber(PodExec exec, string run, TimeProvider time)
{
    /// <summary>Extra time for the exec request through API server and kubelet, and for the program to start.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    /// <param name="from">The pod that probes.</param>
    /// <param name="limit">How long it tries each target; whole seconds.</param>
    /// <param name="targets">All are tried at the same time.</param>
    /// <returns>One result for each target, in their order.</returns>
    /// <exception cref="KubernetesTransportException">The program could not be run.</exception>
    public async Task<IReadOnlyList<ProbeResult>> TryAsync(
        NodeTestPod from,
        TimeSpan limit,
        IReadOnlyCollection<ProbeTarget> targets,
        CancellationToken cancellationToken
    )
    {
        var seconds = Math.Ceiling(limit.TotalSeconds).ToString("0", CultureInfo.InvariantCulture);
        string[] command = [ComponentNames.CpctlPath, "verify-pod", "probe", run, seconds, .. targets.Select(target => target.ToString())];
        using var output = new MemoryStream();
        using var limited = new TimeoutToken(limit + Grace, time, cancellationToken);
        try
        {
            var outcome = await exec(run, from.Name, TestManifests.Name, command, output, limited.Token);
            return outcome.Succeeded
                ? Parse(output.ToArray(), targets.Count)
                : throw new KubernetesTransportException($"{outcome.Message} {outcome.Error}".Trim(), null);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new KubernetesTransportException("the program in the pod did not end in time", null);
        }
    }

    private static ProbeResult[] Parse(byte[] output, int expected)
    {
        try
        {
            var results = Encoding
                .UTF8.GetString(output)
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => JsonSerializer.Deserialize(line, VerificationJson.Default.ProbeResult))
                .OfType<ProbeResult>()
                .ToArray();
            return results.Length == expected ? results : throw new JsonException($"{results.Length} results instead of {expected}");
        }
        catch (JsonException e)
        {
            throw new KubernetesTransportException($"the program in the pod gave an invalid answer: {e.Message}", e);
        }
    }
}

/// <summary>Runs a program in a container of a pod: <see cref="KubernetesClient.ExecAsync"/>.</summary>
public delegate Task<PodExecResult> PodExec(
    string ns,
    string pod,
    string container,
    IReadOnlyList<string> command,
    Stream output,
    CancellationToken cancellationToken
);
