using Xunit.Sdk;
using Xunit.v3;

namespace Cpctl.Simulation.Tests;

/// <summary>The thousand faults do not run at the lowest priority, so they wait until the busiest tests on nodes are over.</summary>
public sealed class ThousandFaultsLast : ITestMethodOrderer
{
    private const string Last = nameof(SimulationTests.FixedSeeds_ThroughAThousandFaults_BreakNoRuleAndRepeat);

    /// <inheritdoc/>
    public IReadOnlyCollection<TTestMethod?> OrderTestMethods<TTestMethod>(IReadOnlyCollection<TTestMethod?> testMethods)
        where TTestMethod : notnull, ITestMethod => [.. testMethods.OrderBy(method => method?.MethodName == Last)];
}
