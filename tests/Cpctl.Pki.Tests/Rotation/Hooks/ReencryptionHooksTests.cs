using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Rotation.Hooks;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Pki.Tests.Rotation.Hooks;

[Trait("Category", "Unit")]
public sealed class ReencryptionHooksTests
{
    private const string Secrets = "/registry/secrets/";

    private readonly HookCase _case = new(RotationName.Encryption);
    private readonly StoredObjectValues _etcd = new();
    private readonly List<string> _told = [];
    private readonly ReencryptionHooks _sut;

    public ReencryptionHooksTests()
    {
        _sut = new ReencryptionHooks(new ReencryptionClients(_etcd, work => work(_case.Kubernetes)), _case.Time, NullLogger.Instance);
        _case.Time.Advance(TimeSpan.FromSeconds(65));
        _case.Kubernetes.AfterPatch = path => _etcd.Prefixes[$"{Secrets}{path.Split('/')[^3]}/{path.Split('/')[^1]}"] = New;
        _etcd.Prefixes[Secrets + "cpctl-system/signers"] = New;
    }

    private string Old => EncryptionConfiguration.ValuePrefix(_case.Before.Encryption.Active);

    private string New => EncryptionConfiguration.ValuePrefix(_case.Signers.Encryption.Active);

    [Fact]
    public async Task Remaining_EverythingIsOfTheNewKey_IsNothing() => Assert.Empty(await RemainingAsync());

    /// <summary>
    /// Node after node has a new API server, and the one before serves its last clients for spec.apiServer.shutdownDelayDuration.
    /// </summary>
    [Theory]
    [InlineData("5s", null)]
    [InlineData("70s", "API servers that are shutting down, until 12:02:10Z")]
    public async Task Remaining_AnApiServerMayStillWriteWithTheOldKey_WaitsForItsEnd(string delay, string? remaining)
    {
        _case.Context.ControlPlane.Spec.ApiServer.ShutdownDelayDuration = delay;

        var use = (await RemainingAsync()).SingleOrDefault();

        Assert.Equal((remaining, false), (use?.What, use?.CanBeReplaced == true));
    }

    /// <summary>A look follows each heartbeat, and a large cluster has many objects.</summary>
    [Fact]
    public async Task Remaining_WhileApiServersShutDown_CountsOnceAndAgainAtTheirEnd()
    {
        _case.Context.ControlPlane.Spec.ApiServer.ShutdownDelayDuration = "70s";
        await RemainingAsync();
        var reads = _etcd.Reads;

        await StoreAsync("late", Old);
        Assert.False(Assert.Single(await RemainingAsync()).CanBeReplaced);
        Assert.Equal(reads, _etcd.Reads);

        _case.Time.Advance(TimeSpan.FromSeconds(70));
        Assert.Equal("1 of 2 Secrets: default/late", Assert.Single(await RemainingAsync()).What);
    }

    [Fact]
    public async Task Remaining_OldAndPlainValues_AreCountedAndFewAreNamed()
    {
        await StoreAsync("a", Old);
        await StoreAsync("b", "{\"plain\":");
        await StoreAsync("c", New[..^2]);
        var use = Assert.Single(await RemainingAsync());
        Assert.Equal(("3 of 4 Secrets: default/a, default/b, default/c", true), (use.What, use.CanBeReplaced));
        Assert.Equal(_case.Before.Encryption.Active.Name, use.Key);
    }

    [Fact]
    public async Task Replace_ManySecrets_EncryptsEachAnewAndTells()
    {
        for (var i = 0; i < 1203; i++)
            await StoreAsync($"s{i}", Old);

        await ReplaceAsync();

        Assert.Empty(await RemainingAsync());
        Assert.Equal(
            [
                "500 of 1203 Secrets have been stored again",
                "1000 of 1203 Secrets have been stored again",
                "1203 of 1203 Secrets have been stored again",
            ],
            _told
        );
    }

    [Fact]
    public async Task Replace_Secret_ChangesNothingOfIt()
    {
        var before = await StoreAsync("a", Old, immutable: true);
        await ReplaceAsync();
        var after = await _case.Kubernetes.TryGetAsync(ResourceTypes.Secrets, "default", "a", Cancellation);
        Assert.Equal(before.Data!["value"], after!.Data!["value"]);
        Assert.Equal((before.Metadata.Uid, before.Immutable), (after.Metadata.Uid, after.Immutable));
    }

    [Fact]
    public async Task Replace_OneThatIsGone_GoesOn()
    {
        _etcd.Prefixes[Secrets + "default/deleted"] = Old;
        await StoreAsync("z", Old);
        await ReplaceAsync();
        Assert.Equal(New, _etcd.Prefixes[Secrets + "default/z"]);
    }

    [Fact]
    public async Task Replace_OneIsRefused_DoesTheOthersAndTellsWhy()
    {
        await StoreAsync("a", Old);
        await StoreAsync("b", Old);
        _case.Kubernetes.AfterPatch = path =>
        {
            _etcd.Prefixes[Secrets + "default/b"] = New;
            if (path.EndsWith("/a", StringComparison.Ordinal))
            {
                throw new KubernetesApiException(
                    System.Net.HttpStatusCode.InternalServerError,
                    "InternalError",
                    "no matching key was found"
                );
            }
        };

        await ReplaceAsync();

        var use = Assert.Single(await RemainingAsync());
        Assert.StartsWith("1 of 3 Secrets: default/a (", use.What, StringComparison.Ordinal);
        Assert.Contains("no matching key was found", use.What, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Replace_KilledInTheMiddle_TheNextOneEndsIt()
    {
        await StoreAsync("a", Old);
        await StoreAsync("b", Old);
        _case.Kubernetes.FailAtWrite = _case.Kubernetes.Writes.Count + 1;
        await Assert.ThrowsAnyAsync<Exception>(ReplaceAsync);
        Assert.NotEmpty(await RemainingAsync());
        _case.Kubernetes.FailAtWrite = null;
        await ReplaceAsync();
        Assert.Empty(await RemainingAsync());
    }

    [Fact]
    public async Task Remaining_SecretsAreStoredElsewhere_IsAnError()
    {
        // Nothing found must never look like nothing left.
        _case.Context.ControlPlane.Spec.ApiServer.ExtraArgs = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["etcd-prefix"] = "/other",
        };
        await Assert.ThrowsAsync<InvalidDataException>(RemainingAsync);
    }

    private Task<IReadOnlyList<RetiredKeyUse>> RemainingAsync() => _sut.RemainingAsync(_case.Context, Cancellation);

    private Task ReplaceAsync() =>
        _sut.ReplaceAsync(
            _case.Context,
            phrase =>
            {
                _told.Add(phrase);
                return Task.CompletedTask;
            },
            Cancellation
        );

    private async Task<Secret> StoreAsync(string name, string encrypted, bool? immutable = null)
    {
        _etcd.Prefixes[$"{Secrets}default/{name}"] = encrypted;
        return await _case.MakeAsync(
            new Secret
            {
                Metadata = new ObjectMeta { Namespace = "default", Name = name },
                Immutable = immutable,
                Data = new Dictionary<string, byte[]>(StringComparer.Ordinal) { ["value"] = [1, 2, 3] },
            }
        );
    }
}
