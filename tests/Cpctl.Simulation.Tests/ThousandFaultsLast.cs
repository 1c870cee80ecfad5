using Xunit.Sdk;
using Xunit.v3;

namespace Cpctl.Simulation.Tests;

/// <summary>The thousand faults have a goal for their time, so they compete with the tests on nodes, which are busiest at first.</summary>
public sealed class ThousandFaultsLast : ITestMethodOrderer
{
    private const string Last = nameof(SimulationTests.FixedSeeds_ThroughAThousandFaults_BreakNoRuleAndRepeat);

    /// <inheritdoc/>
    public IReadOnlyCollection<TTestMethod?> OrderTestMethods<TTestMethod>(IReadOnlyCollection<TTestMethod?> testMethods)
        where TTestMethod : notnull, ITestMethod => [.. testMethods.OrderBy(method => method?.MethodName == Last)];
}
