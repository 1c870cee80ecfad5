using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Cluster.Manifests;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Proxies;
using Cpctl.NodeLocal;

namespace Cpctl.Workstation.Files;

/// <summary>One item of <c>manifests</c> in the kind Hosts: a file, URL or Helm chart. It becomes an entry in spec.manifests.</summary>
/// <param name="Name">The name of that entry, and of a chart's release. A file's entry is named after the file.</param>
/// <param name="Chart">A path, an OCI reference, or the name of a chart in <paramref name="Repo"/>.</param>
/// <param name="Values">The path of a chart's values.</param>
internal sealed record ManifestSource(
    string? File = null,
    string? Name = null,
    string? Url = null,
    string? Sha256 = null,
    string? Chart = null,
    string? Repo = null,
    string? Version = null,
    string? Namespace = null,
    string? Values = null
)
{
    /// <summary>The download limit in bytes. The cluster can store less, but a later check reports that with the actual size.</summary>
    private const int LargestDownload = 16 << 20;

    /// <summary>Returns why the item can't be used; null if it can.</summary>
    /// <param name="beside">Resolves a path against the cluster file's folder.</param>
    public string? Problem(Func<string, string> beside) =>
        this switch
        {
            { File: { } file } => this == new ManifestSource(file) ? null : "a file has no other fields",
            { Name: null } or { Url: null, Chart: null } => "it must be a file, or have a name and either url or chart",
            { Url: not null } when this != new ManifestSource(Name: Name, Url: Url, Sha256: Sha256) => "a url has only name and sha256",
            { Url: not null, Sha256: not { Length: 64 } } => "a url needs sha256, the 64 digits that sha256sum prints for the file",
            { Url: not null } => Uri.TryCreate(Url, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
                ? null
                : "a url begins with https:// or http://",
            { Sha256: not null } => "only a url has sha256",
            _ => Version is null && !IsLocal(beside) ? "a chart needs a version unless it is a file or folder here" : null,
        };

    /// <summary>Reads, downloads or renders the manifests.</summary>
    /// <param name="kubernetes">The version of Kubernetes for which a chart is rendered.</param>
    /// <exception cref="FormatException">The checksum differs, or the chart can't be rendered.</exception>
    /// <exception cref="CpctlException">The download failed (exit code 4).</exception>
    public Task<string> ReadAsync(Func<string, string> beside, string kubernetes, string helm, CancellationToken cancellationToken) =>
        File is not null ? System.IO.File.ReadAllTextAsync(beside(File), cancellationToken)
        : Url is not null ? DownloadAsync(new Uri(Url), cancellationToken)
        : RenderAsync(beside, kubernetes, helm, cancellationToken);

    private bool IsLocal(Func<string, string> beside) => Repo is null && Path.Exists(beside(Chart!));

    private async Task<string> DownloadAsync(Uri url, CancellationToken cancellationToken)
    {
        var sockets = new SocketsHttpHandler { SslOptions = TrustAnchors.OfSystem().ClientOptions() };
        using var http = new HttpClient(ProxySelector.OfProcess.Apply(sockets)) { MaxResponseContentBufferSize = LargestDownload };
        try
        {
            var content = await http.GetByteArrayAsync(url, cancellationToken);
            var digest = Convert.ToHexStringLower(SHA256.HashData(content));
            return string.Equals(digest, Sha256, StringComparison.OrdinalIgnoreCase)
                ? Encoding.UTF8.GetString(content).TrimStart('\uFEFF')
                : throw new FormatException($"{Url} has the sha256 {digest}, not {Sha256}");
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new CpctlException(
                ExitCode.Unreachable,
                $"{Url} can't be downloaded",
                e.GetBaseException().Message,
                "Check the address, this machine's network and HTTPS_PROXY, and run the same command again. Nothing was changed.",
                e
            );
        }
    }

    private async Task<string> RenderAsync(Func<string, string> beside, string kubernetes, string helm, CancellationToken cancellationToken)
    {
        // Leave out Helm hooks: they would be applied like any other object, and some of them uninstall the chart.
        var ns = Namespace ?? "kube-system";
        List<string> arguments = ["template", $"--namespace={ns}", $"--kube-version={kubernetes}", "--include-crds", "--no-hooks"];
        if (Repo is not null)
            arguments.Add($"--repo={Repo}");
        if (Version is not null)
            arguments.Add($"--version={Version}");
        if (Values is not null)
            arguments.Add($"--values={beside(Values)}");
        arguments.AddRange(["--", Name!, IsLocal(beside) ? beside(Chart!) : Chart!]);

        // Render twice to find random values, such as passwords. The manifests' hash omits them, so they don't count as a change.
        var (text, again) = (await RunAsync(), await RunAsync());
        var repeated = again.Split('\n').ToHashSet(StringComparer.Ordinal);
        var stable = Encoding.UTF8.GetBytes(string.Join('\n', text.Split('\n').Where(repeated.Contains).Append(ns)));

        // Default to the release's namespace, as `helm install` does. The operator removes it from cluster-scoped objects.
        var objects = ManifestParser.Read($"chart {Chart}", text);
        foreach (var obj in objects)
            obj["metadata"]!["namespace"] ??= ns;
        return $"{ManifestStorage.RenderedMark}{Convert.ToHexStringLower(SHA256.HashData(stable))}\n"
            + string.Join("---\n", objects.Select(Yaml.Write));

        async Task<string> RunAsync()
        {
            var run = await ProgramRunResult.RunAsync(helm, arguments, cancellationToken);

            // For a chart in a registry, some versions of helm print what they have pulled before the first document.
            return run.ExitCode == 0
                ? run.Output[Math.Max(0, run.Output.IndexOf("---\n", StringComparison.Ordinal))..]
                : throw new FormatException($"helm can't render chart {Chart}: {run.Error.Trim()}");
        }
    }
}
