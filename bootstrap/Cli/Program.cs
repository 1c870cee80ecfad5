using Cpctl.Cli;

// etcd waits for this one: it must not pay for parsing, terminals or TLS.
if (args is ["etcd-launch", ..])
    return await Cpctl.Etcd.Launch.EtcdLaunch.RunAsync(args[1..], Console.Error, TimeProvider.System);

// Nothing but its own work is to count in the times of a verification.
if (args is ["verify-pod", ..])
    return await Cpctl.StaticPods.Verification.TestPodProgram.RunAsync(args[1..], Console.Out, TimeProvider.System);

// systemd starts these with the loader and the libraries of cpctl's image.
if (args is ["machine", ..])
    Cpctl.Api.Node.HostOpenSslConfiguration.Ignore();

Cpctl.Api.Node.DefaultTrustStore.Disable();

// Libraries that make their own HTTP clients follow the same proxy rules as cpctl's.
HttpClient.DefaultProxy = Cpctl.Api.Kubernetes.Proxies.ProxyRules.OfProcess;
return await CommandLine.RunAsync(args, CliServices.OfProcess(), CancellationToken.None);
