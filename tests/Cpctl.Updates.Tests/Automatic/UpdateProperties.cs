using Cpctl.Api.Contract.Resources;
using Cpctl.Updates.Automatic;
using Cpctl.Updates.Tests.Releases;
using CsCheck;

namespace Cpctl.Updates.Tests.Automatic;

/// <summary>Any order of releases, failures, holds and successes.</summary>
[Trait("Category", "Unit")]
public sealed class UpdateProperties
{
    private static readonly Gen<(int What, int Which)[]> Histories = Gen.Select(Gen.Int[0, 5], Gen.Int[3, 9]).Array[0, 60];

    [Fact]
    public void Next_AnyHistory_NeverTriesAFailedReleaseNorReplacesAnUnfinishedTarget() =>
        Histories
            .Seeded()
            .Sample(history => Play(history) is { } violation ? throw new InvalidOperationException(violation) : true, iter: 1_000);

    private static string? Play((int What, int Which)[] history)
    {
        var (status, releases, isHeld) = (new UpdatesStatus(), new List<Release>(), false);
        foreach (var (what, which) in history)
        {
            var outcome = new ControlPlaneUpdateProgress
            {
                Changed = what == 0 ? 3 : 0,
                IsInstalled = what == 0,
                Failure = what == 1 ? new("it ended") : null,
            };
            isHeld = what == 2 ? !isHeld : isHeld;
            var name = $"v1.30.{which}";
            if (what == 3 && releases.TrueForAll(release => release.Name != name))
                releases.Add(TestPublisher.Release(name, Situations.Now));
            if (what == 4)
                releases.RemoveAll(release => release.Name == name);

            var controlPlane = Situations.ControlPlane(Situations.Updates with { Hold = isHeld });
            var next = AutoUpdatePlanner.Next(
                Situations.Of(controlPlane, status, outcome, [.. releases, TestPublisher.Release("v1.30.1", Situations.Now)]) with
                {
                    Verification = Situations.Passed,
                }
            );
            if (Violation(status, next, isHeld) is { } violation)
                return violation;
            status = next;
        }

        return null;
    }

    private static string? Violation(UpdatesStatus before, UpdatesStatus next, bool isHeld)
    {
        var isNew = next.Target is { CompletedAt: null } && next.Target.Name != before.Target?.Name;
        return isNew && before.Target is { CompletedAt: null } ? $"{next.Target!.Name} replaces {before.Target.Name}, which is under way"
            : isNew && before.Failed.Any(failed => failed.Name == next.Target!.Name) ? $"{next.Target!.Name} is tried again"
            : isNew && isHeld ? $"{next.Target!.Name} begins although updates are held"
            : next.Target is { } target && next.Failed.Any(failed => failed.Name == target.Name) ? $"{target.Name} failed and stays"
            : null;
    }
}
