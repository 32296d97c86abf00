using System.Text.RegularExpressions;

namespace KubernetesTests;

/// <summary>Types the commands of a page as they are written, into a shell. Those that need a registry or a download are replaced.</summary>
/// <param name="tool">The image of `agentnet`.</param>
internal sealed partial class Terminal(string page, Image tool)
{
    private readonly string _folder = $"{Machine.Folder}/checkout";

    private readonly Queue<string> _blocks = new(
        from block in Block().Matches(page)
        where block.Groups["language"].Value is "" or "sh"
        select block.Groups["code"].Value.Replace("\\\n", ""));

    public bool HasTypedAll => _blocks.Count == 0;

    public async Task StartAsync() => await Shell.RunScriptAsync($"""
        mkdir -p {_folder}/bin
        cd {_folder}
        cp -r ../../k8s ../tls.crt ../tls.key .
        printf '#!/bin/sh\nexec dotnet "%s" "$@"\n' '{tool.Program}' > bin/agentnet
        chmod +x bin/agentnet
        echo 'export HOME={_folder} PATH={_folder}/bin:$PATH' > variables
        """);

    /// <summary>Types the next block of commands, and returns the output of its last one.</summary>
    /// <param name="expected">A part of the block. It shows that the checks are still in step with the page.</param>
    public async Task<string> TypeNextAsync(string expected)
    {
        var block = _blocks.Dequeue();
        if (!block.Contains(expected)) throw new CheckFailedException($"The next commands of the page do not contain '{expected}':\n{block}");

        var output = "";
        foreach (var line in block.Split('\n', StringSplitOptions.RemoveEmptyEntries)) output = await TypeAsync(line);
        return output;
    }

    /// <summary>Types a command. Its variables are kept for the next ones.</summary>
    public async Task<string> TypeAsync(string line)
    {
        switch (line.Split(' '))
        {
            case ["dotnet", "publish", "src/AgentNet.Cli", "--os", "linux", "-t:PublishContainer", .. var options]:
                await tool.AddAsAsync(options is [var registry] ? $"{registry.Replace("-p:ContainerRegistry=", "")}/{tool.Name}" : tool.Name);
                return "";
            case ["kubectl", "-n", Machine.Namespace, "port-forward", ..] words:
                var log = $"{Machine.Folder}/log/forward-{words[^1]}.log";
                Shell.Start(log, words);
                await Wait.UntilAsync(() => File.Exists(log) && File.ReadAllText(log).Contains("Forwarding from"), () => File.ReadAllText(log));
                return "";
            case ["kubectl", "apply", "--server-side", "-f", _]:
                await Operators.InstallAsync();
                return "";
            case ["kubectl", "-n", "cnpg-system", ..] or ["dotnet", "new" or "publish", ..]:
                return "";
            default:
                return await Shell.RunAsync(
                    "timeout", $"{Wait.DefaultLimit.TotalSeconds}", "bash", "-ec", $"cd {_folder}; . ./variables; set -a\n{line}\nexport -p > variables");
        }
    }

    [GeneratedRegex(@"^```(?<language>\w*)\n(?<code>.*?)^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();
}
