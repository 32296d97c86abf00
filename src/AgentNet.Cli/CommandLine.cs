using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.Text.Json;
using AgentNet.Cli.Commands;
using AgentNet.Cli.Commands.Agents;
using AgentNet.Cli.Commands.Check;
using AgentNet.Cli.Commands.Dev;
using AgentNet.Cli.Commands.Doctor;
using AgentNet.Cli.Commands.Mcp;
using AgentNet.Cli.Commands.Models;
using AgentNet.Cli.Commands.Moving;
using AgentNet.Cli.Commands.Replays;
using AgentNet.Cli.Commands.Retries;
using AgentNet.Cli.Commands.Run;
using AgentNet.Cli.Commands.Tasks;
using AgentNet.Cli.Output;
using AgentNet.Common;
using AgentNet.Gateway;
using AgentNet.Messages;

namespace AgentNet.Cli;

/// <summary>Runs the command that was typed. A failure becomes a message for people and an exit code for programs.</summary>
internal static class CommandLine
{
    internal static RootCommand Root { get; } = CreateRoot();

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, TextWriter output, TextWriter error, CancellationToken cancellationToken = default, int? width = null)
    {
        // @FILE is an input, and not a file with more arguments.
        var typed = Root.Parse(PbmCommand.MoveHost(arguments), new ParserConfiguration { ResponseFileTokenReplacer = null });
        var invocation = new Invocation { Width = width, Output = output, Error = error, EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };
        if (typed.Action is ParseErrorAction wrong)
        {
            if (ExplainUnknownVerb(typed) is { } hint) return Fail(ExitCode.Usage, "invalid-request", hint);

            wrong.ShowHelp = typed.CommandResult.Command.Action is null && typed.UnmatchedTokens.Count == 0;

            // Suggestions for a mistyped command are not a result.
            if (!wrong.ShowHelp) invocation.Output = error;
        }

        try
        {
            var exitCode = await typed.InvokeAsync(invocation, cancellationToken);
            return typed.Action is ParseErrorAction ? ExitCode.Usage : exitCode;
        }
        catch (CommandException failure)
        {
            return Fail(failure.ExitCode, failure.Code, failure.Message);
        }
        catch (AgentNetHttpException failure)
        {
            return Fail(ExitCode.Of(failure), failure.Code, failure.Message);
        }
        catch (AgentNetException failure)
        {
            return Fail(ExitCode.Usage, failure.Code, failure.Message);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return Fail(ExitCode.Usage, "file-unavailable", failure.Message);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return ExitCode.Interrupted;
        }

        int Fail(int exitCode, string code, string message)
        {
            error.WriteLine(typed.GetValue(GlobalOptions.Json) ? JsonSerializer.Serialize(new Problem { Code = code, Message = message }, GatewayJson.Options) : SafeText.Of($"{message} ({code})"));
            return exitCode;
        }
    }

    /// <summary>After a command such as `workers`, the parser takes a mistyped verb for the name, and complains about the name that follows.</summary>
    private static string? ExplainUnknownVerb(ParseResult typed)
    {
        var command = typed.CommandResult.Command;
        if (command is not { Subcommands.Count: > 0, Arguments: [var name] } || typed.UnmatchedTokens is [] or [['-', ..], ..]) return null;
        if (typed.GetResult(name)?.Tokens is not [{ Value: [not '-', ..] verb }]) return null;

        var suggestion = NearestName.Suggest(verb, [.. command.Subcommands.Where(known => !known.Hidden).Select(known => known.Name)]);
        return NearestName.EndSentence($"`agentnet {command.Name}` has no command '{verb}'{suggestion}");
    }

    private static RootCommand CreateRoot()
    {
        var root = new RootCommand("A network of AI agents that share work and finish it even when nodes die.")
        {
            RunCommand.Create(),
            DevCommand.Create(),
            DashboardCommand.Create(),
            AskCommand.Create(),
            FindCommand.Create(),
            ChatCommand.Create(),
            ConversationsCommand.Create(),
            ForgetCommand.Create(),
            InboxCommand.Create(), DecisionsCommand.Create(),
            SubmitCommand.Create(),
            TaskCommand.Create(),
            TasksCommand.Create(),
            RetryCommand.Create(),
            ScheduleCommand.Create(),
            SendCommand.Create(),
            SignalCommand.Create(),
            SignalCommand.CreateList(),
            DeadLettersCommand.Create(),
            LogsCommand.Create(),
            GroupsCommand.Create(),
            AgentsCommand.Create(),
            ScaleCommand.Create(),
            WorkersCommand.Create(),
            ConnectCommand.Create(),
            ConnectCommand.CreateDisconnect(),
            McpCommand.Create(),
            StateCommand.Create(),
            StatsCommand.Create(),
            NodeCommand.Create(),
            ClusterCommand.Create(),
            VersionsCommand.Create(),
            CheckCommand.Create(),
            MemberCommand.CreateDrain(),
            MemberCommand.CreateLeave(),
            MemberCommand.CreateDown(),
            KillCommand.Create(),
            PbmCommand.Create(),
            ConfigCommand.Create(),
            CertificatesCommand.Create(),
            ClientsCommand.Create(),
            SealCommand.Create(),
            DoctorCommand.Create(),
            ModelsCommand.Create(),
            CostsCommand.Create(),
            ReplayCommand.Create(),
            AuditCommand.Create(),
            BackupCommand.Create(),
            RestoreCommand.Create(),
            MoveCommand.Create(),
            MigrateCommand.Create(),
            StandbyCommand.Create(),
            ExplainCommand.Create(),
        };
        foreach (var option in GlobalOptions.All) root.Add(option);

        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpWithExample((HelpAction)help.Action!);
        return root;
    }
}
