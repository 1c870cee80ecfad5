namespace Cpctl.Api.Contract.Resources;

/// <summary>The extra flags, variables, files and volumes that users can add to each control-plane component.</summary>
public abstract record ComponentSpec
{
    /// <summary>Where a component finds its <see cref="ExtraFiles"/>.</summary>
    public const string FilesDirectory = "/etc/cpctl/files";

    /// <summary>Maps flag names, without leading dashes, to values.</summary>
    public IReadOnlyDictionary<string, string> ExtraArgs { get; set; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>Maps names of environment variables to values.</summary>
    public IReadOnlyDictionary<string, string> ExtraEnv { get; set; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>Maps file names to contents. The component finds the files in <see cref="FilesDirectory"/>.</summary>
    public IReadOnlyDictionary<string, string> ExtraFiles { get; set; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>Secrets and ConfigMaps whose keys become further files in <see cref="FilesDirectory"/>.</summary>
    public IReadOnlyList<ExtraFilesSource> ExtraFilesFrom { get; set; } = [];

    public IReadOnlyList<ExtraVolume> ExtraVolumes { get; set; } = [];

    /// <summary>Whether a name is valid for a file in <see cref="FilesDirectory"/>.</summary>
    public static bool IsFileName(string name) =>
        name.Length is > 0 and <= 200 && name[0] != '.' && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_');
}

/// <summary>Refers to either a Secret or a ConfigMap in namespace cpctl-system whose keys become files of a component.</summary>
public sealed record ExtraFilesSource
{
    public string? Secret { get; set; }

    public string? ConfigMap { get; set; }
}

/// <summary>A file or directory of each node that is mounted into a component's container.</summary>
public sealed record ExtraVolume
{
    public string Name { get; set; } = "";

    public string HostPath { get; set; } = "";

    /// <summary>The path inside the container.</summary>
    public string MountPath { get; set; } = "";

    public bool ReadOnly { get; set; } = true;

    /// <summary>The hostPath volume type, such as Directory; empty if the kubelet is not to check the path.</summary>
    public string PathType { get; set; } = "";
}
