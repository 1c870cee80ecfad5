using Xunit.Sdk;
using Xunit.v3;

namespace Cpctl.EndToEnd.Tests.Upgrades;

/// <summary>
/// Marks tests that upgrade the shared cluster. They run first, so that the cluster is installed once, in the older release; all other
/// tests run on the upgraded cluster.
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class OlderReleaseAttribute : Attribute
{
    public static bool IsOn(ITestClass? tests) =>
        tests is IXunitTestClass { Class: var type } && type.IsDefined(typeof(OlderReleaseAttribute), inherit: false);
}

/// <summary>Puts classes with <see cref="OlderReleaseAttribute"/> before the others.</summary>
public sealed class OlderReleaseFirst : ITestClassOrderer
{
    /// <inheritdoc/>
    public IReadOnlyCollection<TTestClass?> OrderTestClasses<TTestClass>(IReadOnlyCollection<TTestClass?> testClasses)
        where TTestClass : notnull, ITestClass =>
        [
            .. testClasses
                .OrderBy(tests => OlderReleaseAttribute.IsOn(tests) ? 0 : 1)
                .ThenBy(tests => tests?.TestClassName, StringComparer.Ordinal),
        ];
}
