using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Configuration.Rules;

[Trait("Category", "Unit")]
public sealed class KmsRulesTests
{
    [Theory]
    [InlineData("v1.29.0", "/run/kms/plugin.sock", "3s", null)]
    [InlineData("v1.36.2", "/var/run/kms/a/plugin.sock", "3s", null)]
    [InlineData("v1.28.15", "/run/kms/plugin.sock", "3s", ": does not work with v1.28.15")]
    [InlineData("v1.36.2", "/run/kms/../plugin.sock", "3s", ".endpoint: unix:///run/kms/../plugin.sock contains \".\" or \"..\"")]
    [InlineData("v1.36.2", "/run/plugin.sock", "3s", ".endpoint: /run can't be the directory of the socket")]
    [InlineData("v1.36.2", "/var/run/plugin.sock", "3s", ".endpoint: /var/run can't be the directory of the socket")]
    [InlineData("v1.36.2", "/etc/kubernetes/kms/plugin.sock", "3s", ".endpoint: /etc/kubernetes/kms can't be the directory of the socket")]
    [InlineData("v1.36.2", "/run/containerd/kms.sock", "3s", ".endpoint: /run/containerd can't be the directory of the socket")]
    [InlineData("v1.36.2", "/srv/own/plugin.sock", "3s", ".endpoint: /srv/own overlaps volume \"own\" of spec.apiServer.extraVolumes")]
    [InlineData("v1.36.2", "/run/kms/plugin.sock", "0s", ".timeout: 0s is out of range")]
    public void Check_Plugin_RefusesWhatAnApiServerCouldNotUse(string version, string socket, string timeout, string? expected)
    {
        var spec = new ControlPlaneSpec { Version = version };
        spec.ApiServer.ExtraVolumes = [new ExtraVolume { Name = "own", MountPath = "/srv/own" }];
        spec.Encryption.Kms = new KmsSpec
        {
            Name = "vault",
            Endpoint = $"unix://{socket}",
            Timeout = timeout,
        };

        Assert.Equal(
            expected,
            KmsRules.Check(spec).Select(problem => $"{problem.Path["spec.encryption.kms".Length..]}: {problem.What}").SingleOrDefault()
        );
    }
}
