using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Tests.Documentation;
using Cpctl.Cli.Tests.Operator.Growth;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cli.Tests.Operator;

/// <summary>Checks what the operator's controllers declare. UPDATE_GOLDEN=1 rewrites the tables of docs/architecture.md.</summary>
[Trait("Category", "Unit")]
public sealed class DeclarationTests
{
    private const string Page = "docs/architecture.md";

    private static readonly Lazy<IController[]> Controllers = new(() =>
    {
        using var simulated = new SimulatedOperator(workers: 1);
        return [.. simulated.Controllers.OrderBy(controller => controller.Name, StringComparer.Ordinal)];
    });

    private static ControllerAccessDeclaration[] Writers =>
        [OtherWriters.User, OtherWriters.Agent, .. Controllers.Value.Select(Declarations.Of)];

    [Fact]
    public void State_NotShared_HasOneWriter() => Assert.Empty(Conflicts(Writers));

    [Fact]
    public void State_Shared_HasSeveralWriters() =>
        Assert.DoesNotContain(Writers.SelectMany(writer => writer.Writes).CountBy(part => part), part =>
            part.Key.Sharing is not null && part.Value == 1
        );

    [Theory]
    [InlineData("ControlPlane", "cluster", "status.gate", "rollout")]
    [InlineData("ControlPlane", "<name>", "status.gate.holder", "rollout")]
    [InlineData("ControlPlane", "cluster", "status.etcd", "etcd-maintenance etcd-membership")]
    [InlineData("ControlPlane", "cluster", "spec.version", "you")]
    [InlineData("ControlPlane", "cluster", "status.gateway", "")]
    [InlineData("ControlPlaneNode", "cp1", "spec.drain", "drains node-pools")]
    [InlineData("ControlPlaneNode", "cp1", "status.phase", "agent")]
    [InlineData("Secret", "cpctl-system/revision-7", null, "revisions")]
    [InlineData("Secret", "cpctl-system/unused", null, "")]
    public void State_AnotherWriterIsAdded_ConflictsWithTheOwners(string kind, string name, string? path, string owners)
    {
        var added = new ControllerAccessDeclaration("added", [], [new ControllerWriteScope([kind], name, path is null ? [] : [path], "")]);

        Assert.Equal(owners, string.Join(' ', Conflicts([.. Writers, added]).Select(conflict => conflict.One)));
    }

    [Fact]
    public void Constructors_TakeOnlyCachesOfDeclaredKinds()
    {
        var given = Controllers
            .Value.SelectMany(controller => Parameters(controller.GetType()).SelectMany(KindsIn), (controller, kind) => (controller, kind))
            .ToArray();

        Assert.Contains(given, one => one is { controller.Name: "drains", kind: "NodePool" });
        Assert.DoesNotContain(given, one => !Declarations.Of(one.controller).MayRead(Declarations.PluralOf(one.kind)));
    }

    [Fact]
    public async Task Client_UndeclaredRequests_AreRefused()
    {
        var (client, token) = (new FakeKubernetes().For(RolloutController.Declaration), TestContext.Current.CancellationToken);
        var patch = new JsonObject
        {
            ["spec"] = new JsonObject { ["targetRevision"] = 2, ["leave"] = true },
        };

        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            client.MergePatchAsync(ResourceTypes.ControlPlaneNodes, null, "cp1", patch, token)
        );
        await Assert.ThrowsAsync<InvalidOperationException>(() => client.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, "cp1", token));
        await Assert.ThrowsAsync<InvalidOperationException>(() => client.GetRawAsync("/api/v1/namespaces/default/pods", token));

        Assert.Equal(
            [
                "The controller rollout writes spec.leave of controlplanenodes cp1, which its Declaration lacks.",
                "The controller rollout writes existence of controlplanenodes cp1, which its Declaration lacks.",
                "The controller rollout reads pods, which its Declaration lacks.",
            ],
            client.Undeclared
        );
    }

    [Fact]
    public void Page_Tables_AreThoseOfTheDeclarations()
    {
        var state = Writers
            .SelectMany(writer => writer.Writes, (writer, part) => (writer.Name, Part: part))
            .GroupBy(write => write.Part, write => write.Name is "you" or "agent" ? write.Name : $"`{write.Name}`")
            .OrderBy(writers => !writers.Key.Kinds[0].StartsWith("ControlPlane", StringComparison.Ordinal))
            .ThenBy(writers => $"{Objects(writers.Key)} {Fields(writers.Key)}", StringComparer.Ordinal)
            .Select(writers => Row(writers.Key, writers));
        var reads = Controllers
            .Value.Select(Declarations.Of)
            .Select(one => $"| `{one.Name}` | {string.Join(", ", one.Reads.DefaultIfEmpty("nothing"))} |\n");

        Repository.AssertTable(Page, "state", "| object | fields | writer | contains |\n|---|---|---|---|", state);
        Repository.AssertTable(Page, "reads", "| controller | reads, besides the kinds that it writes |\n|---|---|", reads);

        Assert.Contains("| `status.gate` | `rollout` |", Repository.Read(Page), StringComparison.Ordinal);
    }

    private static IEnumerable<(string One, string Other, string Part)> Conflicts(ControllerAccessDeclaration[] writers) =>
        from one in writers.Index()
        from other in writers.Skip(one.Index + 1)
        from part in one.Item.Writes
        where other.Writes.Any(theirs => part.Overlaps(theirs) && (part != theirs || part.Sharing is null))
        select (one.Item.Name, other.Name, $"{Objects(part)} {Fields(part)}");

    private static IEnumerable<Type> Parameters(Type type) =>
        type.GetConstructors().SelectMany(constructor => constructor.GetParameters()).Select(parameter => parameter.ParameterType);

    /// <summary>Lists the kinds that a parameter gives access to: as an informer, a function, or a record of caches.</summary>
    private static IEnumerable<string> KindsIn(Type type) =>
        type.IsAssignableTo(typeof(IKubeObject)) ? [type.Name.Replace("Kube", "", StringComparison.Ordinal)]
        : type.Name.EndsWith("Caches", StringComparison.Ordinal) ? Parameters(type).SelectMany(KindsIn)
        : type.GenericTypeArguments.SelectMany(KindsIn);

    private static string Row(ControllerWriteScope part, IEnumerable<string> writers) =>
        $"| {Objects(part)} | {Fields(part)} | {string.Join(", ", writers)} | {part.Contains}{(part.Sharing is null ? "" : ". ")}{part.Sharing} |\n";

    private static string Objects(ControllerWriteScope part) =>
        $"{string.Join(", ", part.Kinds)} {(part.Name == ControllerWriteScope.AnyName ? part.Subset : $"`{part.Name}`")}".TrimEnd();

    private static string Fields(ControllerWriteScope part) =>
        string.Join(", ", part.Fields.Select(path => path == ControllerWriteScope.Existence ? path : $"`{path}`").DefaultIfEmpty("all"))
        + (part.Except is null ? "" : $" without `{part.Except}`");
}
