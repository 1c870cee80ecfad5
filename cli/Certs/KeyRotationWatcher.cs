using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Phases;
using Cpctl.Pki.Rotation;

namespace Cpctl.Cli.Certs;

/// <summary>Polls a key rotation and shows its steps until it is complete. The rotation continues if the command stops watching.</summary>
internal sealed class KeyRotationWatcher(IKubernetesClient api, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The steps of a key rotation before Complete, which the progress display shows as phases.</summary>
    public static IReadOnlyList<string> Phases { get; } = [.. RotationStepNames.All.Where(step => step != RotationStepNames.Complete)];

    /// <exception cref="CpctlException">Exit code 3: the operator can't use the CA that the user provided.</exception>
    public async Task<KeyRotationStatus> FollowAsync(string id, IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var shown = -1;
        while (true)
        {
            var rotation = await TryReadAsync(id, progress, cancellationToken);
            if (rotation is not null)
            {
                RequireAccepted(rotation);
                shown = Show(shown, rotation, progress);
                if (rotation.CompletedAt is not null)
                    return rotation;
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    private static void RequireAccepted(KeyRotationStatus rotation)
    {
        if (rotation.Step != RotationStepNames.Refused)
            return;
        throw new CpctlException(
            ExitCode.Refused,
            $"the operator refuses this as the next {RotationName.Title(rotation.Name)}",
            rotation.Waiting ?? "it gives no reason",
            "Use another CA, or omit --pki to let cpctl generate one. Nothing was changed."
        );
    }

    /// <summary>Advances the display to the current step, including steps that began and ended between two polls.</summary>
    private static int Show(int shown, KeyRotationStatus rotation, IPhaseProgress progress)
    {
        var now = rotation.CompletedAt is not null ? Phases.Count : Phases.ToList().IndexOf(rotation.Step);
        for (; shown < now; shown++)
        {
            if (shown >= 0)
                progress.End(Phases[shown]);

            if (shown + 1 < Phases.Count)
                progress.Begin(Phases[shown + 1]);
        }

        if (rotation.Waiting is { } waiting && now < Phases.Count)
            progress.Report(waiting);

        return shown;
    }

    /// <summary>
    /// Reads the key rotation's status. Returns null on temporary errors, so that watching continues while an API server is replaced.
    /// </summary>
    private async Task<KeyRotationStatus?> TryReadAsync(string id, IPhaseProgress progress, CancellationToken cancellationToken)
    {
        try
        {
            var controlPlane = await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
            return controlPlane?.Status?.Rotation is { } rotation && rotation.Id == id ? rotation : null;
        }
        catch (Exception e) when (TransientApiErrorClassifier.Is(e))
        {
            progress.Report("the API server does not answer at the moment");
            return null;
        }
    }
}
