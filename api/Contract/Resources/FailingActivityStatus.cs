namespace Cpctl.Api.Contract.Resources;

/// <summary>A repeatedly failing activity of one of cpctl's processes: the agent, the operator or the machine service.</summary>
public sealed record FailingActivityStatus
{
    /// <summary>The failing activity, as a short phrase such as "renewing certificates".</summary>
    public string Activity { get; set; } = "";

    /// <summary>The text of the latest error.</summary>
    public string Error { get; set; } = "";

    /// <summary>What an administrator can do; null if the process knows no specific remedy.</summary>
    public string? Remedy { get; set; }

    /// <summary>Whether the error came from a request to the API server.</summary>
    public bool IsApiError { get; set; }

    /// <summary>Whether the cluster works despite the failure, so that the status shows it only as a notice (a warning).</summary>
    public bool IsNotice { get; set; }

    /// <summary>When the activity began to fail, by the node's clock.</summary>
    public DateTimeOffset? Since { get; set; }
}
