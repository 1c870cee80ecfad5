using System.Text;
using static System.FormattableString;

namespace Cpctl.Cli.Tests.Operator.Growth;

/// <summary>Prints the operator's cost by cluster size. CPU and memory are the process's, so no other test runs meanwhile.</summary>
[Trait("Category", "Soak")]
[Collection(nameof(GrowthFiguresTests))]
[CollectionDefinition(nameof(GrowthFiguresTests), DisableParallelization = true)]
public sealed class GrowthFiguresTests(ITestOutputHelper output)
{
    private const int Minutes = 10;
    private const double MiB = 1 << 20;

    [Fact]
    public void Operator_TenMinutesAtRest_RetainsNoMoreThanAfterItsStart()
    {
        // The first run pays for the compiler.
        Measure(1000);
        var table = new StringBuilder()
            .AppendLine("                   start                                         a minute at rest                       retained")
            .AppendLine("workers     CPU  requests   received      CPU  of a core  reconciles  requests   received  allocated     memory");
        foreach (var workers in new[] { 10, 100, 1000 })
            table.AppendLine(Measure(workers));

        output.WriteLine(table.ToString());
    }

    [Fact]
    public void Operator_WorkersJoinAtOnce_AdmitsThemAll()
    {
        // The first run pays for the compiler.
        JoiningWorkers.Measure(500);
        foreach (var workers in new[] { 125, 250, 500, 1000 })
            output.WriteLine(JoiningWorkers.Describe(workers, JoiningWorkers.Measure(workers)));
    }

    [Fact]
    public void OsUpdate_AThousandWorkers_CostsFourTimesAsMuchAsAQuarter() => UpdatingWorkers.AssertLinear(250, maxUnavailable: 10);

    private static string Measure(int workers)
    {
        using var simulated = new SimulatedOperator(workers);
        var empty = simulated.Api.MeasureMemory();
        var start = simulated.Start();
        simulated.Pass(TimeSpan.FromMinutes(1));
        var filled = simulated.Api.MeasureMemory();
        var rest = simulated.Pass(TimeSpan.FromMinutes(Minutes));
        var retained = simulated.Api.MeasureMemory();

        Assert.Empty(simulated.Failures);
        Assert.True(retained - filled < MiB, $"{retained - filled} bytes more after {Minutes} minutes");
        var cpu = rest.Cost.Cpu / Minutes;
        return Invariant(
                $"{workers, 7} {start.Cost.Cpu.TotalMilliseconds, 4:F0} ms {start.Traffic.Requests, 9} {start.Traffic.Bytes / MiB, 6:F1} MiB"
            )
            + Invariant($" {cpu.TotalMilliseconds, 5:F0} ms {100 * cpu.TotalMinutes, 8:F2} % {rest.Reconciles.Values.Sum() / Minutes, 11}")
            + Invariant($" {rest.Traffic.Requests / Minutes, 9} {rest.Traffic.Bytes / MiB / Minutes, 6:F1} MiB")
            + Invariant($" {rest.Cost.Allocated / MiB / Minutes, 6:F1} MiB {(retained - empty) / MiB, 6:F1} MiB");
    }
}
