using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Api.Tests.Contract.Configuration;

[Trait("Category", "Unit")]
public sealed class ApiVersionMigrationTests
{
    [Theory]
    [InlineData("# Ours\napiVersion: cpctl.dev/v1alpha1 # was: cpctl.dev/v1alpha1\nkind: ControlPlane\n", 1, 1)]
    [InlineData("{\"kind\": \"NodePool\", \"apiVersion\": \"cpctl.dev/v1alpha1\"}", 1, 1)]
    [InlineData("kind: NodePool\r\napiVersion:\r\n  'cpctl.dev/v1alpha1'\r\n", 1, 1)]
    [InlineData("a: 1\n---\napiVersion: cpctl.dev/v1alpha1\n---\nkind: NodePool\napiVersion: cpctl.dev/v1alpha1\n", 2, 2)]
    [InlineData("apiVersion: v1\nkind: List\nitems:\n- apiVersion: cpctl.dev/v1alpha1\n- apiVersion: v1\n", 1, 1)]
    [InlineData("items:\n- apiVersion: &v cpctl.dev/v1alpha1\n- apiVersion: *v\n", 2, 1)]
    [InlineData(
        "{\"items\":[{\"apiVersion\":\"cpctl.dev/v1alpha1\"},{\"apiVersion\":\"cpctl.dev/v1alpha1\"},{\"apiVersion\":\"cpctl.dev/v1alpha1\"}]}",
        3,
        3
    )]
    [InlineData("apiVersion: cpctl.dev/v1beta1\n", 0, 0)]
    [InlineData("apiVersion: v1\nkind: ConfigMap\ndata:\n  apiVersion: cpctl.dev/v1alpha1\n", 0, 0)]
    [InlineData("", 0, 0)]
    public void Migrate_File_ChangesTheVersionsAndNothingElse(string text, int objects, int places)
    {
        var (migrated, count) = ApiVersionMigration.Migrate(text);

        Assert.Equal(objects, count);
        var expected = text;
        for (var left = places; left > 0; left--)
        {
            var start = expected.IndexOf("cpctl.dev/v1alpha1", StringComparison.Ordinal);
            expected = expected.Remove(start) + "cpctl.dev/v1beta1" + expected[(start + "cpctl.dev/v1alpha1".Length)..];
        }

        Assert.Equal(expected, migrated);
        Assert.Equal((migrated, 0), ApiVersionMigration.Migrate(migrated));
    }

    [Theory]
    [InlineData("kind: A\napiVersion: \"cpctl.dev\\/v1alpha1\"\n", 2)]
    [InlineData("kind: A\nb: @\n", 2)]
    public void Migrate_TextThatCantBeReplaced_NamesTheLine(string text, int line) =>
        Assert.Equal(line, Assert.Throws<YamlFormatException>(() => ApiVersionMigration.Migrate(text)).Position.Line);
}
