using System.CommandLine;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Cli.Node;

internal static class NodeCommand
{
    public static Command Create(CliServices services) =>
        new("node", "Remove, evict, replace, promote, demote, restart, reboot or describe nodes through the API, and assign them to pools.")
        {
            CreateRemove(services),
            CreateReplace(services),
            CreatePromote(services),
            CreateDemote(services),
            CreateRestart(services),
            CreateReboot(services),
            CreatePool(services),
            CreateDescribe(services),
            UserDataCommand.Create(services),
        };

    private static CommandWithLongHelp CreateRemove(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "remove",
            "Remove a node from the cluster.",
            """
            The command first drains a healthy node, except with --evict or --no-wait. It honours PodDisruptionBudgets for five
            minutes, and then continues with a warning.

            The operator removes the node's etcd member, then its objects and pods. On the machine, everything except the agent
            stops; run `cpctl reset` there to archive its files. A removed control-plane machine still holds the cluster's private
            keys: protect its disk, or destroy it. The command refuses (exit code 3) to remove the last control-plane node, or a
            node without which etcd would lose its quorum.

            With --evict, the cluster records the name, uid and keys of the node, and no longer signs or seals anything for it.
            Existing bootstrap tokens are deleted. The operator then rotates what the node held, even if this command ends: for a
            worker the cluster CA; for a control-plane node also the CAs of etcd and the front proxy, the service-account keys and
            the encryption keys. Older kubeconfigs and join commands stop working. Exit code 1 means that a rotation is blocked;
            the message names the cause.

            Examples:
              cpctl node remove cp3 --dry-run
              cpctl node remove cp3
              cpctl node remove cp3 --evict
            """
        );
        var name = command.AddArgument<string>("name", "Node to remove; it may be down.");
        var evict = command.AddFlag(
            "--evict",
            "The machine may be stolen or compromised: bar it from the cluster and rotate every key that it held."
        );
        var skipDrain = command.AddOption(SkipDrain());
        var handler = AddActionOptions(command, services);
        command.SetAction(
            (parsed, cancellationToken) =>
                handler(parsed)
                    .RemoveAsync(parsed.GetRequiredValue(name), parsed.GetValue(evict), parsed.GetValue(skipDrain), cancellationToken)
        );
        return command;
    }

    private static CommandWithLongHelp CreateReplace(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "replace",
            "Replace a control-plane node by another one.",
            """
            If the old node is up, it is drained as by `cpctl node remove`, and removed once the new one votes in etcd. If it is
            down, it is removed at once, because etcd accepts no new member while one is missing.

            Example:
              cpctl node replace cp3 cp4
            """
        );
        var old = command.AddArgument<string>("old", "Node to remove.");
        var next = command.AddArgument<string>("new", "Node that replaces it; it has joined, or waits to become an etcd member.");
        var skipDrain = command.AddOption(SkipDrain());
        var handler = AddActionOptions(command, services);
        command.SetAction(
            (parsed, cancellationToken) =>
                handler(parsed)
                    .ReplaceAsync(
                        parsed.GetRequiredValue(old),
                        parsed.GetRequiredValue(next),
                        parsed.GetValue(skipDrain),
                        cancellationToken
                    )
        );
        return command;
    }

    private static CommandWithLongHelp CreatePromote(CliServices services) =>
        WithRole(
            services,
            NodeRoles.ControlPlane,
            "Worker to promote.",
            new CommandWithLongHelp(
                "promote",
                "Make a running worker a control-plane node.",
                """
                The node gets the cluster's private keys, joins etcd and starts the control plane. Its pods keep running. The command
                refuses (exit code 3) a worker that is unhealthy or cordoned, and any worker while an etcd member is down.

                Example:
                  cpctl node promote w1
                """
            )
        );

    private static CommandWithLongHelp CreateDemote(CliServices services) =>
        WithRole(
            services,
            NodeRoles.Worker,
            "Control-plane node to demote; it may be down.",
            new CommandWithLongHelp(
                "demote",
                "Make a control-plane node a worker.",
                """
                The node leaves etcd, archives its data and destroys its copies of the cluster's keys. Its pods keep running. A node that
                is down does that when it is back. The command refuses (exit code 3) to demote the last control-plane node, or a node
                without which etcd would lose its quorum.

                Example:
                  cpctl node demote cp3
                """
            )
        );

    private static CommandWithLongHelp WithRole(CliServices services, string role, string nodeDescription, CommandWithLongHelp command)
    {
        var name = command.AddArgument<string>("name", nodeDescription);
        var handler = AddActionOptions(command, services);
        command.SetAction(
            (parsed, cancellationToken) => handler(parsed).ChangeRoleAsync(parsed.GetRequiredValue(name), role, cancellationToken)
        );
        return command;
    }

    private static CommandWithLongHelp CreateRestart(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "restart",
            "Restart components of a control-plane node.",
            """
            The operator restarts one node at a time. The agent of the node restarts one component at a time and waits until it is
            healthy. It restarts etcd only while the other members have a quorum, and moves leadership to another member first.

            Examples:
              cpctl node restart cp2 kube-scheduler
              cpctl node restart cp2
            """
        );
        var name = command.AddArgument<string>("name", "Node whose components to restart.");
        var component = command.AddOptionalArgument<string?>(
            "component",
            "Component to restart: etcd, kube-apiserver, … [default: all, one after the other]"
        );
        component.CompletionSources.Add(_ =>
            StaticPod.RestartOrder.Select(known => new System.CommandLine.Completions.CompletionItem(known))
        );
        var handler = AddActionOptions(command, services);
        command.SetAction(
            (parsed, cancellationToken) =>
                handler(parsed).RestartAsync(parsed.GetRequiredValue(name), parsed.GetValue(component), cancellationToken)
        );
        return command;
    }

    private static CommandWithLongHelp CreateReboot(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "reboot",
            "Drain and reboot machines.",
            """
            The operator cordons each node, evicts its pods as their PodDisruptionBudgets allow, reboots the machine, and uncordons
            the node when it is healthy again. Control-plane nodes go one at a time, and only while etcd keeps its quorum without
            them; workers as maxUnavailable of their NodePool allows. The operator continues if this command ends.

            Examples:
              cpctl node reboot w1
              cpctl node reboot cp1 cp2 cp3
              cpctl node reboot w1 --cancel
            """
        );
        var names = command.AddArgument(
            new Argument<string[]>("name") { Description = "Nodes to reboot.", Arity = ArgumentArity.OneOrMore }
        );
        var skipDrain = command.AddOption(SkipDrain());
        var cancel = command.AddFlag("--cancel", "Withdraw the request, and uncordon the nodes.");
        var handler = AddActionOptions(command, services);
        command.SetAction(
            (parsed, cancellationToken) =>
                handler(parsed)
                    .RebootAsync(parsed.GetRequiredValue(names), parsed.GetValue(skipDrain), parsed.GetValue(cancel), cancellationToken)
        );
        return command;
    }

    private static CommandWithLongHelp CreatePool(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "pool",
            "Assign a node to a NodePool.",
            """
            The operator gives the node the settings, labels and taints of the pool, and removes those of its former pool.
            Pods keep running, unless a setting needs a reboot or another minor version of the kubelet.
            A node belongs to at most one pool.

            Examples:
              cpctl node pool w1 gpu
              cpctl node pool w1 --none
            """
        );
        var name = command.AddArgument<string>("name", "Node to assign.");
        var pool = command.AddOptionalArgument<string?>("pool", "NodePool to which the node shall belong.");
        var none = command.AddFlag("--none", "Take the node out of its pool.");
        var dryRun = command.AddOption(CommonOptions.DryRun("Show what would be done and whether it would be refused. Changes nothing."));
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.Validators.Add(result =>
        {
            if ((result.GetValue(pool) is null) != result.GetValue(none))
                result.AddError("Specify either a pool or --none.");
        });
        command.SetAction(
            (parsed, cancellationToken) =>
                new NodePoolHandler(services, kubeconfig.Of(parsed)).AssignAsync(
                    parsed.GetRequiredValue(name),
                    parsed.GetValue(pool),
                    parsed.GetValue(dryRun),
                    cancellationToken
                )
        );
        return command;
    }

    private static CommandWithLongHelp CreateDescribe(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "describe",
            "Show the pool of a node, and which settings of kubelet, registries and machine it has from where.",
            """
            Lists the fields and flags that the ControlPlane and the node's NodePool add to those that cpctl gives every kubelet, the
            mirrors and CAs of registries, and the configuration of the machine with any drift.

            Example:
              cpctl node describe w1
            """
        );
        var name = command.AddArgument<string>("name", "Node to describe.");
        var output = command.AddOption(CommonOptions.Output());
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.SetAction(
            (parsed, cancellationToken) =>
                new NodePoolHandler(services, kubeconfig.Of(parsed)).DescribeAsync(
                    parsed.GetRequiredValue(name),
                    output.Of(parsed),
                    cancellationToken
                )
        );
        return command;
    }

    private static Option<bool> SkipDrain() => new("--skip-drain") { Description = "Evict no pod, whatever PodDisruptionBudgets say." };

    /// <returns>A function that creates the handler from the added options' values.</returns>
    private static Func<ParseResult, NodeActionHandler> AddActionOptions(Command command, CliServices services)
    {
        var dryRun = command.AddOption(CommonOptions.DryRun("Show what would be done and whether it would be refused. Changes nothing."));
        var noWait = command.AddOption(CommonOptions.NoWait());
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        return parsed => new(services, kubeconfig.Of(parsed), parsed.GetValue(dryRun), wait: !parsed.GetValue(noWait));
    }
}
