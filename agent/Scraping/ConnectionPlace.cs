using System.Net;

namespace Cpctl.Agent.Scraping;

/// <summary>One client's place among the limited connections.</summary>
/// <param name="from">The client's address.</param>
/// <param name="since">The timestamp at which the place was taken.</param>
internal sealed class ConnectionPlace(IPAddress from, long since)
{
    private readonly TaskCompletionSource _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public IPAddress From => from;

    public long Since => since;

    /// <summary>The client is authorized, and keeps the place until the response is sent.</summary>
    public bool IsAuthorized { get; set; }

    /// <summary>Completes when another client has taken the place.</summary>
    public Task Lost => _lost.Task;

    public void Lose() => _lost.SetResult();
}
