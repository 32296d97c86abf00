using System.Diagnostics;
using System.Text.Json;
using KubernetesTests;
using Support;

// Follows the manual on a real Kubernetes, with a new machine for each story: dotnet run -- [readme] [program]
if (args is ["shop"]) return await Shop.RunAsync();
if (args is ["inside", var inside, var published])
{
    // The input ends when the process outside does, even if that is killed.
    new Thread(() => Environment.Exit(Console.OpenStandardInput().ReadByte())) { IsBackground = true }.Start();
    var tool = JsonSerializer.Deserialize<Image>(published)!;
    return await (inside == "readme" ? (Story)new ReadmeStory(tool) : new ProgramStory(tool)).RunAsync();
}

string[] stories = ["readme", "program"];
if (args.Except(stories).Any()) throw new ArgumentException($"The stories are {string.Join(" and ", stories)}.");
if (!Environment.IsPrivilegedProcess) throw new InvalidOperationException("Pods need networks and users of their own. Run this as root.");

// The machine's root is another user, who may not be able to read the repository.
var folder = Directory.CreateTempSubdirectory("agentnet-kubernetes-").FullName;
var tools = Environment.GetEnvironmentVariable("AGENTNET_KUBERNETES") ?? $"{folder}/tools";
var image = await Image.PublishAsync($"{folder}/agentnet");
await Shell.RunScriptAsync($"""
    cd '{RepositoryRoot.Find("")}'
    [ -d '{tools}/conda' ] || tests/Kubernetes/machine/download '{tools}'
    cp -r k8s docs/deploy/production.md tests/Kubernetes/machine {folder}
    cp -r '{AppContext.BaseDirectory}' {folder}/shop
    cp -r '{AppContext.BaseDirectory}/../../ActorSelection/{new DirectoryInfo(AppContext.BaseDirectory).Name}' {folder}/visitor
    chmod -R a+rX {folder}
    """);

var exitCode = 0;
foreach (var story in args is [] ? stories : args)
{
    string[] command = ["dotnet", $"{folder}/shop/Kubernetes.dll", "inside", story, JsonSerializer.Serialize(image)];
    using var machine = Process.Start(new ProcessStartInfo($"{folder}/machine/enter", [tools, $"{folder}/{story}", .. command]) { RedirectStandardInput = true })!;
    await machine.WaitForExitAsync();
    exitCode |= machine.ExitCode;
}

if (exitCode == 0) Directory.Delete(folder, recursive: true);
else Console.WriteLine($"The logs are kept in {folder}");
return exitCode;
