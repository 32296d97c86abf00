using k8s.Models;

namespace KubernetesTests;

/// <summary>What was last seen of a pod, also after its deletion.</summary>
internal sealed class Pod(V1Pod description)
{
    public V1Pod Description { get; set; } = description;

    public string Name => Description.Name();

    public string Program => Description.GetLabel("app.kubernetes.io/name");

    public string Address => Description.Status.PodIP;

    public bool IsDeleted { get; set; }

    public bool IsStopping => Description.Metadata.DeletionTimestamp is not null;

    public bool IsReady => !IsStopping && Container?.Ready == true;

    public int Restarts => Container?.RestartCount ?? 0;

    public int? ExitCode => (Container?.State.Terminated ?? Container?.LastState.Terminated)?.ExitCode;

    /// <summary>The output of its last two starts. The kubelet deletes it with the pod.</summary>
    public string Log
    {
        get
        {
            try
            {
                var files = Directory.GetFiles($"/var/log/pods/{Description.Namespace()}_{Name}_{Description.Uid()}", "*.log", SearchOption.AllDirectories);
                return field = string.Concat(files.Order().Select(File.ReadAllText));
            }
            catch (IOException)
            {
                return field ?? "";
            }
        }
    }

    private V1ContainerStatus? Container => Description.Status.ContainerStatuses?.Single();

    public Uri UrlOf(string scheme, string port, string path = "") => new UriBuilder(
        scheme, Address, Description.Spec.Containers.Single().Ports.Single(one => one.Name == port || $"{one.ContainerPort}" == port).ContainerPort, path).Uri;

    public override string ToString()
    {
        var state = IsDeleted ? "deleted" : IsStopping ? "stopping" : IsReady ? "ready" : Container?.State.Waiting?.Reason ?? Description.Status.Phase;
        return $"{Name} ({state}, {Restarts} restarts{(ExitCode is { } code ? $", exit code {code}" : "")})";
    }
}
