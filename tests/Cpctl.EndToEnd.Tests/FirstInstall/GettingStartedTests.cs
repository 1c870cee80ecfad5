using System.Text.RegularExpressions;
using Cpctl.DevCluster;

namespace Cpctl.EndToEnd.Tests.FirstInstall;

/// <summary>The commands of docs/getting-started.md print what the guide shows, apart from the values.</summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed partial class GettingStartedTests(SharedCluster cluster)
{
    private const string OnNode = "tools/dev exec cp1 -- ";

    [Fact]
    public async Task Commands_OnARealCluster_PrintTheColumnsAndLabelsOfTheGuide()
    {
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        var guide = await File.ReadAllTextAsync(
            Path.Combine(DevPaths.Repository, "docs", "getting-started.md"),
            TestContext.Current.CancellationToken
        );
        var examples = Example().Matches(guide);

        Assert.NotEmpty(examples);
        foreach (Match example in examples)
        {
            var command = example.Groups["command"].Value.Replace(OnNode, "", StringComparison.Ordinal);
            await Eventually.HoldsAsync($"{command} prints what the guide shows", TimeSpan.FromMinutes(2), async () =>
            {
                var printed = await cluster.Nodes[0].BashAsync($"KUBECONFIG=/etc/kubernetes/admin.conf {command}");
                var (shown, real) = (Shape(example.Groups["output"].Value), Shape(printed));
                return shown == real ? null : $"the guide has\n{shown}\nand the cluster prints\n{real}";
            });
        }
    }

    /// <summary>Reduces a command's output to its table headers and line labels. It omits notices, which depend on the cluster.</summary>
    private static string Shape(string output) =>
        string.Join(
            '\n',
            HeaderOrLabel()
                .Matches(output)
                .Select(line => string.Join(' ', line.Value.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
                .Where(line => !line.StartsWith("notice", StringComparison.Ordinal))
        );

    [GeneratedRegex(
        $"^(?<command>(kubectl |{OnNode}).*)\n(?<output>[^`]+)^```",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        1000
    )]
    private static partial Regex Example();

    [GeneratedRegex("^([A-Z][A-Z ]+$|[a-z][a-z ]+:)", RegexOptions.Multiline | RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex HeaderOrLabel();
}
