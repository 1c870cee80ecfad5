using System.CommandLine;
using Cpctl.Cli.Backup;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.InPlace;
using Cpctl.Recovery.Restore;

namespace Cpctl.Cli.Restore;

internal static class RestoreCommand
{
    public static Command Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "restore",
            "Restore a cluster from a backup, on a new machine or in place.",
            """
            The machine may have a new name and address. It becomes the only control-plane node of the same cluster, with the same
            CAs, tokens, Secrets and objects. Other machines then join as usual. The command refuses (exit code 3) on a machine
            that is already a node and, without --take-over, while the etcd of the old cluster answers. If the command is
            interrupted, run it again: it continues where it stopped.

            From another machine, give --cluster-file, and name one of its control-plane hosts with --node. The host needs a
            container runtime and a kubelet. The backup and the patch travel over ssh, and the recovery key stays with you.

            If this machine needs other settings than the bundle has, such as those of the kubelet, images, registries or the
            endpoint, write them into a file under spec and pass it as --patch. --dry-run shows what differs from the backup.

            With --take-over, the old cluster may still run if its etcd has a quorum. It serves until the restored cluster does.
            Its control-plane nodes then archive their etcd data and join by themselves. Writes since the backup exist only in
            these archives.

            To bring a cluster of kubeadm under cpctl, restore a bundle that `cpctl backup create` made on one of its nodes. Without
            a bundle, restore a snapshot of its etcd (`etcdctl snapshot save`) with its PKI directory and a matching configuration.

            With --in-place, run the command on one control-plane node of a working cluster. It returns every object to its state
            at the time of the backup, and archives the current etcd data. Nodes, certificates, keys and, without
            --with-versions, versions stay as they are. The other nodes join again by themselves.

            With --at, the command restores a moment of a continuous backup: it takes the newest bundle before that moment from
            the directory or the bucket, and folds the segments into it. A time without an offset is in this machine's time zone.

            Bundles are signed by the cluster CA. A restore in place verifies the signature. A new machine does not know the CA:
            compare the pin that --dry-run shows with the one in your join commands, or pass it as --ca-cert-hash.

            Phases: preflight, data, certificates, kubelet, etcd, api-server, admission, objects, operator, agent, revision, hand-over,
            done; with --take-over also subnets after etcd, and take-over and rejoin before done.
            Phases in place: preflight, data, fence, swap, objects, start, admission, rejoin, done.
            Exit codes: 0 done, 1 failed or the backup is damaged, 2 the backup is unreadable, a key is missing or the input does
            not match, 3 refused as unsafe, 4 the store does not answer.

            For a bundle in a bucket, cpctl finds endpoint, region and credentials as the AWS SDK does: in AWS_* variables,
            a profile, or the machine's role.

            Examples:
              cpctl restore today.tar.age --identity recovery.key --dry-run
              cpctl restore today.tar.age --identity recovery.key --yes
              cpctl restore today.tar.age --identity recovery.key --patch changes.yaml --dry-run
              cpctl restore today.tar.age --identity recovery.key --take-over --cluster-file cluster.yaml --node 10.0.0.4
              cpctl restore yesterday.tar.age --identity recovery.key --in-place --dry-run
              cpctl restore yesterday.tar.age --identity recovery.key --in-place --yes
              cpctl restore --in-place --abort
              cpctl restore s3://backups/blue --at latest --identity recovery.key --yes
              cpctl restore --at "10m ago" --identity recovery.key --in-place
              cpctl restore s3://backups/blue/cpctl-20261123T070000Z-cp2.tar.age --identity recovery.key --yes
              cpctl restore snapshot.db --pki ./pki --config cluster.yaml --dry-run
              cpctl restore snapshot.db --pki ./pki --config cluster.yaml --encryption-config encryption.yaml --yes
            """
        );
        var file = command.AddOptionalArgument<string>(
            "file",
            "Bundle from `cpctl backup create`; also s3://BUCKET/NAME. With --at: a directory or a bucket. "
                + "With --pki: an etcd snapshot. [default with --in-place and --at: spec.backup.destination]"
        );
        var identity = command.AddOption(PointInTimeOptions.Identity());
        var at = command.AddOption(PointInTimeOptions.At());
        var name = command.AddOption(CommonOptions.NodeName());
        var ip = command.AddOption(CommonOptions.NodeIp());
        var socket = command.AddOption(CommonOptions.CriSocket());
        var patch = command.AddText(
            "--patch",
            "FILE",
            "Change the restored spec: a merge patch of the ControlPlane in YAML or JSON, in which null removes a field."
        );
        var takeOver = command.AddFlag(
            "--take-over",
            "If the old cluster still runs: its control-plane nodes yield to the restored cluster and join it."
        );
        var inPlace = command.AddFlag("--in-place", "Restore the running cluster of this node from one of its own backups.");
        var withVersions = command.AddFlag(
            "--with-versions",
            "With --in-place and a backup of the previous minor version: return Kubernetes and etcd to its versions too."
        );
        var abort = command.AddFlag("--abort", "Abort an unfinished restore in place. Refused once the backup's data is in place.");
        var pin = command.AddText(
            "--ca-cert-hash",
            "sha256:HEX",
            "Accept only a bundle of the cluster CA with this pin. "
                + "With --in-place: the pin of a former CA, for a bundle from before a rotation."
        );
        var unsigned = command.AddFlag(
            "--allow-unsigned",
            "With --in-place: accept an unsigned bundle, such as those of earlier releases."
        );
        var ignore = command.AddOption(CommonOptions.Ignore());
        var yes = command.AddOption(CommonOptions.Yes());
        var dryRun = command.AddOption(
            CommonOptions.DryRun("Check this machine and the backup, and show what would be done. Changes nothing.")
        );
        var plain = new KubeadmImportOptions(command);
        command.Subcommands.Add(RestoreObjectsCommand.Create(services));
        command.Validators.Add(parsed =>
        {
            var (isInPlace, isAbort) = (parsed.GetValue(inPlace), parsed.GetValue(abort));
            if (isAbort && !isInPlace)
            {
                parsed.AddError("--abort works only for a restore in place: add --in-place.");
            }
            else if (!isAbort && parsed.GetValue(file) is null && (!isInPlace || parsed.GetValue(at) is null))
            {
                parsed.AddError("No backup given: specify a file or s3://BUCKET/NAME. With --in-place, --at is enough.");
            }
            else if (isInPlace && (parsed.GetValue(name) ?? parsed.GetValue(ip) ?? parsed.GetValue(socket)) is not null)
            {
                parsed.AddError("With --in-place the node keeps its name, address and runtime.");
            }
            else if (isInPlace && parsed.GetValue(takeOver))
            {
                parsed.AddError("--take-over does not work with --in-place: it is for a restore on another machine.");
            }
            else if (parsed.GetValue(takeOver) && plain.AreGiven(parsed))
            {
                parsed.AddError("--take-over works only with a bundle: nodes without cpctl cannot yield.");
            }
            else if (parsed.GetValue(at) is not null && plain.AreGiven(parsed))
            {
                parsed.AddError("--at works only with bundles and their segments: an etcd snapshot has one moment.");
            }
            else if (parsed.GetValue(pin) is { } text && !AuthorityPin.TryParse(text, out _))
            {
                parsed.AddError("--ca-cert-hash must be sha256: followed by 64 hexadecimal digits.");
            }
            else if (parsed.GetValue(pin) is not null && plain.AreGiven(parsed))
            {
                parsed.AddError("--ca-cert-hash works only with a bundle: with --pki you supply the CA yourself.");
            }
            else if (parsed.GetValue(withVersions) && !isInPlace)
            {
                parsed.AddError("--with-versions works only with --in-place: a new machine always gets the backup's versions.");
            }
            else if (parsed.GetValue(unsigned) && !isInPlace)
            {
                parsed.AddError(
                    "--allow-unsigned works only with --in-place: on a new machine --dry-run shows whether the bundle is signed."
                );
            }
            else if (isInPlace && parsed.GetValue(ignore) is { Length: > 0 })
            {
                parsed.AddError("--ignore does not work with --in-place, which checks the cluster and not the machine.");
            }
            else if (parsed.GetValue(patch) is { } changes && PatchProblem(changes, isInPlace, plain.AreGiven(parsed)) is { } problem)
            {
                parsed.AddError(problem);
            }
            else if (isInPlace && plain.AreGiven(parsed))
            {
                parsed.AddError("--pki does not work with --in-place, which restores a bundle of this cluster.");
            }
        });
        command.SetAction(
            (parsed, cancellationToken) =>
                parsed.GetValue(inPlace)
                    ? RestoreInPlaceAsync(
                        services,
                        new InPlaceArguments(
                            parsed.GetValue(file),
                            parsed.GetValue(identity) ?? [],
                            parsed.GetValue(yes),
                            parsed.GetValue(dryRun),
                            parsed.GetValue(abort)
                        )
                        {
                            AuthorityPin = AuthorityPin.ParseOrNull(parsed.GetValue(pin)),
                            At = parsed.GetValue(at),
                            AllowUnsigned = parsed.GetValue(unsigned),
                            WithVersions = parsed.GetValue(withVersions),
                        },
                        cancellationToken
                    )
                    : RestoreAsync(
                        services.WithRuntime(parsed.GetValue(socket)),
                        new RestoreArguments(
                            parsed.GetValue(file)!,
                            parsed.GetValue(identity) ?? [],
                            parsed.GetValue(name),
                            parsed.GetValue(ip),
                            parsed.GetValue(yes),
                            parsed.GetValue(dryRun),
                            plain.Read(parsed)
                        )
                        {
                            At = parsed.GetValue(at),
                            Patch = parsed.GetValue(patch),
                            TakeOver = parsed.GetValue(takeOver),
                            AuthorityPin = AuthorityPin.ParseOrNull(parsed.GetValue(pin)),
                            Ignored = parsed.GetValue(ignore) ?? [],
                        },
                        cancellationToken
                    )
        );
        return command;
    }

    private static async Task RestoreAsync(CliServices services, RestoreArguments arguments, CancellationToken cancellationToken)
    {
        var restore = new NewMachineRestore(services.Backups, new ConsoleDialog(services, "restore"));
        await services.Console.Out.WriteAsync(await restore.RunAsync(arguments, cancellationToken));
    }

    private static async Task RestoreInPlaceAsync(CliServices services, InPlaceArguments arguments, CancellationToken cancellationToken)
    {
        if (!arguments.Abort)
        {
            var location = await BackupBrowseOptions.LocationAsync(services, arguments.File, arguments.At, cancellationToken);
            arguments = arguments with { File = location };
        }

        var restore = new InPlaceRestore(services.Backups, new ConsoleDialog(services, "restore"));
        await services.Console.Out.WriteAsync(await restore.RunAsync(arguments, cancellationToken));
    }

    private static string? PatchProblem(string file, bool isInPlace, bool isPlain) =>
        isInPlace ? "--patch does not work with --in-place: the cluster runs, so change its spec with kubectl afterwards."
        : isPlain ? "--patch works only with a bundle: with --pki, change the file that you pass as --config."
        : file is "" or "-" ? "--patch needs the name of a file."
        : null;
}
