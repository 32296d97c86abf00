using System.CommandLine;
using AgentNet.Agents;
using AgentNet.Cli.Commands.Tasks;
using AgentNet.Cli.Output;
using AgentNet.Common.Text;
using AgentNet.Gateway.People;
using AgentNet.Gateway.Tasks;
using AgentNet.People;
using AgentNet.Tasks.People;

namespace AgentNet.Cli.Commands;

/// <summary>Lists and answers the questions that agents ask people.</summary>
internal static class InboxCommand
{
    private const int ShownInTerminal = 100;

    // Nearly every generated id contains a shorter text, such as the number of an order.
    private const int MinPartLength = 4;

    private static readonly Argument<string?> Id = new("ID")
    {
        Description = "The id of the question or of its task, or four or more characters of it",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Argument<string[]> Words = new("ANSWER")
    {
        Description = "Your answer, or NAME=VALUE for each field of a form, or after yes for each argument to change; without it the question is shown",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<string> As = new("--as") { HelpName = "NAME", Description = "Your name", DefaultValueFactory = _ => Environment.UserName };

    private static readonly Option<string?> Reason = new("--reason") { HelpName = "TEXT", Description = "Why you say yes or no, which the model reads" };

    private static readonly Option<int?> Limit = new("--limit")
    {
        HelpName = "N",
        Description = $"How many to list, up to 1000; by default {ShownInTerminal} in a terminal, and otherwise all",
        CustomParser = Number.Between(1, 1000),
    };

    private static readonly PageOption Page = new();

    public static CliCommand Create()
    {
        var command = new CliCommand("inbox", "Lists the questions that agents ask users, and answers them", "agentnet inbox 3f2a yes")
        {
            Id, Words, As, Reason, Limit, Page,
        };
        command.SetAction(context => context.Get(Id) is { } id ? AnswerAsync(id, context) : ListAsync(context));
        return command;
    }

    private static async Task ListAsync(CommandContext context)
    {
        var limit = context.Get(Limit) ?? (context is { Out: SafeWriter, WantsJson: false } ? ShownInTerminal : null);
        var open = await context.GetAsync<List<OpenQuestion>>("/v1/inbox", ("pageSize", limit?.ToString()), ("after", context.Get(Page)));
        var models = open.Count == 0 ? [] : await Authorship.FindModelsAsync(context);

        // An operator must see when an answer counts in the place of a user or a role.
        var addressee = new Column("FOR", IsOptional: open.TrueForAll(question => question.Addressee is null));
        Column[] columns = [Column.Optional("ASKED"), "AGENT", "ID", addressee, "ANSWERS", "QUESTION"];
        context.Print(open, () => context.PrintTable(columns, open.Select(question => ToRow(question, models))));

        // A node of an earlier version answers with all questions, without numbers.
        if (open.Count == limit && open[^1].Number > 0) PageOption.SuggestNext(context, $"{open[^1].Number}");
    }

    private static async Task AnswerAsync(string id, CommandContext context)
    {
        // Only a part of an id needs the whole inbox.
        var open = await context.GetAsync<List<OpenQuestion>>("/v1/inbox", ("id", id));
        if (open.Count == 0) open = await context.GetAsync<List<OpenQuestion>>("/v1/inbox");
        var meant = open.Find(question => question.Id == id) is { } exact ? [exact] : await FindByPartAsync(open, id, context);
        if (meant.Count > 1 || id == "") throw new AgentNetException("invalid-request", $"'{id}' does not identify a single question. Type more of its id.");
        if (context.Get(Words) is not [_, ..] words)
        {
            if (meant.Count == 0) throw new AgentNetException("question-closed", $"No open question has '{id}' in its id. See `agentnet inbox`.");
            context.Print(meant[0], () => Show(meant[0], context));
            return;
        }

        // If the question is no longer open, the error of the node says why.
        var question = meant.FirstOrDefault()?.Id ?? id;
        var hasEdits = meant is [] or [{ IsApproval: true }] && words is [Question.Yes, _, ..] && words[1..].All(JsonInput.IsField);
        var edits = hasEdits ? words[1..].Select(word => word.Split('=', 2)).Select(field => (field[0], field[1])) : [];
        var text = hasEdits ? words[0] : ReadAnswer(words, AnswerForm.Of(meant.FirstOrDefault()?.Schema), isOpen: meant.Count > 0);
        var body = new AnswerBody(text, context.Get(As)) { Arguments = ApprovalForm.Join(meant.FirstOrDefault()?.Edit, edits), Reason = context.Get(Reason) };
        var wait = meant is [{ IsApproval: true }] ? "?wait=2" : "";
        var answer = await context.PostAsync<Answer>($"/v1/inbox/{Uri.EscapeDataString(question)}{wait}", body);
        context.Print(answer, answer.IsHeld == true
            ? $"Answered, but the task is held, and has not gone on. See why with: agentnet task {meant[0].TaskId}"
            : "Answered.");
    }

    /// <summary>Once the question of "order-17" is closed, that id must not stand for the question of "order-170" or "big-order-17".</summary>
    private static async Task<List<OpenQuestion>> FindByPartAsync(List<OpenQuestion> open, string part, CommandContext context)
    {
        var found = open.FindAll(question => question.Id.Contains(part, StringComparison.Ordinal));
        var own = found.FindAll(question => question.Id.StartsWith($"{part}.", StringComparison.Ordinal));
        if (own.Count > 0 || found.Count == 0) return own;
        if (part.Length < MinPartLength && context.Get(Words) is [_, ..]) return found.Count > 1 ? found : [];

        // The task may be deleted already, or hidden from this client.
        found.RemoveAll(question => TaskPrefix.CutsNumber(part, question.Id));
        return found.Count == 0 || part == "" || !await IsTaskAsync(part, context) ? found : [];
    }

    private static async Task<bool> IsTaskAsync(string id, CommandContext context)
    {
        try
        {
            return (await context.GetAsync<TaskResource>($"/v1/tasks/{Uri.EscapeDataString(id)}")).Id == id;
        }
        catch (AgentNetHttpException refused) when ((int?)refused.StatusCode is >= 400 and < 500)
        {
            return false;
        }
    }

    private static string ReadAnswer(string[] words, AnswerForm? form, bool isOpen)
    {
        if (form is { Single: null } && words.All(JsonInput.IsField))
            return form.Join(words.Select(word => word.Split('=', 2)).Select(field => (field[0], field[1]))).ToJsonString();

        return words.Length == 1 || !isOpen
            ? words[0]
            : throw new AgentNetException("invalid-input", form is { Single: null }
                ? $"'{words.First(word => !JsonInput.IsField(word))}' is not NAME=VALUE. Put quotes around text with spaces."
                : "This question takes one answer. Put quotes around text with spaces.");
    }

    private static void Show(OpenQuestion question, CommandContext context)
    {
        context.Out.WriteLine(InvisibleText.Mark(question.Text));
        if (question.Call is { } call) context.Out.WriteLine(InvisibleText.Mark($"The call that waits: {call.Tool} {call.Arguments.GetRawText()}"));
        if (question.Edit is { } edit)
        {
            var edits = string.Join(' ', edit.Fields.Select(field => $"{field.Name}=VALUE"));
            context.Out.WriteLine($"\nApprove it with other arguments: agentnet inbox {question.Id} yes {edits}");
        }

        if (AnswerForm.Of(question.Schema) is not { } form) return;

        context.Out.WriteLine();
        if (form.Single is { } only)
        {
            context.Out.WriteLine($"Answer with {only.Takes}: agentnet inbox {question.Id} ANSWER");
            return;
        }

        context.PrintTable(
            ["FIELD", "TAKES", "REQUIRED", Column.Optional("DESCRIPTION")],
            from field in form.Fields
            select (string?[])[field.Name, field.Takes, field.IsRequired ? "yes" : "no", field.Description == "" ? null : field.Description]);
        context.Out.WriteLine();
        var needed = form.Fields.Where(field => field.IsRequired).DefaultIfEmpty(form.Fields[0]);
        context.Out.WriteLine($"Answer with: agentnet inbox {question.Id} {string.Join(' ', needed.Select(field => $"{field.Name}=VALUE"))}");
    }

    private static string DescribeAnswers(OpenQuestion question) => (question.Choices, AnswerForm.Of(question.Schema)) switch
    {
        ({ } choices, _) => string.Join(", ", choices),
        (_, { Single: { } only }) => only.Takes,
        (_, { } form) => string.Join(' ', form.Fields.Select(field => $"{field.Name}=")),
        _ => "any",
    };

    private static string?[] ToRow(OpenQuestion question, HashSet<string> models) =>
    [
        Format.Time(question.AskedAt),
        question.AgentId is { } agent && models.Contains(AgentId.PoolOf(agent)) ? $"{agent} (a language model)" : question.AgentId,
        question.Id,
        question.Addressee == Addressee.Person ? $"person:{question.Person}" : question.Addressee?.ToString(),
        DescribeAnswers(question),
        InvisibleText.Mark(question.Text),
    ];
}
