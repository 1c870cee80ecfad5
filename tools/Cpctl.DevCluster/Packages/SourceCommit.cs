using System.Globalization;
using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Packages;

/// <summary>The commit of a build. Its time is the timestamp of every artifact, which makes the build reproducible.</summary>
/// <param name="Id">The full hash.</param>
/// <param name="Time">When it was committed.</param>
/// <param name="Author">Name and address, as packages want a maintainer.</param>
internal sealed record SourceCommit(string Id, DateTimeOffset Time, string Author)
{
    /// <summary>The environment for reproducible packaging. Tools use SOURCE_DATE_EPOCH in place of the current time.</summary>
    public IReadOnlyDictionary<string, string> Environment =>
        new Dictionary<string, string>
        {
            ["SOURCE_DATE_EPOCH"] = Time.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture),
            ["LC_ALL"] = "C.UTF-8",
            ["TZ"] = "UTC",
        };

    /// <param name="repository">A checkout.</param>
    /// <param name="revision">As git understands it, like HEAD or v0.1.0.</param>
    public static async Task<SourceCommit> ReadAsync(string repository, string revision, CancellationToken cancellationToken)
    {
        var git = new Command("git", "-C", repository, "show", "-s", "--format=%H%n%ct%n%an <%ae>", revision + "^{commit}");
        var lines = (await git.OutputAsync(cancellationToken)).Split('\n');
        return new SourceCommit(lines[0], DateTimeOffset.FromUnixTimeSeconds(long.Parse(lines[1], CultureInfo.InvariantCulture)), lines[2]);
    }
}
