using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient.Access;
using Cpctl.Simulation.Etcd;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Kubernetes;
using Cpctl.Simulation.Networking;

namespace Cpctl.Simulation.Contracts;

/// <summary>Runs a contract on the models. One self-signed certificate is the CA, the servers and the administrator.</summary>
internal sealed class ModelStage(Machine machine, TextWriter transcript) : Stage(machine.World.Clock, transcript)
{
    private int _port = 20_000;

    public override string Folder => machine.World.Root;

    public override EtcdCredentialFiles Files => new($"{Folder}/all.crt", $"{Folder}/all.crt", $"{Folder}/all.key");

    /// <summary>Call this from outside the thread pool.</summary>
    /// <returns>The exit code.</returns>
    public static int Play(Func<Stage, Task> contract, TextWriter transcript, TextWriter? log)
    {
        using var world = new World(1, log);
        var machine = world.AddMachine("stage");
        var stage = new ModelStage(machine, transcript);
        stage.WriteCertificate();
        machine.PowerOn();
        var script = Task.CompletedTask;
        world.Clock.Run(1, async () =>
        {
            await machine
                .Start("contract", async process =>
                {
                    SimulatedNetwork.Enter(process);
                    await (script = contract(stage));
                    return 0;
                })
                .Ended;
            machine.PowerOff();
        });
        foreach (var problem in world.Violations.Select(one => one.What).Append(script.Exception?.ToString()).OfType<string>())
            stage.Note("FAILED", problem);
        return world.Violations.Count == 0 && script.IsCompletedSuccessfully ? 0 : 1;
    }

    public override int FreePort() => ++_port;

    public override (Task<int> Ended, Action Kill) StartEtcd(string[] flags)
    {
        var etcd = machine.Start("etcd", process => EtcdProgram.RunAsync(process, ContainerOf("etcd:3.5.16", flags)));
        return (etcd.Ended, etcd.Kill);
    }

    public override async Task<ClusterConnectionConfig> StartApiServerAsync(string etcd)
    {
        var files = "etcd-cafile etcd-certfile tls-cert-file client-ca-file".Split(' ').Select(flag => $"--{flag}={Files.Certificate}");
        var container = ContainerOf("kube-apiserver:v1.34.3", [$"--etcd-servers={etcd}", .. files]);
        machine.Start("kube-apiserver", process => ApiServerProgram.RunAsync(process, container));
        var (pem, key) = (await File.ReadAllTextAsync(Files.Certificate), await File.ReadAllTextAsync(Files.Key));
        return new()
        {
            Endpoints = [new("https://127.0.0.1:6443")],
            AuthorityPem = pem,
            ClientCertificatePem = pem,
            ClientKeyPem = key,
        };
    }

    private static Container ContainerOf(string image, string[] flags) =>
        new("contract", image, flags, new Dictionary<string, string>(StringComparer.Ordinal), path => path);

    private void WriteCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (request, names) = (
            new CertificateRequest("CN=admin, O=system:masters", key, HashAlgorithmName.SHA256),
            new SubjectAlternativeNameBuilder()
        );
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(Scheduler.Start.AddDays(-1), Scheduler.Start.AddDays(1));
        File.WriteAllText(Files.Certificate, certificate.ExportCertificatePem());
        File.WriteAllText(Files.Key, key.ExportPkcs8PrivateKeyPem());
    }
}
