using Cpctl.Agent.Scraping;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Tests.Scraping;

/// <summary>A fake API server for token and access reviews, which knows some tokens and allows some users.</summary>
internal sealed class SimulatedReviews : IAccessReviewClient
{
    /// <summary>The only user who may read metrics.</summary>
    public const string Reader = "system:serviceaccount:monitoring:prometheus";

    /// <summary>An exception that every review throws instead of answering.</summary>
    public Exception? Problem { get; set; }

    public int Questions { get; private set; }

    public Dictionary<string, string> Tokens { get; } = new(StringComparer.Ordinal) { ["good"] = Reader, ["other"] = "somebody" };

    /// <summary>The user of the most recent access review.</summary>
    public UserInfo? Asked { get; private set; }

    public Task<UserInfo?> IdentifyAsync(string token, CancellationToken cancellationToken)
    {
        Questions++;
        return Problem is null
            ? Task.FromResult(Tokens.TryGetValue(token, out var name) ? new UserInfo { Username = name } : null)
            : Task.FromException<UserInfo?>(Problem);
    }

    public Task<bool> MayReadMetricsAsync(UserInfo user, CancellationToken cancellationToken)
    {
        Questions++;
        Asked = user;
        return Problem is null ? Task.FromResult(user.Username == Reader) : Task.FromException<bool>(Problem);
    }
}
