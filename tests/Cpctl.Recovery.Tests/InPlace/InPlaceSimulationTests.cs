using Cpctl.Api.Contract;
using Cpctl.NodeLocal.Tests.Phases;
using CsCheck;

namespace Cpctl.Recovery.Tests.InPlace;

/// <summary>
/// Restores and aborts in any order, each killed anywhere: there is always a command that gets out, and never a node without data.
/// </summary>
[Trait("Category", "Unit")]
public sealed class InPlaceSimulationTests
{
    private const int MoreThanAll = 100;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public async Task Run_AnyOrderOfRestoreAbortAndKill_EndsWithOneOfBoth(bool endsWithAbort) =>
        await Gen.Select(Gen.Bool, Gen.Int[0, 14])
            .Array[1, 6]
            .Seeded()
            .SampleAsync(
                async runs =>
                {
                    using var simulation = new SimulatedInPlaceRestore();
                    foreach (var (isAbort, killedAt) in runs)
                    {
                        await TryAsync(simulation, isAbort, killedAt);
                        simulation.Check();
                    }

                    await GetOutAsync(simulation, endsWithAbort);
                },
                iter: 150
            );

    /// <summary>The case of the report: an abort that ended before it was done, then the restore twice, then the abort.</summary>
    [Fact]
    public async Task Run_AbortKilledThenTheRestoreAgain_IsRefusedUntilTheAbortIsDone()
    {
        for (var killedAt = 1; ; killedAt++)
        {
            using var simulation = new SimulatedInPlaceRestore();
            await TryAsync(simulation, isAbort: false, killedAt: 3);
            await TryAsync(simulation, isAbort: true, killedAt);
            if (!simulation.IsBegun)
                break;

            Assert.Equal(ExitCode.Refused, await TryAsync(simulation, isAbort: false));
            Assert.Equal(ExitCode.Refused, await TryAsync(simulation, isAbort: false));
            Assert.Null(await TryAsync(simulation, isAbort: true));
            Assert.True(simulation.HasOldData);
            simulation.CheckDone();
        }
    }

    [Fact]
    public async Task Run_WhatWasBuiltIsGone_NothingGoesAndAbortGetsOut()
    {
        using var simulation = new SimulatedInPlaceRestore();
        await TryAsync(simulation, isAbort: false, killedAt: 3);
        simulation.LoseBuilt();

        Assert.Equal(ExitCode.Failed, await TryAsync(simulation, isAbort: false));
        Assert.Equal(ExitCode.Failed, await TryAsync(simulation, isAbort: false));
        Assert.True(simulation.HasOldData);
        Assert.Null(await TryAsync(simulation, isAbort: true));
        simulation.CheckDone();
    }

    /// <summary>Runs the restore or its abort as a user would: the wanted command first, and the other one if that is refused.</summary>
    private static async Task GetOutAsync(SimulatedInPlaceRestore simulation, bool abort)
    {
        if (await TryAsync(simulation, abort) is not null)
            Assert.Null(await TryAsync(simulation, !abort));
        simulation.Check();
        simulation.CheckDone();
    }

    /// <returns>Null when it was done or killed, else how it failed.</returns>
    private static async Task<ExitCode?> TryAsync(SimulatedInPlaceRestore simulation, bool isAbort, int killedAt = MoreThanAll)
    {
        var progress = new KillingProgress(killedAt);
        try
        {
            await (isAbort ? simulation.AbortAsync(progress, Cancellation) : simulation.RestoreAsync(progress, Cancellation));
            return null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
        catch (CpctlException e)
        {
            return e.Code;
        }
    }
}
