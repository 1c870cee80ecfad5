using System.CommandLine;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Cli.Monitoring;
using Cpctl.Cli.Operator;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Cli.Tests.Documentation;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Cli.Tests.EarlierReleases;

/// <summary>Every name that a released commit offered to programs still exists. record.sh writes the lines.</summary>
[Trait("Category", "Unit")]
public sealed class ReleasedInterfaceTests
{
    /// <summary>Changes that a later release has published.</summary>
    private static readonly string[] Withdrawn =
    [
        // The default follows spec.version instead. Objects that were stored with this one keep it.
        "default ControlPlane.spec.etcd.version \"3.5.24-0\"",
    ];

    [Theory]
    [MemberData(nameof(ReleaseFixture.Commits), MemberType = typeof(ReleaseFixture))]
    public void Interface_OfARelease_StillExists(string commit)
    {
        var released = File.ReadAllLines(ReleaseFixture.PathOf(commit, "interface.txt"));
        string[] offered = [.. Commands(), .. Api(), .. Conditions(), .. Metrics()];

        var missing = released.Except([.. offered, .. Withdrawn], StringComparer.Ordinal).ToList();

        Assert.True(missing.Count == 0, $"{commit} offered:\n{string.Join('\n', missing)}");
        Assert.Equal(Kinds(offered), Kinds(released));
    }

    private static IEnumerable<string> Kinds(string[] lines) =>
        lines.Select(line => line.Split(' ')[0]).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal);

    private static List<string> Commands()
    {
        using var node = new TemporaryNode();
        var root = CommandTree.Build(new CliServices(TestConsole.Silent, TimeProvider.System, new FakeHost(), node.Paths));
        FormerOptionNames.AddTo(root);
        return [.. Lines(root, CommandTree.ProgramName), .. Enum.GetValues<ExitCode>().Select(code => $"exit {(int)code} {code}")];
    }

    // Hidden commands and options count: they still work.
    private static IEnumerable<string> Lines(Command command, string path) =>
        [
            $"command {path}",
            .. command.Options.SelectMany(option => option.Aliases.Append(option.Name)).Select(name => $"option {path} {name}"),
            .. command.Subcommands.SelectMany(child => Lines(child, $"{path} {child.Name}")),
        ];

    private static IEnumerable<string> Api() =>
        from definition in CrdCatalog.All
        let kind = (string)definition["spec"]!["names"]!["kind"]!
        from version in definition["spec"]!["versions"]!.AsArray()
        where (bool)version!["served"]!
        from line in Fields(version["schema"]!["openAPIV3Schema"]!, kind).Append($"version {kind} {version["name"]}")
        select line;

    private static IEnumerable<string> Fields(JsonNode schema, string path) =>
        [
            $"field {path} {schema["type"] ?? "any"}",
            .. schema["default"] is { } initial ? [$"default {path} {initial.ToJsonString()}"] : Array.Empty<string>(),
            .. (schema["enum"]?.AsArray() ?? []).Select(value => $"value {path} {value!.ToJsonString()}"),
            .. (schema["properties"]?.AsObject() ?? []).SelectMany(field => Fields(field.Value!, $"{path}.{field.Key}")),
            .. schema["items"] is { } items ? Fields(items, $"{path}[]") : [],
        ];

    private static IEnumerable<string> Conditions() =>
        [
            .. ConditionReferenceTests.Types.Select(type => $"condition {type}"),
            .. ConditionReferenceTests.ConditionReasonNames.Select(reason => $"reason {reason}"),
            .. ConditionReferenceTests.EventReasonNames.Select(reason => $"event {reason}"),
        ];

    private static IEnumerable<string> Metrics() =>
        MetricCatalog
            .Agent.Union(OperatorMetrics.All)
            .SelectMany(metric =>
                metric
                    .Labels.Select(label => $"label {metric.Name} {label}")
                    .Append($"metric {metric.Name} {metric.Kind.ToString().ToLowerInvariant()}")
            );
}
