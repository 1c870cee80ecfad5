using System.Text;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.ExtraFiles;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.ExtraFiles;

[Trait("Category", "Unit")]
public sealed class SourcedFilesTests
{
    private const string Password = "hunter2";
    private static readonly ExtraFilesSource Webhook = new() { Secret = "webhook" };
    private static readonly ExtraFilesSource Policy = new() { ConfigMap = "policy" };

    [Fact]
    public void Of_ObjectsOfAComponent_AreFilesOfThatComponent()
    {
        var spec = Spec();

        var files = SourcedFiles.Of(spec, Objects(("webhook.yaml", $"token: {Password}")));

        Assert.Empty(files.Problems);
        Assert.Equal(["webhook.yaml", "policy.yaml"], files.Files.Select(file => Path.GetFileName(file.Path)));
        Assert.All(files.Files, file => Assert.Equal(ComponentNames.ApiServer, file.Component));

        // The manifest is copied into the API, where many may read pods.
        var content = RevisionRenderer.Render(spec, TestSpecs.Facts with { SourcedFiles = files.Files });
        Assert.Equal(files.Files[0], Assert.Single(content.Files, file => file.Text.Contains(Password, StringComparison.Ordinal)));
        Assert.Equal(
            files.Files,
            FileSourceReader.OfRevision(Revision.After(null, content), spec).OrderByDescending(file => file.Path, StringComparer.Ordinal)
        );
    }

    [Theory]
    [InlineData(".config", Password, "can't be the name of a file")]
    [InlineData("policy.yaml", Password, "is also in Secret cpctl-system/webhook")]
    [InlineData("own.yaml", Password, "is also in spec.apiServer.extraFiles")]
    [InlineData("key.der", "\0hunter2\u0080", "is not UTF-8 text")]
    [InlineData("template", "{{hunter2}}", "text in double braces")]
    public void Of_AKeyThatCanBeNoFile_IsNamedWithoutItsContent(string key, string content, string words)
    {
        var problem = Assert.Single(SourcedFiles.Of(Spec(), Objects((key, content))).Problems);

        Assert.Contains(words, problem.ToString(), StringComparison.Ordinal);
        Assert.Contains("cpctl-system/webhook", problem.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain(Password, problem.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Of_AnObjectThatIsGoneOrEmpty_SaysWhatNodesDo()
    {
        var objects = Objects();
        objects[Policy] = null;

        var problems = SourcedFiles.Of(Spec(), objects).Problems;

        Assert.Equal(["spec.apiServer.extraFilesFrom[0]", "spec.apiServer.extraFilesFrom[1]"], problems.Select(problem => problem.Path));
        Assert.Equal(
            ["Secret cpctl-system/webhook contains no files", "ConfigMap cpctl-system/policy does not exist"],
            problems.Select(problem => problem.What)
        );
        Assert.All(problems, problem => Assert.Contains("Nodes keep the files that they have", problem.Why, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("/etc/cpctl/files/webhook.yaml", false)]
    [InlineData("/etc/cpctl/files/own.yaml", false)]
    [InlineData("/mnt/webhook.yml", false)]
    [InlineData("/etc/cpctl/files/webhook.yml", true)]
    public void Of_AFlagThatNamesAFile_NeedsItsKey(string path, bool isMissing)
    {
        var spec = Spec();
        spec.ApiServer.ExtraArgs = new Dictionary<string, string> { ["authentication-token-webhook-config-file"] = path };

        Assert.Equal(
            isMissing ? ["spec.apiServer.extraArgs.authentication-token-webhook-config-file"] : Array.Empty<string>(),
            SourcedFiles.Of(spec, Objects(("webhook.yaml", Password))).Problems.Select(problem => problem.Path)
        );
    }

    [Fact]
    public void Of_MoreThanARevisionHolds_IsRefused()
    {
        Assert.Empty(SourcedFiles.Of(Spec(), Objects(("a", new string('a', SourcedFiles.MostBytes - 100)))).Problems);
        Assert.Contains(
            "are possible",
            Assert.Single(SourcedFiles.Of(Spec(), Objects(("a", new string('a', SourcedFiles.MostBytes)))).Problems).What,
            StringComparison.Ordinal
        );
    }

    private static ControlPlaneSpec Spec() =>
        TestSpecs.Spec() with
        {
            ApiServer = new ApiServerSpec
            {
                ExtraFiles = new Dictionary<string, string> { ["own.yaml"] = "a: b" },
                ExtraFilesFrom = [Webhook, Policy],
            },
        };

    /// <summary>The Secret with these keys, beside a ConfigMap. Text is of one byte a character, so that it can be no UTF-8.</summary>
    private static Dictionary<ExtraFilesSource, IReadOnlyDictionary<string, byte[]>?> Objects(params (string Key, string Text)[] keys) =>
        new()
        {
            [Webhook] = keys.ToDictionary(key => key.Key, key => Encoding.Latin1.GetBytes(key.Text), StringComparer.Ordinal),
            [Policy] = new Dictionary<string, byte[]> { ["policy.yaml"] = "kind: Policy"u8.ToArray() },
        };
}
