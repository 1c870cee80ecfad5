using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Import;

namespace Cpctl.Pki.Tests.Import;

[Trait("Category", "Unit")]
public sealed class EncryptionConfigReaderTests
{
    private const string Long = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";
    private const string Short = "MDEyMzQ1Njc4OWFiY2RlZg==";

    [Fact]
    public void Parse_SeveralProviders_KeysInTheirOrder()
    {
        var import = EncryptionConfigReader.Parse(
            "f",
            $$"""
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
            - resources: [secrets]
              providers:
              - aescbc:
                  keys:
                  - {name: key2, secret: {{Long}}}
                  - {name: key1, secret: {{Short}}}
              - identity: {}
              - kms: {name: vault, endpoint: unix:///run/kms.sock}
              - secretbox: {keys: [{name: key3, secret: {{Long}}}]}
            - resources: [configmaps]
              providers:
              - aesgcm: {keys: [{name: key4, secret: {{Short}}}]}
              - aescbc: {keys: [{name: key2, secret: {{Long}}}]}
            """
        );

        Assert.Empty(import.Problems);
        Assert.Equal(
            [
                ("key2", EncryptionProvider.Aescbc, 32),
                ("key1", EncryptionProvider.Aescbc, 16),
                ("key3", EncryptionProvider.Secretbox, 32),
                ("key4", EncryptionProvider.Aesgcm, 16),
            ],
            import.Keys.Select(key => (key.Name, key.Provider, key.Secret.Length))
        );
    }

    [Theory]
    [InlineData("", "not an EncryptionConfiguration")]
    [InlineData("kind: Secret", "not an EncryptionConfiguration")]
    [InlineData("kind: [", "f: ")]
    [InlineData("{kind: EncryptionConfiguration, resources: 7}", "wrong type")]
    [InlineData(
        "{kind: EncryptionConfiguration, resources: [{providers: [{aescbc: {keys: [{secret: " + Long + "}]}}]}]}",
        "it has no name"
    )]
    [InlineData(
        "{kind: EncryptionConfiguration, resources: [{providers: [{secretbox: {keys: [{name: a, secret: " + Short + "}]}}]}]}",
        "the wrong length for the provider"
    )]
    [InlineData(
        "{kind: EncryptionConfiguration, resources: [{providers: [{aesgcm: {keys: [{name: a, secret: \"c2VjcmV0???\"}]}}]}]}",
        "the wrong length for the provider"
    )]
    public void Parse_NoUse_SaysWhyAndNoSecret(string text, string expected)
    {
        var problem = Assert.Single(EncryptionConfigReader.Parse("f", text).Problems);

        Assert.Contains(expected, problem, StringComparison.Ordinal);
        Assert.DoesNotContain(Short, problem, StringComparison.Ordinal);
        Assert.DoesNotContain("c2VjcmV0", problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[{resources: [secrets, configmaps], providers: [A, B, {identity: {}}]}]", "a:configmaps b:configmaps")]
    [InlineData("[{resources: [secrets], providers: [A]}, {resources: [configmaps], providers: [{identity: {}}, B]}]", "a: b:configmaps")]
    [InlineData("[{resources: [secrets], providers: [{identity: {}}, A]}]", "none: a:")]
    [InlineData("[]", "none:")]
    public void InUse_LocalKeys_TheWritingKeyIsActiveAndEachKeepsItsResources(string resources, string expected) =>
        Assert.Equal(
            expected,
            string.Join(' ', Parse(resources).InUse().All.Select(key => $"{key.Name}:{string.Join(',', key.Resources)}"))
        );

    [Theory]
    [InlineData("[{resources: [secrets], providers: [A, {kms: {name: vault}}]}]", "the provider kms")]
    [InlineData("[{resources: ['*.*'], providers: [A]}]", "the pattern *.*")]
    [InlineData("[{resources: [secrets], providers: [A]}, {resources: [configmaps], providers: [B]}]", "different keys")]
    [InlineData("[{resources: [secrets], providers: [A]}, {resources: [configmaps], providers: [{identity: {}}, A]}]", "different keys")]
    [InlineData("[{resources: [configmaps], providers: [A]}]", "different keys")]
    public void InUse_WhatOneKeyCannotWrite_IsRefused(string resources, string reason) =>
        Assert.Contains(reason, Assert.Throws<InvalidDataException>(Parse(resources).InUse).Message, StringComparison.Ordinal);

    /// <param name="resources">A and B stand for providers with the keys a and b.</param>
    private static ImportedEncryptionKeys Parse(string resources) =>
        EncryptionConfigReader.Parse(
            "f",
            "kind: EncryptionConfiguration\nresources: "
                + Regex.Replace(
                    resources,
                    "[AB]",
                    name => $$"""{aescbc: {keys: [{name: {{name.Value.ToLowerInvariant()}}, secret: {{Long}}}]} }""",
                    RegexOptions.None,
                    TimeSpan.FromSeconds(1)
                )
        );
}
