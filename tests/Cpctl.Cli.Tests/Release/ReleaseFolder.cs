using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Cli.Tests.Release;

/// <summary>A publisher's folder with a key. In a command line, ~ stands for the folder.</summary>
internal sealed class ReleaseFolder : IDisposable
{
    public const string Key = "RWQzg/w7X3Q6ZzMoOS9Chqo/TnIwHlk1B0qT0Oq5/EhkqkicayC5fuSC";
    public const string Password = "secret";

    /// <summary>A minisign secret key with libsodium's lowest scrypt limits, because those of `minisign -G` take seconds.</summary>
    private const string SecretKey =
        "RWRTY0IyyH1bJ2GhsbpWASDk+aqfPhGuyI8MChPBmeeBs0jTiYMAgAAAAAAAAAAAAAEAAAAA04+7NatfSrFXcJn9ZpIUneWOUpaBxVA9sW"
        + "ZesBaYWn8WDxhSGKafoL4wfdPcouqMSu6mUX1vkWSKgJRa0ISJqBesdIGPV0jNw6EOnVQ8A4/rEWRfGJBjBEbtMw12QXiIMUH9MBHfcfU=";

    private readonly TemporaryNode _node = new();

    public ReleaseFolder()
    {
        TemporaryNode.Write(this["key"], $"untrusted comment: for tests\n{SecretKey}\n");
        TemporaryNode.Write(this["password"], Password + "\n");
    }

    public FakeHost Host { get; } = new();

    public string this[string name] => Path.Combine(_node.Paths.Root, name);

    public void Dispose() => _node.Dispose();

    /// <returns>What it printed as its result.</returns>
    public async Task<string> RunAsync(string line)
    {
        var run = await CommandRun.OfAsync(_node, Host, ["release", .. Arguments(line)]);
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Output;
    }

    public async Task FailsAsync(int code, string why, string line)
    {
        var run = await CommandRun.OfAsync(_node, Host, ["release", .. Arguments(line)]);
        Assert.True(run.Error.Contains(why, StringComparison.Ordinal), run.Error);
        Assert.Equal((code, ""), (run.ExitCode, run.Output));
    }

    /// <summary>Changes index.json and signs it.</summary>
    public async Task BuildAsync(string options)
    {
        await RunAsync($"build ~/index.json {options}");
        await RunAsync("sign ~/index.json --key ~/key --password-file ~/password");
    }

    public async Task MinisignAsync(string line)
    {
        var minisign = await ProgramRunResult.RunAsync("minisign", Arguments(line), TestContext.Current.CancellationToken);
        Assert.True(minisign.ExitCode == 0, minisign.Error);
    }

    private string[] Arguments(string line) =>
        line.Replace("~", _node.Paths.Root, StringComparison.Ordinal).Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
