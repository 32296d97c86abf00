using System.CommandLine;
using System.CommandLine.Parsing;

namespace AgentNet.Cli;

/// <summary>Options that several commands take.</summary>
internal static class GlobalOptions
{
    public static Option<string?> Data { get; } = new("--data") { HelpName = "DIR", Description = "The data folder (default .agentnet)", Recursive = true };

    public static Option<string?> Config { get; } = new("--config") { HelpName = "FILE", Description = "Settings as HOCON or JSON", Recursive = true };

    public static Option<string[]> Set { get; } = new("--set") { HelpName = "KEY=VALUE", Description = "One setting, such as AgentNet:Tasks:MaxOpen=500; may be repeated", Recursive = true };

    public static Option<string?> Url { get; } = new("--url") { HelpName = "URL", Description = "The node to use, or several separated by commas (AGENTNET_URL); by default one that runs on the data folder", Recursive = true };

    public static Option<string?> Key { get; } = new("--key") { HelpName = "KEY", Description = "The API key of the node; better in AGENTNET_KEY, since other users can read command lines", Recursive = true };

    public static Option<string?> Certificate { get; } =
        new("--cert") { HelpName = "DIR", Description = "The folder with tls.crt and tls.key, to sign in without a key (AGENTNET_CERT)", Recursive = true };

    public static Option<string?> Authority { get; } = new("--ca") { HelpName = "FILE", Description = "The authority that issued the node's certificate (AGENTNET_CA); by default those that this machine trusts", Recursive = true };

    public static Option<bool> Json { get; } = new("--json") { Description = "Print JSON, for programs", Recursive = true };

    /// <summary>Only for commands that run a node.</summary>
    public static Option<string?> Join { get; } = new("--join") { HelpName = "URL", Description = "Any node of a cluster to join; without URL, the program of yours that runs on this machine", Arity = ArgumentArity.ZeroOrOne };

    /// <summary>Refuses --url for commands that start a node instead of using one.</summary>
    public static void RefuseUrl(CommandResult typed)
    {
        if (typed.GetValue(Url) is not null) typed.AddError("--url names a running node, and this command starts one. Choose the address of the new node with --set urls=http://localhost:9000.");
    }

    public static IEnumerable<Option> All => [Data, Config, Set, Url, Key, Certificate, Authority, Json];
}
