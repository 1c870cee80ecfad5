namespace Cpctl.Workstation.Hosts;

/// <summary>Shows what each host is doing. Hosts report side by side.</summary>
public interface IHostProgress
{
    void Report(string host, string message);

    /// <summary>The host has nothing to do for now.</summary>
    void Rest(string host, string message);

    void Fail(string host, string message);
}
