using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rendering;

/// <summary>Each field of the spec has its effect, in the components it concerns and in no other.</summary>
[Trait("Category", "Unit")]
public class SpecFieldTests
{
    public static TheoryData<string> Fields => [.. SpecFieldCases.ByField.Keys];

    [Theory]
    [MemberData(nameof(Fields))]
    public void Render_ChangedField_ChangesItsComponentsOnly(string field)
    {
        var changed = SpecFieldCases.ByField[field];
        var before = RevisionRenderer.Render(TestSpecs.Spec(), TestSpecs.Facts);
        var spec = TestSpecs.Spec();
        changed.Change(spec);

        var after = RevisionRenderer.Render(spec, TestSpecs.Facts);

        Assert.Equal(
            changed.Components.Order(StringComparer.Ordinal),
            after.Components.Where(c => before.Components[c.Key] != c.Value).Select(c => c.Key).Order(StringComparer.Ordinal)
        );
        Assert.Equal(changed.Components.Count == 0, before.Hash == after.Hash);
        if (changed.Text is { } text)
        {
            Assert.False(Says(before), "it says so by default");
            Assert.True(Says(after), $"no file says {text}");

            bool Says(RevisionContent content) =>
                content.Files.Any(file =>
                    changed.Components.Contains(file.Component) && file.Text.Contains(text, StringComparison.Ordinal)
                );
        }
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("backup-store", false)]
    public void Render_BucketWithoutASecret_ShowsTheAgentRootsAwsProfile(string? secret, bool isShown)
    {
        var spec = TestSpecs.Spec();
        var bucket = new S3Settings { CredentialsSecret = secret is null ? null : new S3CredentialsReference { Name = secret } };
        spec.Backup = new BackupSpec { Destination = new BackupDestination { S3 = bucket } };

        var files = RevisionRenderer.Render(spec, TestSpecs.Facts).Files;

        Assert.Equal(
            isShown ? 1 : 0,
            files.Count(file =>
                file.Text.Contains("path: /root/.aws", StringComparison.Ordinal)
                && file.Text.Contains("name: HOME", StringComparison.Ordinal)
            )
        );
    }

    [Fact]
    public void Cases_EveryFieldOfTheSpec_HasOne() =>
        Assert.Equal(
            Leaves(typeof(ControlPlaneSpec), "").Order(StringComparer.Ordinal),
            SpecFieldCases.ByField.Keys.Order(StringComparer.Ordinal)
        );

    private static IEnumerable<string> Leaves(Type type, string prefix) =>
        type.GetProperties()
            .Where(property => property.CanWrite)
            .SelectMany(property =>
            {
                var name = prefix + char.ToLowerInvariant(property.Name[0]) + property.Name[1..];
                return property.PropertyType.Name.EndsWith("Spec", StringComparison.Ordinal)
                    ? Leaves(property.PropertyType, name + ".")
                    : [name];
            });
}
