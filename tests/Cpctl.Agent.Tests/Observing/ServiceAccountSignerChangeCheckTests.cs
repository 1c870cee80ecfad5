using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Agent.Observing;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Agent.Tests.Observing;

/// <summary>Two API servers of one node: the present one on 6444, the new one on 6445. Each signs by its signer's name.</summary>
[Trait("Category", "Unit")]
public sealed class ServiceAccountSignerChangeCheckTests
{
    private const string Signer = "/run/token-signer/signer.sock";

    [Theory]
    [InlineData(null, Signer, true, true, null)]
    [InlineData(null, Signer, false, true, "it rejects the tokens that pods hold: the external signer must also publish")]
    [InlineData(null, Signer, true, false, "other API servers reject the tokens that it issues: spec.apiServer.serviceAccountPublicKeys")]
    [InlineData(Signer, null, false, true, "it rejects the tokens that pods hold: spec.apiServer.serviceAccountPublicKeys")]
    [InlineData(Signer, null, true, false, "other API servers reject the tokens that it issues: the external signer must also publish")]
    [InlineData(
        Signer,
        "/run/other/signer.sock",
        false,
        true,
        "it rejects the tokens that pods hold: the external signer must also publish"
    )]
    public async Task FaultAsync_AnotherSigner_EachMustAcceptTheOthersTokens(
        string? present,
        string? next,
        bool newAcceptsOld,
        bool oldAcceptsNew,
        string? expected
    )
    {
        var proof = new ServiceAccountSignerChangeCheck(
            () => [Server(6444, present), Server(6445, next)],
            (slot, _) => Task.FromResult($"of {slot}"),
            (slot, token, _) =>
                Task.FromResult(
                    (slot, token) switch
                    {
                        (6445, "of 6444") => newAcceptsOld,
                        (6444, "of 6445") => oldAcceptsNew,
                        _ => false,
                    }
                )
        );

        var fault = await proof.FaultAsync(6445, 6444, Cancellation);

        Assert.Equal(expected is null, fault is null);
        Assert.StartsWith(expected ?? "", fault ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(Signer)]
    public async Task FaultAsync_TheSameSigner_AsksNobody(string? signer)
    {
        var proof = new ServiceAccountSignerChangeCheck(
            () => [Server(6444, signer), Server(6445, signer)],
            (_, _) => throw new InvalidOperationException("asked"),
            (_, _, _) => throw new InvalidOperationException("asked")
        );

        Assert.Null(await proof.FaultAsync(6445, 6444, Cancellation));
    }

    /// <summary>
    /// A signer that is gone for good must not keep the cluster from signing by itself again. An API server that signs by itself and gives
    /// no token is only busy: without a comparison the new one gets no requests.
    /// </summary>
    [Theory]
    [InlineData(Signer, null, 6444, true)]
    [InlineData(Signer, null, 6445, false)]
    [InlineData(null, Signer, 6444, false)]
    public async Task FaultAsync_OneCannotSign_PassesOnlyWhenTheSignerIsLeft(string? present, string? next, int broken, bool passes)
    {
        var proof = new ServiceAccountSignerChangeCheck(
            () => [Server(6444, present), Server(6445, next)],
            (slot, _) =>
                slot == broken
                    ? Task.FromException<string>(new KubernetesApiException(HttpStatusCode.InternalServerError, "", "no signer"))
                    : Task.FromResult("token"),
            (_, _, _) => Task.FromResult(true)
        );

        Assert.Equal(passes, await proof.FaultAsync(6445, 6444, Cancellation) is null);
    }

    [Fact]
    public async Task Of_ApiServers_AsksForATokenAndReviewsIt()
    {
        var (present, next) = (new FakeKubernetes(), new FakeKubernetes());
        var reviewed = new List<string?>();
        present.OnCreate = next.OnCreate = created =>
        {
            if ((string?)created["kind"] == "TokenRequest")
            {
                created["status"] = new JsonObject { ["token"] = "signed" };
                return;
            }

            reviewed.Add((string?)created["spec"]!["token"]);
            created["status"] = new JsonObject
            {
                ["authenticated"] = true,
                ["user"] = new JsonObject { ["username"] = "system:serviceaccount:cpctl-system:default" },
            };
        };

        var proof = ServiceAccountSignerChangeCheck.Of(
            () => [Server(6444, null), Server(6445, Signer)],
            slot => slot == 6444 ? present : next
        );

        Assert.Null(await proof.FaultAsync(6445, 6444, Cancellation));
        Assert.Equal(["signed", "signed"], reviewed);
        Assert.Equal(
            "/api/v1/namespaces/cpctl-system/serviceaccounts/default/token",
            ResourceTypes.TokenRequests("default").Path("cpctl-system")
        );
    }

    private static ManifestFile Server(int slot, string? signer) =>
        new(
            $"kube-apiserver-r{slot}",
            $"    - --secure-port={slot}\n"
                + (signer is null ? "    - --service-account-key-file=/a\n" : $"    - --service-account-signing-endpoint={signer}\n")
        );
}
