using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Configuration.Rules;

[Trait("Category", "Unit")]
public sealed class KubeletSourceRulesTests
{
    [Theory]
    [InlineData("Image", null, null)]
    [InlineData("None", null, null)]
    [InlineData("Image", "example.org/kubelet:v1.35.2", null)]
    [InlineData("Image", "example.org:5000/kubelet:v1.34.9@sha256:5f1e", null)]
    [InlineData("Image", "example.org:5000/kubelet@sha256:5f1e", "has no tag that names its version")]
    [InlineData("Image", "example.org/kubelet:latest", "has no tag that names its version")]
    [InlineData("Image", "example.org/kubelet:v1.36.0", "is a kubelet of v1.36.0, and spec.version is v1.35.2")]
    [InlineData("None", "example.org/kubelet:v1.35.2", "has no effect with type None")]
    public void Check_Image_NamesAVersionThatTheApiServersTake(string type, string? image, string? problem)
    {
        var spec = new ControlPlaneSpec
        {
            Version = "v1.35.2",
            Kubelet = new KubeletSpec
            {
                Source = new KubeletSourceSpec { Type = type, Image = image },
            },
        };

        Assert.Equal(problem, KubeletSourceRules.Check(spec).SingleOrDefault()?.What);
    }
}
