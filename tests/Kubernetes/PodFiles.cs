using System.Text;
using k8s;
using k8s.Models;

namespace KubernetesTests;

/// <summary>Builds the volumes and the environment of a pod's container from the objects in the API server.</summary>
internal sealed class PodFiles(Kubernetes api, V1Pod pod, string address)
{
    private V1Container Container => pod.Spec.Containers.Single();

    /// <summary>Returns each volume as FOLDER:MOUNTED_AT.</summary>
    public async Task<List<string>> MountAsync()
    {
        var mounts = new List<string>();
        foreach (var mount in Container.VolumeMounts)
        {
            var folder = Path.Combine(Machine.Folder, "volumes", pod.Name(), mount.Name);
            await Shell.RunAsync("install", "-d", "--mode=2775", $"--group={pod.Spec.SecurityContext.FsGroup}", folder);
            foreach (var (name, text) in await ReadAsync(pod.Spec.Volumes.Single(volume => volume.Name == mount.Name)))
                await File.WriteAllTextAsync(Path.Combine(folder, name), text);
            mounts.Add($"{folder}:{mount.MountPath}");
        }

        return mounts;
    }

    /// <summary>Returns each variable as NAME=VALUE.</summary>
    public async Task<List<string>> ReadEnvironmentAsync()
    {
        var variables = new Dictionary<string, string>();
        foreach (var variable in Container.Env)
        {
            variables.Add(variable.Name, variable.ValueFrom switch
            {
                null => variables.Aggregate(variable.Value, (text, earlier) => text.Replace($"$({earlier.Key})", earlier.Value)),
                { FieldRef: { } field } => Read(field),
                { SecretKeyRef: { } secret } => (await ReadSecretAsync(secret.Name))[secret.Key],
                _ => throw new CheckFailedException($"{variable.Name} has a source that this test does not know."),
            });
        }

        return [.. variables.Select(variable => $"{variable.Key}={variable.Value}")];
    }

    private async Task<Dictionary<string, string>> ReadAsync(V1Volume volume)
    {
        if (volume.Secret is { } secret)
        {
            var values = await ReadSecretAsync(secret.SecretName);
            return secret.Items?.ToDictionary(item => item.Path, item => values[item.Key]) ?? values;
        }

        // The API server adds this volume for the service account.
        var files = new Dictionary<string, string>();
        foreach (var source in volume.Projected?.Sources ?? [])
        {
            if (source.ServiceAccountToken is { } token) files[token.Path] = await CreateTokenAsync();
            foreach (var item in source.DownwardAPI?.Items ?? []) files[item.Path] = Read(item.FieldRef);
            foreach (var item in source.ConfigMap?.Items ?? [])
                files[item.Path] = (await api.CoreV1.ReadNamespacedConfigMapAsync(source.ConfigMap!.Name, pod.Namespace())).Data[item.Key];
        }

        return files;
    }

    private string Read(V1ObjectFieldSelector field) => field.FieldPath switch
    {
        "metadata.name" => pod.Name(),
        "metadata.namespace" => pod.Namespace(),
        "status.podIP" => address,
        var path when path.Split('\'') is ["metadata.labels[", var label, "]"] => pod.GetLabel(label) ?? "",
        _ => throw new CheckFailedException($"This test does not know the field {field.FieldPath}."),
    };

    private async Task<Dictionary<string, string>> ReadSecretAsync(string name) =>
        (await api.CoreV1.ReadNamespacedSecretAsync(name, pod.Namespace())).Data.ToDictionary(value => value.Key, value => Encoding.UTF8.GetString(value.Value));

    private async Task<string> CreateTokenAsync()
    {
        var owner = new V1BoundObjectReference { ApiVersion = "v1", Kind = "Pod", Name = pod.Name(), Uid = pod.Uid() };
        var request = new Authenticationv1TokenRequest { Spec = new V1TokenRequestSpec { Audiences = [], BoundObjectRef = owner } };
        return (await api.CoreV1.CreateNamespacedServiceAccountTokenAsync(request, pod.Spec.ServiceAccountName, pod.Namespace())).Status.Token;
    }
}
