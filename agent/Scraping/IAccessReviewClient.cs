using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Agent.Scraping;

/// <summary>Reviews tokens and permissions at the API server. Errors are those of <see cref="IKubernetesClient"/>.</summary>
internal interface IAccessReviewClient
{
    /// <summary>The user that the token authenticates; null if it is invalid.</summary>
    Task<UserInfo?> IdentifyAsync(string token, CancellationToken cancellationToken);

    Task<bool> MayReadMetricsAsync(UserInfo user, CancellationToken cancellationToken);
}
