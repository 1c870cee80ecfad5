namespace Cpctl.NodeLocal.Phases;

/// <summary>An exception that tells whether a request timed out. Client libraries, such as the etcd client, implement it.</summary>
public interface ITimeoutAwareFailure
{
    bool IsTimeout { get; }
}
