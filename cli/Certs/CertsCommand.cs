using System.CommandLine;
using Cpctl.Adoption.Renewal;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Rotation;

namespace Cpctl.Cli.Certs;

internal static class CertsCommand
{
    public static Command Create(CliServices services) =>
        new("certs", "List, renew, rotate and inspect certificates.")
        {
            CreateList(services),
            CreateRenew(services),
            CreateRotate(services),
            CreateInspect(services),
            CreateBreakGlass(services),
        };

    private static CommandWithLongHelp CreateList(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "list",
            "List the certificates of all nodes, including workers.",
            """
            The list contains the certificates that the agents report: those of components, kubeconfigs and kubelets, and the CAs
            that each node trusts. If the API server does not answer, the agent of this node lists the certificates of this node.
            Exit codes: 0 all certificates are valid, 1 one has expired or its renewal is overdue, 4 neither the API server nor
            the agent answers.

            Examples:
              cpctl certs list
              cpctl certs list -o json | jq -r '.items[] | select(.secondsLeft < 30*86400) | "\(.node) \(.name)"'
            """
        );
        var node = command.AddText("--node", "NAME", "Show only the certificates of this node.");
        var output = command.AddOption(CommonOptions.Output());
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.SetAction(
            (parsed, cancellationToken) =>
                new CertificateListHandler(services, kubeconfig.Of(parsed)).RunAsync(
                    parsed.GetValue(node),
                    output.Of(parsed),
                    cancellationToken
                )
        );
        return command;
    }

    private static CommandWithLongHelp CreateBreakGlass(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "break-glass",
            "Issue a short-lived kubeconfig with group system:masters, for use when RBAC is broken.",
            """
            The admin kubeconfig gets its permissions from the ClusterRoleBinding cpctl:cluster-admins. If that binding or its
            role is damaged, only system:masters can repair it. The CA on this node's disk signs the certificate, so that this
            works even if no API server answers. cpctl records every certificate in /var/lib/cpctl/journal/break-glass.jsonl and,
            if the API server answers, in an Event of the ControlPlane object. The certificate cannot be revoked: keep its
            lifetime short.
            Exit codes: 0 issued, 1 the CA cannot sign, 2 not root, not a control-plane node, or the file exists.

            Examples:
              cpctl certs break-glass -o /root/masters.conf
              cpctl certs break-glass --ttl 10m --server https://127.0.0.1:6443 > /run/masters.conf
            """
        );
        var output = command.AddText(
            "--output",
            "FILE",
            "File to write the kubeconfig to, with mode 0600. [default: standard output]",
            "-o"
        );
        var validFor = command.AddValue("--ttl", "DURATION", "Lifetime of the certificate, at most 24h.", "1h");
        var server = command.AddText("--server", "URL", "API server URL in the kubeconfig. [default: the cluster's endpoint]");
        var dryRun = command.AddOption(CommonOptions.DryRun("Check that this node's CA can sign. Issues and records nothing."));
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var access = new BreakGlassKubeconfigIssuer(services, services.Console.Out) { IsDryRun = parsed.GetValue(dryRun) };
                await services.Console.Error.WriteLineAsync(
                    await access.IssueAsync(parsed.GetValue(output), parsed.GetValue(validFor)!, parsed.GetValue(server), cancellationToken)
                );
            }
        );
        return command;
    }

    private static CommandWithLongHelp CreateRenew(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "renew",
            "Renew certificates now, with new keys.",
            """
            The agent of each node issues the new certificates from the CAs on the node. The old certificates remain valid until
            they expire: if a key may be compromised, also rotate the CA. Servers load the new certificates within one minute,
            clients within five. A kubelet that does not reload its serving certificate is restarted. The admin kubeconfig is
            renewed too, but copies of it are not.

            --kubeadm needs no API and no agent. On a control-plane node of kubeadm, it renews the certificates that have expired or
            end within 90 days, for a year and with the same subjects, names and keys. It keeps the old files in /var/backups,
            restarts the kubelet and the components but not etcd, and waits for the API server. With --cluster-file, it does so
            over ssh on each control-plane host. It does not renew workers, and prints how to.

            Examples:
              cpctl certs renew --dry-run
              cpctl certs renew --node cp2 --name apiserver
              cpctl certs renew --kubeadm --cluster-file cluster.yaml
            """
        );
        var node = command.AddText("--node", "NAME", "Renew only on this node. [default: all nodes at the same time]");
        var name = command.AddText(
            "--name",
            "NAME",
            "Renew only this certificate, by its name in `cpctl certs list`. [default: all that agents renew]"
        );
        var dryRun = command.AddOption(CommonOptions.DryRun("Show what would be renewed. Changes nothing."));
        var kubeadm = command.AddFlag("--kubeadm", "Renew the certificates of a kubeadm cluster, also expired ones.");
        var firstPass = command.AddOption(new Option<bool>("--first-pass") { Hidden = true, Description = "Other nodes follow." });
        var secondPass = command.AddOption(new Option<bool>("--second-pass") { Hidden = true, Description = "Only wait for the API." });
        var noWait = command.AddOption(CommonOptions.NoWait());
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                if (parsed.GetValue(kubeadm))
                {
                    var renewal = new KubeadmCertificateRenewal(services, services.Console.Out, services.Console.Error)
                    {
                        IsDryRun = parsed.GetValue(dryRun),
                        Waits = !parsed.GetValue(noWait),
                        IsFirstPass = parsed.GetValue(firstPass),
                        IsSecondPass = parsed.GetValue(secondPass),
                    };
                    await renewal.RunAsync(parsed.GetValue(node), parsed.GetValue(name), cancellationToken);
                    return;
                }

                using var api = ClusterConnection.Open(services, kubeconfig.Of(parsed));
                await new CertificateRenewalRequester(api, services.Time, services.Console.Out, services.Console.Error).RunAsync(
                    parsed.GetValue(node),
                    parsed.GetValue(name),
                    parsed.GetValue(dryRun),
                    !parsed.GetValue(noWait),
                    cancellationToken
                );
            }
        );
        return command;
    }

    private static CommandWithLongHelp CreateRotate(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "rotate",
            "Replace a CA or key, and everything that depends on it.",
            """
            A rotation has three steps. Each completes on all nodes before the next begins: nodes accept the new CA or key beside
            the old one, then use it instead of the old one, then stop accepting the old one. Components that read a CA or key
            only at startup restart, one node at a time.

            For a CA, all its certificates are issued again. For the encryption key, Secrets and spec.encryption.resources are encrypted again, and the
            values in etcd are checked. For the service-account key, the rotation waits until tokens signed by the old key have
            expired (spec.certificates.tokenRetirement), and signs the tokens in Secrets again.

            The operator performs the rotation, even if this command ends, and continues after any interruption. If a node is
            away, the rotation waits until the node returns or is removed, and names it. The private key of your own CA leaves
            this machine only sealed to the keys of the control-plane nodes.
            Exit codes: 0 done, 2 unknown name or unsuitable CA, 3 a rotation is already running (its progress is shown) or your
            CA is already in use, 4 the API server does not answer.

            Examples:
              cpctl certs rotate etcd --dry-run
              cpctl certs rotate etcd --pki /root/pki
              cpctl certs rotate encryption
              cpctl certs rotate service-account --no-wait
            """
        );
        var name = command.AddArgument<string>("name", $"What to rotate: {string.Join(", ", RotationName.All)}.");
        var authorities = command.AddText(
            "--pki",
            "DIRECTORY",
            "Directory with your own CA in kubeadm's layout, for example etcd/ca.crt and etcd/ca.key; "
                + "an intermediate is followed by its issuers. [default: a new CA is generated]"
        );
        var dryRun = command.AddOption(CommonOptions.DryRun("Show what would be rotated. Changes nothing."));
        var noWait = command.AddOption(CommonOptions.NoWait());
        var output = command.AddOption(CommonOptions.Output());
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.SetAction(
            (parsed, cancellationToken) =>
                new CertificateRotateHandler(services, kubeconfig.Of(parsed)).RunAsync(
                    parsed.GetRequiredValue(name),
                    parsed.GetValue(authorities),
                    parsed.GetValue(dryRun),
                    wait: !parsed.GetValue(noWait),
                    output.Of(parsed),
                    cancellationToken
                )
        );
        return command;
    }

    private static CommandWithLongHelp CreateInspect(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "inspect",
            "Describe certificates, keys and kubeconfigs, and check them for problems.",
            """
            The command needs no cluster. It looks for the key of a certificate beside it (apiserver.crt, apiserver.key). It shows
            no secrets.
            Exit codes: 0 no problems, 1 problems found, 2 a file is unreadable.

            Examples:
              cpctl certs inspect /etc/kubernetes/pki/apiserver.crt --ca-file /etc/kubernetes/pki/ca.crt
              cpctl certs inspect ~/.kube/config
            """
        );
        var files = command.AddArgument(
            new Argument<string[]>("files") { Description = "PEM files or kubeconfig files.", Arity = ArgumentArity.OneOrMore }
        );
        var authority = command.AddText("--ca-file", "FILE", "PEM file with the CAs, one of which must have signed the certificate.");
        var output = command.AddOption(CommonOptions.Output());
        command.SetAction(parsed =>
            new CertificateInspectHandler(services).Run(parsed.GetRequiredValue(files), parsed.GetValue(authority), output.Of(parsed))
        );
        return command;
    }
}
