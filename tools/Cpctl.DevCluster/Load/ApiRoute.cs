namespace Cpctl.DevCluster.Load;

/// <summary>A route over which load clients reach the API.</summary>
/// <param name="Name">The name in reports.</param>
/// <param name="Host">Returns the address for the next request, which may differ each time.</param>
/// <param name="KeepsConnection">
/// True reuses one HTTP/2 connection, as controllers do; false opens a new connection for every request.
/// </param>
public sealed record ApiRoute(string Name, Func<string> Host, bool KeepsConnection);
