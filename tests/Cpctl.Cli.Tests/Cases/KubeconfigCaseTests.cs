using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Cli.Services;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal.Tests;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Cli.Tests.Cases;

/// <summary>Kubeconfigs that work with kubectl, or that should be refused in words.</summary>
[Trait("Category", "Unit")]
public sealed class KubeconfigCaseTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Inspect_CommentSpeaksOfPem_IsKnownAsKubeconfig()
    {
        var run = await InspectAsync(await File.ReadAllBytesAsync(CaseFiles.PathOf("kubeconfigs/ok-comment-with-pem-words"), Cancellation));

        Assert.Contains(": kubeconfig", run.Output, StringComparison.Ordinal);
        Assert.Contains("cluster c, certificate", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("kind: Config\n", "")]
    [InlineData("apiVersion: v1\nkind: Config\n", "apiVersion: v1\n")]
    public async Task Inspect_WithoutKind_IsKnownAsKubeconfig(string part, string instead)
    {
        var text = await File.ReadAllTextAsync(CaseFiles.PathOf("kubeconfigs/split/two"), Cancellation);

        Assert.Contains(
            ": kubeconfig",
            (await InspectAsync(Encoding.UTF8.GetBytes(text.Replace(part, instead, StringComparison.Ordinal)))).Output,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    public async Task Inspect_Utf16_IsKnownAndTold(bool bigEndian, bool marked)
    {
        var text = await File.ReadAllTextAsync(CaseFiles.PathOf("kubeconfigs/split/two"), Cancellation);
        var encoding = new UnicodeEncoding(bigEndian, marked);

        var run = await InspectAsync([.. encoding.GetPreamble(), .. encoding.GetBytes(text)]);

        run.AssertOutput(1, ": kubeconfig", "UTF-16");
    }

    [Fact]
    public async Task Command_TokenWithLineBreak_IsBadInputNamingTheUser()
    {
        var run = await CommandRun.OfAsync(_node, "token", "list", "--kubeconfig", CaseFiles.PathOf("kubeconfigs/token-with-line-break"));

        run.AssertError(2, "the token of user \"u\" contains a line break");
        Assert.DoesNotContain("abc.def", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("one", "two")]
    [InlineData("two", "one")]
    [InlineData("empty", "one", "missing", "two", "one")]
    public void SeveralFiles_AreMergedAsKubectlDoes(params string[] names)
    {
        var access = ClusterConnectionConfig.FromKubeconfigs([.. names.Select(name => CaseFiles.PathOf($"kubeconfigs/split/{name}"))]);

        Assert.Equal("https://127.0.0.1:1/", Assert.Single(access.Endpoints).AbsoluteUri);
        Assert.StartsWith("-----BEGIN CERTIFICATE-----", access.ClientCertificatePem, StringComparison.Ordinal);
    }

    [Fact]
    public void SeveralFiles_FirstWinsAndPathsAreOfTheirOwnFile()
    {
        TemporaryNode.Write(_node.Paths.At("a/ca.crt"), "A");
        TemporaryNode.Write(_node.Paths.At("b/ca.crt"), "B");
        var first = TemporaryNode.Write(
            _node.Paths.At("a/config"),
            "clusters: [{name: c, cluster: {server: 'https://a', certificate-authority: ca.crt}}]\n"
        );
        var second = TemporaryNode.Write(
            _node.Paths.At("b/config"),
            "current-context: x\ncontexts: [{name: x, context: {cluster: c, user: u}}]\nclusters: [{name: c, cluster: {server: 'https://b'}}]\nusers: [{name: u, user: {tokenFile: ca.crt}}]\n"
        );

        var access = ClusterConnectionConfig.FromKubeconfigs([first, second]);

        Assert.Equal(("https://a/", "A", "B"), (access.Endpoints[0].AbsoluteUri, access.AuthorityPem, access.BearerToken));
    }

    [Fact]
    public void SeveralFiles_NoneThereOrOneBroken_IsBadInput()
    {
        var broken = TemporaryNode.Write(_node.Paths.At("broken"), "a: [");

        Assert.Contains("none of these", Refusal("/no/one", "/no/two"), StringComparison.Ordinal);
        Assert.Contains(broken, Refusal(broken, CaseFiles.PathOf("kubeconfigs/split/two")), StringComparison.Ordinal);

        static string Refusal(params string[] files) =>
            Assert.Throws<CpctlException>(() => ClusterConnectionConfig.FromKubeconfigs(files)).Why;
    }

    [Fact]
    public async Task Plugin_ThatTalks_IsHeardBeforeItIsDone()
    {
        var answer = _node.Paths.At("answer");
        var plugin = TemporaryNode.Write(
            _node.Paths.At("plugin.sh"),
            $$$"""
            #!/bin/sh
            printf 'open https://login.example.org and say \033[1mABCD: ' >&2
            while [ ! -e {{{answer}}} ]; do sleep 0.05; done
            echo '{"status":{"token":"t0k3n"}}'
            """
        );
        File.SetUnixFileMode(plugin, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        await using var heard = new AnsweringWriter("ABCD: ", () => File.WriteAllText(answer, ""));
        var options = ClusterConnection.Options(TestConsole.Of(TextWriter.Null, heard)) with { RequestTimeout = TimeSpan.FromMinutes(1) };
        using var client = ClientWithPlugin("{command: ./plugin.sh}", options);

        // Nobody listens there: that the request was tried at all shows that the plugin gave its token.
        var failed = await Assert.ThrowsAsync<KubernetesTransportException>(() => client.GetRawAsync("/readyz", Cancellation));

        Assert.Contains("No API server can be reached", failed.Message, StringComparison.Ordinal);
        Assert.Equal("open https://login.example.org and say \\u001b[1mABCD: ", heard.Text);
    }

    [Theory]
    [InlineData(null, 300)]
    [InlineData("90s", 90)]
    [InlineData("1h30m", 5400)]
    public void PluginLimit_Duration_IsTaken(string? text, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), ClusterConnection.PluginLimit(text));

    [Theory]
    [InlineData("soon")]
    [InlineData("0s")]
    [InlineData("99999h")]
    public void PluginLimit_NoDuration_IsBadInput(string text) =>
        Assert.Equal(ExitCode.BadInput, Assert.Throws<CpctlException>(() => ClusterConnection.PluginLimit(text)).Code);

    [Fact]
    public async Task Plugin_ThatTakesLongerThanItsLimit_IsToldInSeconds()
    {
        var options = new KubernetesClientOptions { PluginTimeout = TimeSpan.FromSeconds(0.2) };
        using var client = ClientWithPlugin("{command: sleep, args: ['60']}", options);

        var failed = await Assert.ThrowsAsync<KubernetesTransportException>(() => client.GetRawAsync("/readyz", Cancellation));

        Assert.Contains("did not finish within 0.2 s", failed.Message, StringComparison.Ordinal);
    }

    private KubernetesClient ClientWithPlugin(string exec, KubernetesClientOptions options)
    {
        var text = $$"""
            current-context: x
            contexts: [{name: x, context: {cluster: c, user: u} }]
            clusters: [{name: c, cluster: {server: 'https://127.0.0.1:1'} }]
            users: [{name: u, user: {exec: {{exec}} } }]
            """;
        var access = ClusterConnectionConfig.FromKubeconfig(TemporaryNode.Write(_node.Paths.At("config"), text));
        return new KubernetesClient(access, TimeProvider.System, NullLogger.Instance, options);
    }

    private async Task<CommandRun> InspectAsync(byte[] content)
    {
        var file = _node.Paths.At("config");
        await File.WriteAllBytesAsync(file, content, Cancellation);
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return await CommandRun.OfAsync(_node, "certs", "inspect", file);
    }

    /// <summary>An output writer that simulates a user: it runs an action once a prompt has been written.</summary>
    private sealed class AnsweringWriter(string question, Action answer) : StringWriter
    {
        public string Text => ToString();

        public override void Write(string? value)
        {
            base.Write(value);
            if (ToString().EndsWith(question, StringComparison.Ordinal))
                answer();
        }
    }
}
