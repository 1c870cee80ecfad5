using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.Updates.Verification;

namespace Cpctl.Updates.Automatic;

/// <summary>Runs the checks of <c>cpctl verify</c> for one step of an update, and remembers for how long it has tried.</summary>
/// <param name="verify">Runs the checks.</param>
/// <param name="time">Supplies monotonic time, which clock changes do not affect.</param>
internal sealed class UpdateVerifier(Func<CancellationToken, Task<IReadOnlyList<CheckResult>>> verify, TimeProvider time)
{
    private (VerificationStep Step, long Began, VerificationResult Result)? _last;

    /// <summary>Whether to ignore a node's problems: the node is offline or gone, or it joined after the change began.</summary>
    public static bool IsExcused(KubeNode? node, ControlPlaneNode? member, DateTimeOffset? began, DateTimeOffset now) =>
        node is null
        || node.Metadata.CreationTimestamp > began
        || (!node.IsReady() && (member is null || AgentLiveness.IsSilent(member, now)));

    /// <summary>The last result of the given verification; null when it has not run.</summary>
    public VerificationResult? ResultOf(VerificationStep step) => _last is { } last && last.Step == step ? last.Result : null;

    /// <param name="step">What is verified.</param>
    /// <param name="isExcused">Whether the problems of a node are no fault of the release.</param>
    public async Task<VerificationResult> RunAsync(VerificationStep step, Func<string, bool> isExcused, CancellationToken cancellationToken)
    {
        var before = ResultOf(step);
        var began = before is null ? time.GetTimestamp() : _last!.Value.Began;
        var problems = await ProblemsAsync(isExcused, cancellationToken);
        var result = new VerificationResult(problems, (before?.Attempts ?? 0) + 1, time.GetElapsedTime(began));
        _last = (step, began, result);
        return result;
    }

    private async Task<IReadOnlyList<Finding>> ProblemsAsync(Func<string, bool> isExcused, CancellationToken cancellationToken)
    {
        try
        {
            return
            [
                .. from check in await verify(cancellationToken)
                from problem in check.Problems
                select problem with
                {
                    Check = check.Name,
                    IsIgnored = problem.About is { } node && isExcused(node),
                },
            ];
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException or CpctlException)
        {
            return [new(Severity.Unchecked, null, e.Message, Remedy: "") { Check = ClusterVerification.ApiCheck }];
        }
    }
}

/// <summary>Identifies one of the cluster verifications that run during an automatic update.</summary>
internal sealed record VerificationStep(DateTimeOffset? SetAt, DateTimeOffset? CompletedAt, int Changed)
{
    public static VerificationStep Of(UpdateTarget target, int changed) => new(target.SetAt, target.CompletedAt, changed);
}

/// <summary>What the last attempt to verify the cluster during an update found.</summary>
/// <param name="Problems">Empty when every check passed. Problems of nodes that are unrelated to the release are marked as ignored.</param>
/// <param name="Attempts">The number of attempts for this step.</param>
/// <param name="Elapsed">From the beginning of the first attempt to the end of this one.</param>
internal sealed record VerificationResult(IReadOnlyList<Finding> Problems, int Attempts, TimeSpan Elapsed)
{
    /// <summary>Identifies a problem in <see cref="UpdateTarget.KnownProblems"/>.</summary>
    public static string Key(Finding problem) => problem.About is null ? problem.Check : $"{problem.Check}/{problem.About}";

    public static string Text(Finding problem) => $"{Key(problem)}: {problem.What}";
}
