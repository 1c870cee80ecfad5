namespace Cpctl.Api.Contract;

/// <summary>
/// The flow-control window of every HTTP/2 client. It is fixed, as in Go: to size it dynamically, .NET would ping each connection that
/// receives data every two seconds. Cpctl.Cli.csproj turns that off, so a client that does not set this window has one of 64 KiB.
/// </summary>
public static class Http2Window
{
    public const int Bytes = 4 << 20;
}
