namespace Cpctl.NodeLocal.Jobs;

/// <summary>Decides how long a remote command's job keeps running after its last workstation has disconnected.</summary>
public static class JobDisconnectPolicy
{
    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(10);

    /// <summary>How long a workstation may be silent before it counts as disconnected, and how long it then has to reconnect.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    /// <summary>How long the result of a command that outlived its connection is kept for the workstation.</summary>
    public static readonly TimeSpan ResultKept = TimeSpan.FromHours(12);

    /// <summary>
    /// Whether the job should end now that no workstation is attached. A command that waits at a prompt always ends after the grace period,
    /// because the plan that it asks the user to confirm would go stale, and because the command may hold a lock.
    /// </summary>
    /// <param name="continues">Whether the job's command survives a disconnection, and has not been interrupted.</param>
    /// <param name="alone">How long no workstation has been attached.</param>
    public static bool IsOver(RemoteJobPhase phase, bool continues, TimeSpan alone) =>
        (phase, continues) switch
        {
            (RemoteJobPhase.Running, true) => false,
            (RemoteJobPhase.Ended, true) => alone >= ResultKept,
            _ => alone >= Grace,
        };
}

public enum RemoteJobPhase
{
    Running,
    Asking,
    Ended,
}
