using System.Collections.Concurrent;
using System.Diagnostics;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Etcd.Tests.Real;

/// <summary>etcd binaries of a Debian suite, fetched once into the cache by tools/binaries/fetch-etcd.sh.</summary>
internal sealed record EtcdRelease(string Directory, ReleaseVersion Version)
{
    private static readonly TimeSpan FetchTimeout = TimeSpan.FromMinutes(5);
    private static readonly ConcurrentDictionary<string, EtcdRelease> Found = new(StringComparer.Ordinal);

    internal static string Cache =>
        Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } xdg
            ? Path.Combine(xdg, "cpctl")
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache/cpctl");

    /// <summary>Runs a script of tools/binaries, and returns its output.</summary>
    internal static Task<string> RunScriptAsync(string name, params string[] arguments) =>
        OutputAsync(Path.Combine(RepositoryRoot(), "tools/binaries", name), arguments);

    internal static async Task<EtcdRelease> OfSuiteAsync(string suite) =>
        Found.TryGetValue(suite, out var release) ? release : Found.GetOrAdd(suite, await FetchAsync(suite));

    private static async Task<EtcdRelease> FetchAsync(string suite)
    {
        var directory = await RunScriptAsync("fetch-etcd.sh", suite, Path.Combine(Cache, "etcd"));
        var version = await OutputAsync(Path.Combine(directory, "etcd"), "--version");
        return new EtcdRelease(
            directory,
            ReleaseVersion.Parse(version.Split('\n')[0].Replace("etcd Version: ", "", StringComparison.Ordinal))
        );
    }

    private static string RepositoryRoot()
    {
        var directory = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(directory.FullName, "ControlPlane.sln")))
            directory = directory.Parent ?? throw new InvalidOperationException("the tests run outside the repository");

        return directory.FullName;
    }

    private static async Task<string> OutputAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, UseShellExecute = false }
        )!;
        using var deadline = new CancellationTokenSource(FetchTimeout);
        var output = await process.StandardOutput.ReadToEndAsync(deadline.Token);
        await process.WaitForExitAsync(deadline.Token);
        return process.ExitCode == 0 ? output.Trim() : throw new InvalidOperationException($"{program} ended with {process.ExitCode}");
    }
}
