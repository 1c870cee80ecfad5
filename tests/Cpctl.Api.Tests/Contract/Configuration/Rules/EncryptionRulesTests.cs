using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Configuration.Rules;

[Trait("Category", "Unit")]
public sealed class EncryptionRulesTests
{
    [Theory]
    [InlineData("v1.20.2", "configmaps endpoints deployments.apps ingresses.networking.k8s.io", null)]
    [InlineData("v1.36.2", "configmaps widgets.example.org volumesnapshots.snapshot.storage.k8s.io", null)]
    [InlineData("v1.25.9", "widgets.example.org", "[0]: \"widgets.example.org\" is a custom resource")]
    [InlineData("v1.36.2", "pods secrets", "[1]: \"secrets\" need not be listed")]
    [InlineData("v1.36.2", "pods pods", "[1]: \"pods\" is given twice")]
    [InlineData("v1.36.2", "configmap", "[0]: \"configmap\" is not a resource of the core API group")]
    [InlineData("v1.36.2", "deployments", "[0]: \"deployments\" is not a resource of the core API group")]
    [InlineData("v1.36.2", "events.events.k8s.io", "[0]: \"events.events.k8s.io\" has no storage of its own")]
    [InlineData("v1.36.2", "services", "[0]: \"services\" can't be encrypted")]
    [InlineData("v1.36.2", "ingresses.extensions", "[0]: \"ingresses.extensions\" is in a group that Kubernetes has removed")]
    [InlineData("v1.36.2", "controlplanes.cpctl.dev", "[0]: \"controlplanes.cpctl.dev\" can't be encrypted")]
    [InlineData(
        "v1.36.2",
        "customresourcedefinitions.apiextensions.k8s.io",
        "[0]: \"customresourcedefinitions.apiextensions.k8s.io\" can't be encrypted"
    )]
    public void Check_Resources_RefusesWhatWouldNotBeEncryptedOrRead(string version, string resources, string? expected)
    {
        var problems = EncryptionRules.Check(
            new ControlPlaneSpec
            {
                Version = version,
                Encryption = new EncryptionSpec { Resources = resources.Split(' ') },
            }
        );

        Assert.Equal(
            expected,
            problems.Select(problem => $"{problem.Path["spec.encryption.resources".Length..]}: {problem.What}").SingleOrDefault()
        );
    }
}
