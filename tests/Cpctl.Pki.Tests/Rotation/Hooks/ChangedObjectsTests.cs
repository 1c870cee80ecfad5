using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Rotation.Hooks;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Pki.Tests.Rotation.Hooks;

/// <summary>
/// Rotations to a key that encrypts other resources than the one before: config maps no longer, deployments and widgets from now on.
/// </summary>
[Trait("Category", "Unit")]
public sealed class ChangedObjectsTests
{
    private const string Plain = "k8s\0";
    private const string Definition = "/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.org";

    private readonly HookCase _case = new(RotationName.Encryption, ["configmaps"], ["deployments.apps", "widgets.example.org"]);
    private readonly StoredObjectValues _etcd = new();
    private readonly ReencryptionHooks _sut;

    public ChangedObjectsTests()
    {
        _sut = new ReencryptionHooks(new ReencryptionClients(_etcd, work => work(_case.Kubernetes)), _case.Time, NullLogger.Instance);
        _case.Time.Advance(TimeSpan.FromSeconds(65));
        _etcd.Prefixes["/registry/secrets/cpctl-system/signers"] = New;
        _etcd.Prefixes[Definition] = Plain;
        _case.Kubernetes.Raw["/apis/apps"] = Group("v1");
        _case.Kubernetes.Raw["/apis/apps/v1"] = Resources("deployments");
        _case.Kubernetes.Raw["/apis/example.org"] = Group("v2", "v1");
        _case.Kubernetes.Raw["/apis/example.org/v1"] = Resources("widgets");
    }

    private string Old => EncryptionConfiguration.ValuePrefix(_case.Before.Encryption.Active);

    private string New => EncryptionConfiguration.ValuePrefix(_case.Signers.Encryption.Active);

    /// <summary>What is right stays as it is, and what is not is found wherever the API server stores it.</summary>
    [Theory]
    [InlineData("/registry/configmaps/default/a", "plain", null)]
    [InlineData("/registry/configmaps/default/a", "old", "1 of 2 objects: configmaps default/a")]
    [InlineData("/registry/deployments/default/a", "new", null)]
    [InlineData("/registry/deployments/default/a", "plain", "1 of 2 objects: deployments.apps default/a")]
    [InlineData("/registry/example.org/widgets/a", "plain", "1 of 2 objects: widgets.example.org a")]
    [InlineData("/registry/widgets/a", "plain", null)]
    [InlineData("/registry/pods/default/a", "plain", null)]
    [InlineData("/registry/secrets/default/a", "old", "1 of 2 objects: secrets default/a")]
    public async Task Remaining_Value_IsWhatAnotherProviderThanTheFirstWrote(string key, string written, string? remaining)
    {
        _etcd.Prefixes[key] = written switch
        {
            "old" => Old,
            "new" => New,
            _ => Plain,
        };

        Assert.Equal(remaining, (await _sut.RemainingAsync(_case.Context, Cancellation)).SingleOrDefault()?.What);
    }

    /// <summary>Should a release store a resource elsewhere, its objects are not lost with the key.</summary>
    [Fact]
    public async Task Remaining_OldKeyWhereNobodyExpectsIt_IsKept()
    {
        _etcd.Prefixes["/registry/moved/configmaps/default/a"] = Old;

        var use = Assert.Single(await _sut.RemainingAsync(_case.Context, Cancellation));

        Assert.StartsWith("/registry/moved/configmaps/default/a in etcd,", use.What, StringComparison.Ordinal);
        Assert.False(use.CanBeReplaced);
    }

    [Fact]
    public async Task Replace_EveryResource_IsPatchedInTheVersionThatHasIt()
    {
        _etcd.Prefixes["/registry/configmaps/default/a"] = Old;
        _etcd.Prefixes["/registry/deployments/default/b"] = Plain;
        _etcd.Prefixes["/registry/example.org/widgets/c"] = Plain;
        Store("", "v1", "configmaps", "default", "a");
        Store("apps", "v1", "deployments", "default", "b");
        Store("example.org", "v1", "widgets", null, "c");

        await _sut.ReplaceAsync(_case.Context, _ => Task.CompletedTask, Cancellation);

        Assert.Equal(
            [
                "patch /api/v1/namespaces/default/configmaps/a",
                "patch /apis/apps/v1/namespaces/default/deployments/b",
                "patch /apis/example.org/v1/widgets/c",
            ],
            _case.Kubernetes.Writes.Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public async Task Replace_ResourceIsNotServed_TellsSo()
    {
        _case.Kubernetes.Raw["/apis/example.org/v1"] = Resources("gadgets");
        _etcd.Prefixes["/registry/example.org/widgets/c"] = Plain;

        await _sut.ReplaceAsync(_case.Context, _ => Task.CompletedTask, Cancellation);

        var use = Assert.Single(await _sut.RemainingAsync(_case.Context, Cancellation));
        Assert.Equal("1 of 2 objects: widgets.example.org c (the API server does not serve its resource)", use.What);
    }

    private void Store(string group, string version, string plural, string? ns, string name) =>
        _case.Kubernetes.Put(
            ResourceTypes.Any(group, version, plural, ns is not null),
            new MetadataOnlyObject
            {
                Metadata = new ObjectMeta { Namespace = ns, Name = name },
            }
        );

    private static string Group(params string[] versions) =>
        new JsonObject
        {
            ["preferredVersion"] = new JsonObject { ["version"] = versions[0] },
            ["versions"] = new JsonArray([.. versions.Select(version => new JsonObject { ["version"] = version })]),
        }.ToJsonString();

    private static string Resources(params string[] names) =>
        new JsonObject { ["resources"] = new JsonArray([.. names.Select(name => new JsonObject { ["name"] = name })]) }.ToJsonString();
}
