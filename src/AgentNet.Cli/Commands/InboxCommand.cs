using System.CommandLine;
using AgentNet.Agents;
using AgentNet.Cli.Commands.Tasks;
using AgentNet.Cli.Output;
using AgentNet.Gateway.People;
using AgentNet.People;

namespace AgentNet.Cli.Commands;

/// <summary>Lists and answers the questions that agents ask people.</summary>
internal static class InboxCommand
{
    private static readonly Argument<string?> Id = new("ID") { Description = "The id of the question, or a part of it that no other id has", Arity = ArgumentArity.ZeroOrOne };
    private static readonly Argument<string?> Text = new("ANSWER") { Description = "Your answer; without it the question is shown", Arity = ArgumentArity.ZeroOrOne };
    private static readonly Option<string> As = new("--as") { HelpName = "NAME", Description = "Your name", DefaultValueFactory = _ => Environment.UserName };

    public static CliCommand Create()
    {
        var command = new CliCommand("inbox", "Lists the questions that agents ask people, and answers them", "agentnet inbox 3f2a yes") { Id, Text, As };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(CommandContext context)
    {
        var open = await context.GetAsync<List<OpenQuestion>>("/v1/inbox");
        if (context.Get(Id) is not { } id)
        {
            var models = open.Count == 0 ? [] : await Authorship.FindModelsAsync(context);
            Column[] columns = [Column.Optional("ASKED"), "AGENT", "ID", Column.Optional("FOR"), "ANSWERS", "QUESTION"];
            context.Print(open, () => context.PrintTable(columns, open.Select(question => ToRow(question, models))));
            return;
        }

        var meant = open.Find(question => question.Id == id) is { } exact ? [exact] : open.FindAll(question => question.Id.Contains(id, StringComparison.Ordinal));
        if (meant.Count > 1 || id == "") throw new AgentNetException("invalid-request", $"'{id}' does not identify a single question. Type more of its id.");
        if (context.Get(Text) is not { } text)
        {
            if (meant.Count == 0) throw new AgentNetException("question-closed", $"No open question has '{id}' in its id. See `agentnet inbox`.");
            context.Print(meant[0], meant[0].Text);
            return;
        }

        // If the question is no longer open, the error of the node says why.
        var question = meant.FirstOrDefault()?.Id ?? id;
        var answer = await context.PostAsync<Answer>($"/v1/inbox/{Uri.EscapeDataString(question)}", new AnswerBody(text, context.Get(As)));
        context.Print(answer, "Answered.");
    }

    private static string?[] ToRow(OpenQuestion question, HashSet<string> models) =>
    [
        Format.Time(question.AskedAt),
        question.AgentId is { } agent && models.Contains(AgentId.PoolOf(agent)) ? $"{agent} (a language model)" : question.AgentId,
        question.Id,
        question.Addressee == Addressee.Person ? $"person:{question.Person}" : question.Addressee?.ToString(),
        question.Choices is null ? "any" : string.Join(", ", question.Choices),
        question.Text,
    ];
}
