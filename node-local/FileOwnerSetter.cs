namespace Cpctl.NodeLocal;

/// <summary>Changes the owner of files, so that control-plane components that don't run as root can read them.</summary>
public static class FileOwnerSetter
{
    /// <summary>
    /// Changes the owner of a file or directory to <paramref name="user"/> and the group with the same id, without following links. Does
    /// nothing unless running as root.
    /// </summary>
    /// <exception cref="IOException">The file system refused.</exception>
    public static void Give(string path, int user) => LibC.GiveTo(path, user);

    /// <summary>Changes a path's owner like <see cref="Give"/>, but only if the path exists and has another owner.</summary>
    /// <inheritdoc cref="Give"/>
    public static void Keep(string path, int user)
    {
        if (LibC.Owner(path) is { } present && (present.User != user || present.Group != user))
            Give(path, user);
    }

    /// <summary>Gives a path the user and group of another one, if both exist. Does nothing unless running as root.</summary>
    public static void Copy(string source, string target)
    {
        if (LibC.Owner(source) is { } wanted && LibC.Owner(target) is not null)
            LibC.GiveTo(target, wanted.User, wanted.Group);
    }

    /// <summary>The id of the user who owns a path; null if the path does not exist.</summary>
    public static uint? UserOf(string path) => LibC.Owner(path)?.User;
}
