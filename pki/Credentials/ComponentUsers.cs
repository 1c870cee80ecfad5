namespace Cpctl.Pki.Credentials;

/// <summary>
/// The users that components run as. No machine has to know them by name; their numbers are in a range that neither distributions nor
/// systemd give to anybody (systemd, "Users, Groups, UIDs and GIDs on systemd Systems": 60578 to 61183 are unused).
/// </summary>
public static class ComponentUsers
{
    public const int Root = 0;
    public const int ControllerManager = 60901;
    public const int Scheduler = 60902;
}
