namespace Cpctl.Api.Contract;

/// <summary>
/// The fixed flow-control window for cpctl's HTTP/2 clients (Go also uses a fixed one). Cpctl.Cli.csproj turns off .NET's dynamic sizing,
/// which pings each receiving connection every two seconds. A client that does not set this window therefore gets only 64 KiB.
/// </summary>
public static class Http2Window
{
    public const int Bytes = 4 << 20;
}
