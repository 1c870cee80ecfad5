using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Api.Tests.Contract.Configuration.Schema;

[Trait("Category", "Unit")]
public sealed class ConfigurationReferenceTests
{
    [Fact]
    public void CommittedReference_IsWhatTheCrdsSay()
    {
        var file = Path.Combine(TestFolders.Checkout, "docs/configuration.md");
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
            File.WriteAllText(file, ConfigurationReference.Markdown());

        Assert.Equal(ConfigurationReference.Markdown(), File.ReadAllText(file));
    }

    [Fact]
    public void Example_IsAValidConfiguration()
    {
        var markdown = ConfigurationReference.Markdown();
        var start = markdown.IndexOf("```yaml\n", StringComparison.Ordinal) + "```yaml\n".Length;
        var example = markdown[start..markdown.IndexOf("```", start, StringComparison.Ordinal)];

        Assert.Empty(ClusterConfigReader.Read(example, "example.yaml").Problems);
    }
}
