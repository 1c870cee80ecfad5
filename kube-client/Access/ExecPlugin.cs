using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.KubeClient.Access;

/// <summary>
/// An exec credential plugin (client.authentication.k8s.io). It may prompt the user on standard error and read from a terminal.
/// </summary>
internal sealed record ExecPlugin : ICredentialSource
{
    private const int Quoted = 4096;
    private static readonly string[] CopiedTexts = ["server", "tls-server-name", "proxy-url"];
    private static readonly string[] CopiedFlags = ["insecure-skip-tls-verify", "disable-compression"];

    public required string Command { get; init; }

    public IReadOnlyList<string> Arguments { get; init; } = [];

    public IReadOnlyList<KeyValuePair<string, string>> Environment { get; init; } = [];

    public required string ApiVersion { get; init; }

    /// <summary>Never, IfAvailable or Always: whether the plugin reads standard input.</summary>
    public string InteractiveMode { get; init; } = "IfAvailable";

    public string? InstallHint { get; init; }

    /// <summary>
    /// The cluster information that is passed to the credential plugin; null unless the plugin has <c>provideClusterInfo</c>.
    /// </summary>
    public JsonObject? Cluster { get; init; }

    /// <param name="exec">The <c>exec</c> section of the kubeconfig's user entry.</param>
    /// <param name="cluster">The kubeconfig's cluster entry for the selected context.</param>
    /// <param name="authorityPem">The cluster's CAs as PEM, whether the kubeconfig holds them inline or names a file.</param>
    public static ExecPlugin FromKubeconfig(KubeconfigEntry exec, KubeconfigEntry cluster, string? authorityPem)
    {
        var command = exec.Text("command") ?? throw new FormatException("its exec plugin has no command");
        return new ExecPlugin
        {
            // A path with a slash is relative to the kubeconfig; a bare name is looked up in PATH.
            Command = command.Contains('/', StringComparison.Ordinal) ? exec.FullPath(command) : command,
            Arguments = [.. exec.List("args").Select(arg => arg?.ToString() ?? "")],
            Environment = [.. exec.Mappings("env").Select(pair => KeyValuePair.Create(pair.Text("name") ?? "", pair.Text("value") ?? ""))],
            ApiVersion = exec.Text("apiVersion") ?? "client.authentication.k8s.io/v1",
            InteractiveMode = exec.Text("interactiveMode") ?? "IfAvailable",
            InstallHint = exec.Text("installHint"),
            Cluster = exec.Flag("provideClusterInfo") ? ClusterInfo(cluster, authorityPem) : null,
        };
    }

    /// <param name="options">The plugin's terminal access and timeout.</param>
    /// <exception cref="KubernetesTransportException">The plugin can't be run, fails, or prints no usable credential.</exception>
    public async Task<ExecCredential> GetAsync(KubernetesClientOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        using var limited = new TimeoutToken(options.PluginTimeout, time, cancellationToken);
        try
        {
            if (InteractiveMode == "Always" && !options.PluginMayPrompt)
                throw new FormatException("it needs user input, and standard input is not a terminal");
            var isInteractive = options.PluginMayPrompt && InteractiveMode != "Never";
            using var process = ExternalPrograms.Start(StartInfo(isInteractive));
            try
            {
                if (!isInteractive)
                    process.StandardInput.Close();
                var errors = ForwardAsync(process.StandardError, options.PluginMessages, limited.Token);
                var output = await process.StandardOutput.ReadToEndAsync(limited.Token);
                await process.WaitForExitAsync(limited.Token);
                return process.ExitCode == 0
                    ? ExecCredential.Parse(output)
                    : throw new FormatException($"it exited with {process.ExitCode}: {(await errors).Trim()}");
            }
            finally
            {
                if (!process.HasExited)
                    process.Kill(entireProcessTree: true);
            }
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            var why = limited.TimedOut ? $"it did not finish within {options.PluginTimeout.TotalSeconds} s" : ex.Message;
            var hint = InstallHint is null ? "" : $" {InstallHint}";
            throw new KubernetesTransportException(
                $"The credential plugin {Command} in the kubeconfig returned no credentials: {why}{hint}",
                ex
            );
        }
    }

    private static JsonObject ClusterInfo(KubeconfigEntry cluster, string? authorityPem)
    {
        var info = new JsonObject();
        foreach (var field in CopiedTexts.Where(field => cluster.Text(field) is not null))
            info[field] = cluster.Text(field);
        foreach (var field in CopiedFlags.Where(cluster.Flag))
            info[field] = true;
        if (authorityPem is not null)
            info["certificate-authority-data"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(authorityPem));

        var extension = cluster.Mappings("extensions").FirstOrDefault(one => one.Text("name") == "client.authentication.k8s.io/exec");
        info["config"] = extension?.Fields["extension"]?.DeepClone();
        return info;
    }

    /// <summary>Forwards the plugin's standard error unbuffered, because a prompt does not end with a newline.</summary>
    /// <returns>The start of the output, for error messages.</returns>
    private static async Task<string> ForwardAsync(StreamReader errors, TextWriter? person, CancellationToken cancellationToken)
    {
        var (beginning, buffer) = (new StringBuilder(), new char[Quoted]);
        for (int read; (read = await errors.ReadAsync(buffer, cancellationToken)) > 0; )
        {
            beginning.Append(buffer, 0, Math.Min(read, Quoted - beginning.Length));
            if (person is null)
                continue;
            await person.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
            await person.FlushAsync(cancellationToken);
        }

        return beginning.ToString();
    }

    private ProcessStartInfo StartInfo(bool isInteractive)
    {
        var start = new ProcessStartInfo(Command, Arguments)
        {
            UseShellExecute = false,
            RedirectStandardInput = !isInteractive,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in Environment)
            start.Environment[name] = value;

        var spec = new JsonObject { ["interactive"] = isInteractive };
        if (Cluster is not null)
            spec["cluster"] = Cluster.DeepClone();
        var info = new JsonObject
        {
            ["apiVersion"] = ApiVersion,
            ["kind"] = "ExecCredential",
            ["spec"] = spec,
        };
        start.Environment["KUBERNETES_EXEC_INFO"] = info.ToJsonString();
        return start;
    }
}

/// <summary>A token or client certificate obtained from a credential plugin or an OpenID Connect provider.</summary>
internal sealed record ExecCredential(string? Token, string? CertificatePem, string? KeyPem, DateTimeOffset? Expires)
{
    /// <param name="output">JSON or YAML. An empty field counts as a missing one.</param>
    public static ExecCredential Parse(string output)
    {
        var status = (KubectlDocumentReader.FirstDocument(output) as JsonObject)?["status"] is JsonObject fields
            ? new KubeconfigEntry(fields, "", "its output")
            : throw new FormatException("its output has no status");
        var token = status.Text("token");
        if (BearerTokenValidator.Problem(token) is { } problem)
            throw new FormatException($"its token {problem}");
        var credential = new ExecCredential(
            token,
            status.Text("clientCertificateData"),
            status.Text("clientKeyData"),
            status.Text("expirationTimestamp") is { } expires ? DateTimeOffset.Parse(expires, CultureInfo.InvariantCulture) : null
        );
        if (credential is { CertificatePem: null, KeyPem: not null } or { CertificatePem: not null, KeyPem: null })
            throw new FormatException("its output has only one of clientCertificateData and clientKeyData");
        return credential.Token is null && credential.CertificatePem is null
            ? throw new FormatException("its output has neither a token nor a certificate")
            : credential;
    }

    public override string ToString() => $"credential until {Expires}";
}
