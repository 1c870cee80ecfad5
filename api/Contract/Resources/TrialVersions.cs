namespace Cpctl.Api.Contract.Resources;

/// <summary>The versions of an effective spec or of a revision's settings; see <see cref="ControlPlaneSpec.TrialVersion"/>.</summary>
public static class TrialVersions
{
    extension(ControlPlaneSpec spec)
    {
        /// <summary>The release of the binaries of API server, controller manager and scheduler.</summary>
        public string BinaryVersion => spec.TrialVersion() ?? spec.Version;

        /// <summary>The minor version that those binaries emulate, such as 1.33; null outside a trial.</summary>
        public string? EmulatedVersion => spec.TrialVersion() is null ? null : MinorOf(spec.Version);
    }

    /// <summary>Turns v1.33.4 into 1.33.</summary>
    public static string MinorOf(string version) => string.Join('.', version.TrimStart('v').Split('.').Take(2));
}
