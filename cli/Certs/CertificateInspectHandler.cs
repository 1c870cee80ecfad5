using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Install;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Pki.Inspection;

namespace Cpctl.Cli.Certs;

/// <summary><c>cpctl certs inspect</c>: describes certificate files and their defects, without contacting any server.</summary>
internal sealed class CertificateInspectHandler(CliServices services)
{
    /// <param name="files">PEM files and kubeconfigs.</param>
    /// <param name="authority">A PEM file with the CA that must have signed the certificates; null accepts any issuer.</param>
    /// <returns>The exit code: 1 when something is wrong with a file.</returns>
    public int Run(IReadOnlyList<string> files, string? authority, OutputFormat format)
    {
        var now = services.Time.GetUtcNow();
        var inspector = new PkiFileInspector(now, authority is null ? null : Authorities(authority));
        var list = new PkiFileReportList([
            .. files.Select(file => Reading(file, () => inspector.Inspect(file == ConfigFile.StandardInput ? "/dev/stdin" : file))),
        ]);
        if (format == OutputFormat.Table)
        {
            foreach (var file in list.Items)
                Write(services.Console.Out, file, now);
        }
        else
        {
            ResultWriter.Write(services.Console.Out, format, list, CertificatesJson.Default.PkiFileReportList);
        }

        return (int)(list.Items.All(file => file.Defects.Count == 0) ? ExitCode.Done : ExitCode.Failed);
    }

    private static void Write(TerminalWriter output, PkiFileReport file, DateTimeOffset now)
    {
        output.WriteLine($"{file.File}: {file.Kind}");
        foreach (var found in file.Certificates)
        {
            output.WriteLine($"  {found.Place}");
            var certificate = found.Certificate;
            output.WriteLine($"    subject     {certificate.Subject}{(found.IsAuthority ? " (an authority)" : "")}");
            output.WriteLine($"    issuer      {(certificate.Issuer == certificate.Subject ? "itself" : certificate.Issuer)}");
            if (certificate.Names.Count > 0)
                output.WriteLine($"    names       {string.Join(", ", certificate.Names)}");
            output.WriteLine(
                $"    valid       {ReadableTime.Seconds(certificate.NotBefore)} to {ReadableTime.Seconds(certificate.NotAfter)}, "
                    + $"{CompactDurationFormatter.Text(certificate.NotAfter - now)} left"
            );
            var privateKey = found.HasItsKey switch
            {
                true => ", its private key is there",
                false => ", the private key is not its own",
                null => "",
            };
            output.WriteLine($"    key         {found.Key}{privateKey}");
            if (!found.IsAuthority)
                output.WriteLine($"    uses        {found.Uses}");
            output.WriteLine($"    sha256      {certificate.Fingerprint}");
        }

        output.WriteLine(file.Defects.Count == 0 ? "  nothing is wrong with it" : "  wrong:");
        foreach (var defect in file.Defects)
            output.WriteLine($"    - {defect}");
    }

    private static X509Certificate2Collection Authorities(string path)
    {
        var authorities = new X509Certificate2Collection();
        return Reading(path, () =>
        {
            authorities.ImportFromPemFile(path);
            return authorities.Count > 0 ? authorities : throw new CryptographicException("it contains no PEM certificate");
        });
    }

    private static T Reading<T>(string path, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{path} can't be read",
                e.Message,
                "Specify a PEM file or a kubeconfig. Only root can read key files.",
                e
            );
        }
    }
}

/// <summary>The result of <c>cpctl certs inspect</c>: one entry for each inspected file.</summary>
internal sealed record PkiFileReportList(IReadOnlyList<PkiFileReport> Items);
