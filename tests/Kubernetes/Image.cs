using System.Text.Json;
using Support;

namespace KubernetesTests;

/// <summary>The image that `dotnet publish -t:PublishContainer` would create, with this machine's .NET in place of Microsoft's base image.</summary>
internal sealed record Image(string Folder, string Name, string Base, string User, IReadOnlyList<string> EntryPoint)
{
    private static readonly string[] BaseVariables =
    [
        "PATH=/usr/bin", "ASPNETCORE_HTTP_PORTS=8080", "DOTNET_RUNNING_IN_CONTAINER=true", "SSL_CERT_FILE=/etc/ca.crt",

        // The first limits the heap as 1 GiB of memory would. The others save processor time, since all pods share a small machine.
        "DOTNET_GCHeapHardLimit=0x30000000", "DOTNET_TieredPGO=0", "DOTNET_TC_CallCounting=0",
    ];

    /// <summary>The program that the entry point runs, as a path outside of the container.</summary>
    public string Program => Path.Combine(Folder, Path.GetFileName(EntryPoint[^1]));

    public static async Task<Image> PublishAsync(string folder)
    {
        var evaluated = JsonDocument.Parse(await Shell.RunAsync(
            "dotnet", "publish", RepositoryRoot.Find("src/AgentNet.Cli"), "--no-build", "-c", new DirectoryInfo(AppContext.BaseDirectory).Name, "-o", folder,
            "-t:Publish", "-t:ComputeContainerConfig", "-getProperty:ContainerRepository,ContainerImageTag,ContainerBaseImage,ContainerUser",
            "-getItem:ContainerAppCommand")).RootElement;
        return new Image(
            folder, $"{Property("ContainerRepository")}:{Property("ContainerImageTag")}", Property("ContainerBaseImage"), Property("ContainerUser"),
            [.. evaluated.GetProperty("Items").GetProperty("ContainerAppCommand").EnumerateArray().Select(word => word.GetProperty("Identity").GetString()!)]);

        string Property(string name) => evaluated.GetProperty("Properties").GetProperty(name).GetString()!;
    }

    /// <summary>Gives the image to the container engine.</summary>
    public Task AddAsAsync(string name, params string[] variables) => Shell.RunAsync(
        "add-image", name, JsonSerializer.Serialize(new { User = "1654", WorkingDir = "/app", Entrypoint = EntryPoint, Env = BaseVariables.Concat(variables) }), Folder);
}
