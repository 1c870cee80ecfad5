using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Agent.Scraping;

/// <inheritdoc cref="IAccessReviewClient"/>
internal sealed class AccessReviewClient(IKubernetesClient client) : IAccessReviewClient
{
    public async Task<UserInfo?> IdentifyAsync(string token, CancellationToken cancellationToken)
    {
        var review = new TokenReview { Spec = new TokenReviewSpec { Token = token } };
        var answer = await client.CreateAsync(ResourceTypes.TokenReviews, review, cancellationToken);
        return answer.Status is { Authenticated: true, User: { } user } ? user : null;
    }

    public async Task<bool> MayReadMetricsAsync(UserInfo user, CancellationToken cancellationToken)
    {
        var review = new SubjectAccessReview
        {
            Spec = new SubjectAccessReviewSpec
            {
                User = user.Username,
                Uid = user.Uid,
                Groups = user.Groups,
                Extra = user.Extra,

                // Authorize every component's metrics as the path /metrics, because that is what the usual roles for Prometheus grant.
                NonResourceAttributes = new NonResourceAttributes { Path = "/metrics", Verb = "get" },
            },
        };
        return (await client.CreateAsync(ResourceTypes.SubjectAccessReviews, review, cancellationToken)).Status?.Allowed == true;
    }
}
