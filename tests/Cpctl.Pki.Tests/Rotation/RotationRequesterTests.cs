using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Pki.Tests.Rotation;

[Trait("Category", "Unit")]
public sealed class RotationRequesterTests
{
    private readonly FakeKubernetes _api = new();

    private RotationRequest? Stored => RotationRequest.Of(_api.Get(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName));

    [Fact]
    public async Task Send_StatusIsWrittenMeanwhile_Submits()
    {
        var id = await SendAsync(competing: []);

        Assert.Equal(id, Stored?.Id);
    }

    [Fact]
    public async Task Send_AnotherRotationIsRequestedMeanwhile_IsRefused()
    {
        await Assert.ThrowsAsync<CpctlException>(() => SendAsync(competing: new() { [WellKnownNames.RotateAnnotation] = "etcd/other" }));

        Assert.Equal("other", Stored?.Id);
    }

    /// <summary>Sends a request while another client writes the ControlPlane with these annotations, right after the first read.</summary>
    private Task<string> SendAsync(Dictionary<string, string> competing)
    {
        Put([]);
        _api.Refuse = (verb, _) =>
        {
            if (verb != "get")
            {
                _api.Refuse = (_, _) => null;
                Put(competing);
            }

            return null;
        };
        return new RotationRequester(_api, RotationName.FrontProxy, provided: null).SendAsync(
            new FakeTimeProvider(),
            TestContext.Current.CancellationToken
        );
    }

    private void Put(Dictionary<string, string> annotations) =>
        _api.Put(
            ResourceTypes.ControlPlanes,
            new ControlPlane
            {
                Metadata = { Name = ControlPlane.OnlyName, Annotations = annotations },
                Spec = { Version = "v1.30.0" },
                Status = new(),
            }
        );
}
