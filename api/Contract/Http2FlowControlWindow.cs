namespace Cpctl.Api.Contract;

/// <summary>
/// The fixed flow-control window that cpctl's HTTP/2 clients must set; without it they get only 64 KiB. Cpctl.Cli.csproj turns off .NET's
/// dynamic window sizing, because that pings each receiving connection every two seconds. Go also uses a fixed window.
/// </summary>
public static class Http2FlowControlWindow
{
    public const int Bytes = 4 << 20;
}
