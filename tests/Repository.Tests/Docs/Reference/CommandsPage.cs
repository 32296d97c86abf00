using System.CommandLine;
using AgentNet.Cli;

namespace AgentNet.Repository.Tests.Docs.Reference;

/// <summary>Generates docs/reference/commands.md from the help of `agentnet`.</summary>
internal static class CommandsPage
{
    public static Markdown Create()
    {
        var commands = CommandLine.Root.Subcommands.OfType<CliCommand>().Where(command => !command.Hidden).ToList();
        var page = new Markdown()
            .Add("# Commands")
            .Add("Each command shows the same with `--help`. [Getting started](../start/getting-started.md#install) shows how to install `agentnet`.")
            .AddTable(["command", "what it does"], commands.Select(command => new[] { $"[{command.Name}](#agentnet-{command.Name})", Describe(command) }))
            .Add("## Exit codes")
            .AddTable(["code", "meaning"], ExitCode.Help.Split('\n').Skip(1).Select(line => line.Trim().Split(' ', 2, StringSplitOptions.TrimEntries)))
            .Add("A node exits with 75 when it [must be restarted](../internals/architecture.md#when-something-fails).")
            .Add("## Options of all commands")
            .AddTable(["option", "meaning"], GlobalOptions.All.Select(RowOf));
        foreach (var command in commands) Add(page, command, "agentnet");
        return page;
    }

    private static void Add(Markdown page, CliCommand command, string parent)
    {
        var name = $"{parent} {command.Name}";
        page.Add($"{(command.Parents.First() is RootCommand ? "##" : "###")} {name}")
            .Add($"{Describe(command)}. Example: `{command.Example}`")
            .AddTable(["argument or option", "meaning"], [.. command.Arguments.Select(RowOf), .. command.Options.Where(option => !option.Hidden).Select(RowOf)]);
        foreach (var below in command.Subcommands.OfType<CliCommand>().Where(below => !below.Hidden)) Add(page, below, name);
    }

    private static string[] RowOf(Argument argument)
    {
        var name = argument.Arity.MaximumNumberOfValues > 1 ? $"{argument.Name}..." : argument.Name;
        var isOptional = argument.Arity.MinimumNumberOfValues == 0 || argument.HasDefaultValue;
        return [isOptional ? $"`[{name}]`" : $"`{name}`", Describe(argument, argument.HasDefaultValue ? argument.GetDefaultValue() : null)];
    }

    private static string[] RowOf(Option option)
    {
        var value = option.ValueType == typeof(bool) ? "" : $" {option.HelpName ?? option.Name.TrimStart('-').ToUpperInvariant()}";

        // The default of --as is the name of the user who runs this test.
        return [$"`{option.Name}{value}`", Describe(option, option.HasDefaultValue && option.Name != "--as" ? option.GetDefaultValue() : null)];
    }

    private static string Describe(Symbol symbol, object? defaultValue = null) =>
        Markdown.Escape($"{symbol.Description}{(defaultValue is null or false or "" ? "" : $" (default {defaultValue})")}");
}
