using System.Reflection;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Maintenance;
using Cpctl.Etcd.Membership;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rotation;
using Cpctl.Recovery.Status;

namespace Cpctl.Cli.Tests.Documentation;

/// <summary>docs/conditions.md and docs/rollouts.md explain every reason there is in the code, and none besides.</summary>
[Trait("Category", "Unit")]
public sealed partial class ConditionReferenceTests
{
    internal static HashSet<string> Types => [.. Constants(typeof(ConditionTypes)), .. Constants(typeof(BackupConditionTypes))];

    internal static HashSet<string> ConditionReasonNames =>
        [.. Constants(typeof(ConditionReasons)), .. Constants(typeof(BackupConditionReasons))];

    internal static HashSet<string> EventReasonNames =>
        [
            .. Constants(typeof(EventReasons)),
            .. Steps(typeof(MembershipStep)),
            .. Steps(typeof(MaintenanceStep)),
            MaintenanceReporter.ContentDiffers,
            .. Constants(typeof(BackupEventReasons)),
            SignersSecretStore.RefusedReason,
            BreakGlassKubeconfig.EventReason,
            .. RotationStepNames.All.Append(RotationStepNames.Refused).Select(step => $"Rotation{step}"),
        ];

    [Fact]
    public void Conditions_Reasons_AreThoseOfTheCode()
    {
        var documented = Reasons(Repository.Read("docs/conditions.md").Split("\n## Events\n")[0]);

        Assert.Equal(ConditionReasonNames, documented);
    }

    [Fact]
    public void Conditions_Types_HaveASectionEach()
    {
        var text = Repository.Read("docs/conditions.md");

        Assert.All(Types, type => Assert.Contains($"\n## {type}\n", text, StringComparison.Ordinal));
    }

    [Fact]
    public void Events_Reasons_AreThoseOfTheCode()
    {
        var documented = Reasons(Repository.Read("docs/conditions.md").Split("\n## Events\n")[1]);

        Assert.Equal(EventReasonNames, documented);
    }

    [Fact]
    public void Notices_Reasons_AreDocumented() =>
        Assert.Superset(Constants(typeof(NoticeReasons)), Reasons(Repository.Read("docs/notices.md")));

    [Fact]
    public void Gate_Rules_AreThoseOfTheCode() =>
        Assert.Equal(
            Enum.GetNames<DisruptionBlocker>().Except([nameof(DisruptionBlocker.None)]).ToHashSet(StringComparer.Ordinal),
            Reasons(Repository.Read("docs/rollouts.md"))
        );

    [Fact]
    public void Rules_NameTheirReasons_InOnePlace()
    {
        var written = new[] { "cluster/Status", "recovery/Status" }
            .SelectMany(folder => Directory.EnumerateFiles(Repository.PathOf(folder), "*Rule.cs"))
            .SelectMany(file => Literal().Matches(File.ReadAllText(file)).Select(match => $"{Path.GetFileName(file)}: {match.Value}"));

        Assert.Empty(written);
    }

    /// <summary>Returns the Event reasons of the etcd controllers, which are named after their steps.</summary>
    private static IEnumerable<string> Steps(Type steps) =>
        steps
            .GetNestedTypes(BindingFlags.Public | BindingFlags.NonPublic)
            .Where(step => step.Name is not (nameof(MembershipStep.Nothing) or nameof(MembershipStep.Wait)))
            .Select(step => $"Etcd{step.Name}");

    private static HashSet<string> Constants(Type type) =>
        [
            .. type.GetFields(BindingFlags.Public | BindingFlags.Static)
                .Where(field => field.IsLiteral)
                .Select(field => (string)field.GetRawConstantValue()!),
        ];

    /// <summary>The first cell of every row that names a word of the code.</summary>
    private static HashSet<string> Reasons(string text) => [.. Row().Matches(text).Select(match => match.Groups["reason"].Value)];

    [GeneratedRegex(
        @"^\| `(?<reason>[A-Z][A-Za-z]+)` \|",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 5000
    )]
    private static partial Regex Row();

    [GeneratedRegex("(?<!\\$)\"[A-Z][A-Za-z]+\"", RegexOptions.None, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Literal();
}
