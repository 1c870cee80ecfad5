namespace Cpctl.NodeLocal.Registries;

/// <summary>Thrown when an image can't be pulled. The message says why and what to do, and does not name the image.</summary>
public sealed class ImagePullException(PullFailure failure, Exception inner) : Exception($"{failure.Why}. {failure.Remedy}", inner)
{
    public bool IsRateLimited { get; } = failure.IsRateLimited;
}
