using System.Net;
using System.Text.Json;
using Cpctl.Api.Contract;

namespace Cpctl.KubeClient;

/// <summary>Translates API failures into errors for the user of a command.</summary>
public static class ApiErrorTranslator
{
    /// <summary>Runs the work and translates its API errors.</summary>
    /// <exception cref="CpctlException">
    /// With exit code 4 if the cluster is unreachable, 3 if authorization, a webhook, a policy or a quota refuses, and otherwise 1.
    /// </exception>
    public static async Task<T> ExplainAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (KubernetesTransportException e)
        {
            throw new CpctlException(
                ExitCode.Unreachable,
                "the cluster does not answer",
                e.Message,
                "Check the endpoint in the kubeconfig. On a node, `cpctl status` asks the node's agent."
                    + (e.InnerException is OperationCanceledException ? " If the cluster is only slow, run the same command again." : ""),
                e
            );
        }
        catch (KubernetesApiException e) when (e.Cause is { } cause)
        {
            throw new CpctlException(
                e.Status >= HttpStatusCode.TooManyRequests ? ExitCode.Failed : ExitCode.Refused,
                cause.What,
                e.Message,
                Sentence(cause.Remedy),
                e
            );
        }
        catch (KubernetesApiException e) when (e.Status is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
        {
            throw new CpctlException(
                ExitCode.Refused,
                "the cluster does not permit this",
                e.Message,
                "Use a kubeconfig with more permissions, such as /etc/kubernetes/admin.conf. If that is refused too, wait a minute "
                    + "for the operator to restore its role binding, or run `cpctl certs break-glass` on a control-plane node.",
                e
            );
        }
        catch (KubernetesApiException e) when (e is { IsNotFound: true, Reason: "", Path: { } path })
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"the API server does not serve {path}",
                e.Message,
                "If one of cpctl's CustomResourceDefinitions was deleted, wait a minute: the operator restores it.",
                e
            );
        }
        catch (KubernetesApiException e)
        {
            throw new CpctlException(
                ExitCode.Failed,
                "the cluster answered with an error",
                e.Message,
                "Check the cluster with `cpctl status`.",
                e
            );
        }
        catch (Exception e)
            when (e
                    is InvalidDataException
                        or FormatException
                        or JsonException
                        or OverflowException
                        or ArgumentException
                        or InvalidOperationException
                        or KeyNotFoundException
                        or NullReferenceException
            )
        {
            // Treat these exceptions as malformed data: another API client or a proxy supplied an object that cpctl's types can't
            // represent, such as one with null in a required field or an index out of range.
            throw new CpctlException(
                ExitCode.Failed,
                "the cluster's answer is invalid",
                e is NullReferenceException ? "a required field of one of its objects is empty" : e.Message,
                "Check these objects with kubectl: ControlPlane, ControlPlaneNodes, and the Secrets in cpctl-system.",
                e
            );
        }
    }

    private static string Sentence(string clause) => $"{char.ToUpperInvariant(clause[0])}{clause[1..]}.";
}
