using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.KubeClient;
using Cpctl.Pki.Users;

namespace Cpctl.Cli.Kubeconfig;

internal static class KubeconfigCommand
{
    private static readonly TimeSpan DefaultLife = TimeSpan.FromHours(720);

    public static Command Create(CliServices services) =>
        new("kubeconfig", "Issue, list and revoke kubeconfigs for people.")
        {
            CreateUser(services),
            CreateList(services),
            CreateRevoke(services),
        };

    private static CommandWithLongHelp CreateUser(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "user",
            "Issue a kubeconfig for a person.",
            """
            The private key is created on this machine and is written only to the kubeconfig. The cluster signs the certificate
            through a CertificateSigningRequest, which the command creates and approves with your permissions. It runs on any
            machine with a cluster administrator's kubeconfig.

            The user has no permissions until a role is bound to it or to one of its groups. A certificate cannot be revoked:
            `cpctl kubeconfig revoke` removes the roles instead. Groups that begin with system: or cpctl: are refused. Kubernetes
            before 1.22 ignores --ttl; the command shows the lifetime that the cluster gave.
            Exit codes: 0 issued, 1 the cluster did not sign, 2 unsuitable name or role, or the file exists, 3 refused, 4 the API
            server does not answer.

            Examples:
              cpctl kubeconfig user jane --group developers -o jane.conf
              cpctl kubeconfig user jane@example.org --ttl 8h --cluster-role view > jane.conf
            """
        );
        var name = command.AddArgument<string>("name", "Name of the user, such as jane or jane@example.org.");
        var groups = command.AddList("--group", "GROUP", "Group of the user. Repeatable.");
        var ttl = command.AddOption(DurationOption.Create("--ttl", "Lifetime of the certificate, at least 10m. [default: 720h]"));
        var role = command.AddText("--cluster-role", "ROLE", "Also give the user this ClusterRole in all namespaces, for example view.");
        var output = command.AddText(
            "--output",
            "FILE",
            "File to write the kubeconfig to, with mode 0600. [default: standard output]",
            "-o"
        );
        var server = command.AddText("--server", "URL", "API server URL in the kubeconfig. [default: the one in your kubeconfig]");
        var dryRun = command.AddOption(
            CommonOptions.DryRun("Have the cluster check the certificate request and the role binding. Changes nothing.")
        );
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var user = new UserKubeconfigRequest(
                    parsed.GetRequiredValue(name),
                    parsed.GetValue(groups) ?? [],
                    parsed.GetValue(ttl) ?? DefaultLife
                )
                {
                    ClusterRole = parsed.GetValue(role),
                };
                var cluster = kubeconfig.Of(parsed) with { IsDryRun = parsed.GetValue(dryRun) };
                var own = ClusterConnection.AccessOf(services, cluster);
                using var api = ClusterConnection.OpenWith(services, cluster, own);
                var handler = new KubeconfigIssueHandler(api, own, services.Console, services.Time);
                return await ApiErrorTranslator.ExplainAsync(() =>
                    cluster.IsDryRun
                        ? handler.CheckAsync(user, parsed.GetValue(server), parsed.GetValue(output), cancellationToken)
                        : handler.RunAsync(user, parsed.GetValue(server), parsed.GetValue(output), cancellationToken)
                );
            }
        );
        return command;
    }

    private static CommandWithLongHelp CreateList(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "list",
            "List the users with a kubeconfig that is still valid.",
            """
            The list contains what `cpctl kubeconfig user` issued, from ConfigMap cpctl-system/issued-kubeconfigs.

            Example:
              cpctl kubeconfig list
            """
        );
        var output = command.AddOption(CommonOptions.Output());
        command.SetApiAction(services, (parsed, api, cancellationToken) =>
            new KubeconfigListHandler(api, services.Console, services.Time).RunAsync(output.Of(parsed), cancellationToken)
        );
        return command;
    }

    private static CommandWithLongHelp CreateRevoke(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "revoke",
            "Remove the roles that a user received with a kubeconfig.",
            """
            Kubernetes cannot revoke a certificate. The command removes the bindings that --cluster-role created, lists all other
            bindings that name the user or its groups, and shows until when the certificate is valid. Only a rotation of the
            cluster CA invalidates it earlier.
            Exit codes: 0 done, 2 the user is unknown, 3 not permitted, 4 the API server does not answer.

            Examples:
              cpctl kubeconfig revoke jane --dry-run
              cpctl kubeconfig revoke jane
            """
        );
        var name = command.AddArgument<string>("name", "Name of the user.");
        var dryRun = command.AddOption(CommonOptions.DryRun("Show what would be removed. Changes nothing."));
        command.SetApiAction(services, (parsed, api, cancellationToken) =>
            new KubeconfigRevokeHandler(api, services.Console, services.Time).RunAsync(
                parsed.GetRequiredValue(name),
                parsed.GetValue(dryRun),
                cancellationToken
            )
        );
        return command;
    }
}
