using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Pki.Inspection;
using Cpctl.Pki.Leaves;

namespace Cpctl.Adoption.Doctor;

/// <summary>Reports certificates that expire soon (earliest first), and the defects that <c>cpctl certs inspect</c> finds. Pure.</summary>
internal static class CertificateRules
{
    private const string Renew = "Run `cpctl certs renew --kubeadm` on each control-plane node, or once with --cluster-file.";

    /// <summary>
    /// How long before expiry a manual renewal is due. A fraction of the lifetime would not work, because older kubeadm releases give every
    /// certificate the start date of its CA.
    /// </summary>
    private static readonly TimeSpan ManualLead = TimeSpan.FromDays(60);

    private static readonly TimeSpan Imminent = TimeSpan.FromDays(7);

    /// <summary>The kubelet renews its certificate at a random point between 70 % and this fraction of the lifetime.</summary>
    private const double KubeletShare = 0.9;

    public static DoctorCheck Certificates { get; } =
        new(
            "certificates",
            "[Defective](certificates.md#check-certificates), missing and expiring certificates, "
                + "except kubeadm's self-signed `kubelet.crt`",
            Run
        );

    private static IEnumerable<Finding> Run(DoctorObservations facts) =>
        facts.Certificates.Judge(files =>
            files
                .OrderBy(file => First(file)?.NotAfter)
                .ThenBy(file => file.File.Path, StringComparer.Ordinal)
                .SelectMany(file => Defects(file, facts).Concat(Expiry(file, facts)))
        );

    /// <summary>Returns the file's first certificate. CA certificates are skipped, unless the file is itself one of the CA files.</summary>
    private static CertificateSummary? First(InspectedCertificateFile file) =>
        file
            .Inspection.Certificates.FirstOrDefault(one => !one.IsAuthority || file.File.Renewer == CertificateRenewer.Rotation)
            ?.Certificate;

    private static IEnumerable<Finding> Defects(InspectedCertificateFile file, DoctorObservations facts) =>
        file.Inspection.Defects.Select(defect =>
            PkiFileInspector.IsExposure(defect)
                ? Finding.Warning(defect, "Run `chmod 600` on the file. If others may have read the key, replace it.")
                : Finding.Error($"{file.File.Path}: {defect}", Remedy(file, facts))
        );

    private static IEnumerable<Finding> Expiry(InspectedCertificateFile file, DoctorObservations facts)
    {
        if (First(file) is not { } certificate)
            yield break;

        var (end, renewer) = (certificate.NotAfter, file.File.Renewer);
        var isAutomatic = renewer is CertificateRenewer.Agent or CertificateRenewer.Kubelet;
        var status = new CertificateStatus
        {
            NotBefore = certificate.NotBefore,
            NotAfter = end,
            RenewedBy = isAutomatic ? renewer.ToString() : null,
            RenewAt = renewer switch
            {
                CertificateRenewer.Agent => certificate.RenewAt,
                CertificateRenewer.Kubelet => certificate.NotBefore + ((end - certificate.NotBefore) * KubeletShare),
                CertificateRenewer.Rotation when facts.Node.Kubeadm is null || certificate.RenewAt < end - ManualLead =>
                    certificate.RenewAt,
                _ => end - ManualLead,
            },
        };

        // Expired and not yet valid certificates are already reported as defects, so they need no second finding.
        Severity? severity = CertificateStateRule.Of(status, facts.Now) switch
        {
            CertificateState.Overdue => end - facts.Now < Imminent ? Severity.Error : Severity.Warning,
            CertificateState.Due when !isAutomatic => Severity.Notice,
            _ => null,
        };
        if (severity is { } found)
        {
            var left = (end - facts.Now).Days switch
            {
                0 => "less than a day",
                1 => "1 day",
                var days => $"{days} days",
            };
            yield return new(found, null, $"{file.File.Path} expires in {left}, at {ReadableTime.Minutes(end)}", Remedy(file, facts));
        }
    }

    private static string Remedy(InspectedCertificateFile file, DoctorObservations facts) =>
        file.File.Renewer switch
        {
            _ when First(file)?.NotBefore > facts.Now => "Compare this machine's clock with the right time: `timedatectl`.",
            CertificateRenewer.Kubelet or CertificateRenewer.KubeletByHand when First(file)?.NotAfter < facts.Now => Renew,
            CertificateRenewer.Kubeadm when First(file)?.NotAfter < facts.Now + ManualLead => Renew,
            CertificateRenewer.Agent =>
                "Run `cpctl certs renew`, and read in the log of cpctl-agent why it has not renewed the certificate.",
            CertificateRenewer.Rotation => facts.Remedy(
                "Copy a damaged CA from another control-plane node. kubeadm can't renew a CA: "
                    + "follow \"Manual Rotation of CA Certificates\" in Kubernetes' documentation.",
                "Replace the authority with `cpctl certs rotate`."
            ),
            CertificateRenewer.Kubelet =>
                "Read in `journalctl -u kubelet` why the kubelet does not renew it, and look for pending requests with "
                    + "`kubectl get csr`.",
            CertificateRenewer.KubeletByHand => "Run `kubeadm init phase kubelet-finalize all`, so that the kubelet renews it from now on.",
            CertificateRenewer.Issuer => "If its CA's key is on this node, run `cpctl certs renew --kubeadm`. "
                + "Otherwise have its authority issue a new one, and restart what uses it.",
            _ when First(file) is null || file.Inspection.Certificates[0].HasItsKey == false =>
                "Move the file and its key away, and run `kubeadm init phase "
                    + (
                        file.File.Name.EndsWith(".conf", StringComparison.Ordinal)
                            ? $"kubeconfig {Path.GetFileNameWithoutExtension(file.File.Name)}"
                            : $"certs {file.File.Name}"
                    )
                    + " --config FILE` with the cluster's configuration.",
            _ => $"Run `kubeadm certs renew {file.File.Name}`, and restart the static pod that uses it, if any.",
        };
}
