using System.Collections.Concurrent;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;

namespace Cpctl.Etcd.Tests.Real;

/// <summary>etcd binaries of a Debian suite, fetched once into the cache by tools/binaries/fetch-etcd.sh.</summary>
internal sealed record EtcdRelease(string Directory, ReleaseVersion Version)
{
    private static readonly TimeSpan FetchTimeout = TimeSpan.FromMinutes(5);
    private static readonly ConcurrentDictionary<string, EtcdRelease> Found = new(StringComparer.Ordinal);

    public static TheoryData<string> Suites => ["bookworm", "trixie", "testing"];

    /// <summary>Runs a script of tools/binaries, and returns its output.</summary>
    internal static Task<string> RunScriptAsync(string name, params string[] arguments) =>
        OutputAsync(Path.Combine(TestFolders.Checkout, "tools/binaries", name), arguments);

    internal static async Task<EtcdRelease> OfSuiteAsync(string suite) =>
        Found.TryGetValue(suite, out var release) ? release : Found.GetOrAdd(suite, await FetchAsync(suite));

    private static async Task<EtcdRelease> FetchAsync(string suite)
    {
        var directory = await RunScriptAsync("fetch-etcd.sh", suite, Path.Combine(TestFolders.Cache, "etcd"));
        var version = await OutputAsync(Path.Combine(directory, "etcd"), "--version");
        return new(directory, ReleaseVersion.Parse(version.Split('\n')[0].Replace("etcd Version: ", "", StringComparison.Ordinal)));
    }

    private static async Task<string> OutputAsync(string program, params string[] arguments)
    {
        using var deadline = new CancellationTokenSource(FetchTimeout);
        var run = await ProgramRunResult.RunAsync(program, arguments, deadline.Token);
        return run.ExitCode == 0 ? run.Output.Trim() : throw new InvalidOperationException($"{program} failed: {run.Error}");
    }
}
