using Cpctl.Cli;
using Cpctl.Cli.Services;
using Cpctl.Etcd.Launch;
using Cpctl.KubeClient.Proxies;
using Cpctl.NodeLocal;
using Cpctl.Updates.Verification;

// Run etcd-launch before setting up the parser, the terminal and TLS, because that setup would delay etcd's start.
if (args is ["etcd-launch", ..])
    return await EtcdLauncher.RunAsync(args[1..], Console.Error, TimeProvider.System);

// Run verify-pod before setting up the parser, the terminal and TLS, which would distort the times that `cpctl verify` reports.
if (args is ["verify-pod", ..])
    return await TestPodProgram.RunAsync(args[1..], Console.Out, TimeProvider.System);

// systemd runs `cpctl machine` on the host, but with the libraries of cpctl's image, so ignore the host's OpenSSL configuration.
if (args is ["machine", ..])
    HostOpenSslConfigDisabler.Ignore();

// Disable .NET's default trust store, which is slow to load. Do so only on Linux; the CLI also runs on macOS and Windows.
if (OperatingSystem.IsLinux())
    DefaultTrustStore.Disable();

// Set the default proxy, so that HTTP clients created by libraries use the same proxy rules as cpctl's clients.
HttpClient.DefaultProxy = ProxySelector.OfProcess;
return await CommandLineRunner.RunAsync(args, CliServices.OfProcess(), CancellationToken.None);
