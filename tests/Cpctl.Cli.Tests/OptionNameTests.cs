using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Cli.Tests.Documentation;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Cli.Tests;

/// <summary>Each option has one name that people see. <c>ReleasedInterfaceTests</c> checks that no former name is missing.</summary>
[Trait("Category", "Unit")]
public sealed class OptionNameTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("bootstrap -c /nonexistent.yaml", "bootstrap -f /nonexistent.yaml")]
    [InlineData("bootstrap --config=/nonexistent.yaml", "bootstrap --filename /nonexistent.yaml")]
    [InlineData("config validate /nonexistent.yaml", "config validate -f /nonexistent.yaml")]
    [InlineData("upgrade rehearse --kubernetes nonexistent", "upgrade rehearse --version nonexistent")]
    [InlineData("upgrade plan --kubernetes nonexistent", "upgrade plan --version nonexistent")]
    [InlineData("backup open b --for nonexistent", "backup open b --ttl nonexistent")]
    public async Task FormerName_DoesWhatTheNewOneDoes(string former, string line)
    {
        var run = await RunAsync(line.Split(' '));

        Assert.Contains("nonexistent", run.Error, StringComparison.Ordinal);
        Assert.Equal(run, await RunAsync(former.Split(' ')));
    }

    [Fact]
    public async Task FormerOptionNames_AreNeitherInHelpNorInCompletion()
    {
        foreach (var (path, command) in CommandReference.Commands(CommandTree.Build(CliServices.OfProcess())))
        {
            var former = FormerOptionNames
                .AddTo(command)
                .Where(one => command.Options.Contains(one.Option))
                .Select(one => one.Alias)
                .ToList();
            if (former.Count == 0)
                continue;
            var help = await RunAsync([.. path.Split(' ').Skip(1), "--help"]);
            var completion = await RunAsync([$"[suggest:{path.Length + 2}]", $"{path} -"]);

            Assert.Contains("--help", completion.Output, StringComparison.Ordinal);
            Assert.Empty($"{help.Output} {completion.Output}".Split([' ', ',', '\n', '`']).Intersect(former, StringComparer.Ordinal));
        }
    }

    [Fact]
    public void NoCommand_HasTwoOptionsOfOneName()
    {
        var root = CommandTree.Build(CliServices.OfProcess());
        FormerOptionNames.AddTo(root);

        Assert.Empty(
            CommandReference
                .Commands(root)
                .SelectMany(entry =>
                    entry.Command.Options.SelectMany(option => option.Aliases.Append(option.Name)).Select(name => $"{entry.Path} {name}")
                )
                .CountBy(name => name, StringComparer.Ordinal)
                .Where(count => count.Value > 1)
                .Select(count => count.Key)
        );
    }

    [Theory]
    [InlineData("backup open b --ttl 1h --ca-cert-hash x", "backup open b --for 1h --authority-pin x")]
    [InlineData("certs break-glass --ttl 1h -o --ttl", "certs break-glass --valid-for 1h -o --ttl")]
    [InlineData("upgrade plan --version v1.34.3", "upgrade plan --version v1.34.3")]
    [InlineData("token create --ttl 1h", "token create --ttl 1h")]
    public void ForNode_UsesTheNamesThatEveryReleaseKnows(string line, string sent)
    {
        var parsed = FormerOptionNames.Parse(CommandTree.Build(CliServices.OfProcess()), line.Split(' '));

        Assert.Equal(sent, string.Join(' ', parsed.Tokens.Select(token => FormerOptionNames.ForNode(parsed, token))));
    }

    private Task<CommandRun> RunAsync(string[] arguments) => CommandRun.OfAsync(_node, arguments);
}
