using Docker.DotNet;
using Docker.DotNet.Models;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>Downloads an image that the engine does not have.</summary>
/// <param name="setting">The setting that names the image.</param>
internal sealed class ImageDownload(DockerClient client, string setting, string image) : IProgress<JSONMessage>
{
    private const string DefaultTag = "latest";

    // What registries say if they want to know who is asking.
    private static readonly string[] SignInWords = ["denied", "unauthorized", "authentication", "credentials"];

    private readonly Dictionary<string, JSONProgress> _layers = [];
    private Action<string> _show = _ => { };
    private string? _error;

    /// <summary>Returns the tag to download, since an engine downloads all if none is named. It is empty if the image itself has one.</summary>
    internal static string TagOf(string image) => image[(image.LastIndexOf('/') + 1)..].AsSpan().ContainsAny(':', '@') ? "" : DefaultTag;

    /// <summary>Sends a request that needs the image. If the engine lacks it, downloads the image and repeats the request.</summary>
    /// <param name="show">Receives how much has been downloaded.</param>
    /// <exception cref="AgentNetException">There is no such image, or it needs credentials.</exception>
    public async Task<T> UseAsync<T>(Func<Task<T>> request, Action<string> show, CancellationToken cancellationToken)
    {
        try
        {
            return await request();
        }
        catch (DockerImageNotFoundException)
        {
            await RunAsync(show, cancellationToken);
            return await request();
        }
    }

    private async Task RunAsync(Action<string> show, CancellationToken cancellationToken)
    {
        _show = show;
        _show($"downloads {image}");
        try
        {
            await client.Images.CreateImageAsync(new ImagesCreateParameters { FromImage = image, Tag = TagOf(image) }, authConfig: null, this, cancellationToken);
        }
        catch (DockerApiException refusal)
        {
            _error = EngineProblem.MessageOf(refusal);
        }

        if (_error is null) return;

        var advice = SignInWords.Any(word => _error.Contains(word, StringComparison.OrdinalIgnoreCase))
            ? $"If it needs credentials, sign in on this machine with `docker login`, and download it with `docker pull {image}`"
            : $"Correct {setting}";
        throw new AgentNetException("container-failed", $"The image {image} cannot be downloaded: {_error.TrimEnd('.')}. {advice}");
    }

    /// <summary>Receives the progress of one layer. The size of a layer is known when its download begins.</summary>
    public void Report(JSONMessage message)
    {
        _error ??= message.Error?.Message;
        if (message.Status == "Extracting") _show($"unpacks {image}");
        if (message is not { ID: { Length: > 0 } layer, Status: "Downloading", Progress: { Total: > 0 } progress }) return;

        _layers[layer] = progress;
        _show($"downloads {image}: {_layers.Values.Sum(one => one.Current ?? 0) >> 20} of {_layers.Values.Sum(one => one.Total ?? 0) >> 20} MiB");
    }
}
