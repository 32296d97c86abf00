using System.CommandLine;
using AgentNet.Models;
using AgentNet.ReadyAgents.Models;

namespace AgentNet.Cli.Commands.Models;

internal static class ModelsCommand
{
    public static CliCommand Create()
    {
        var name = new Argument<string?>("NAME")
        {
            Description = "An entry of the section Models; by default \"default\", or the only one", Arity = ArgumentArity.ZeroOrOne,
        };
        var trial = new CliCommand(
            "try",
            "Sends a model five short requests, which its provider bills: an answer, a stream, a tool call and follow-ups. Needs no node",
            "agentnet models try smart --config appsettings.json") { name };
        trial.SetAction(async context =>
        {
            var (key, model) = Find(context, context.Get(name));
            using var requests = new ModelTrial(key, model);
            List<TrialStep> steps = [];
            foreach (var check in ModelTrial.Checks)
                steps.Add(await context.DoAsync($"Trying {model.Name}: {check}", () => requests.RunAsync(check, context.CancellationToken)));

            var works = steps.TrueForAll(step => step.Status != TrialStep.Wrong);
            var result = new { Model = key, model.Name, Server = model.Endpoint!.Authority, requests.Protocol, Works = works, Steps = steps };
            context.Print(result, () =>
            {
                context.Out.WriteLine($"{model.Name} at {result.Server}, with the protocol {result.Protocol}");
                context.PrintTable(["", "CHECK", "FOUND"], steps.SelectMany(ToRows));
            });
            return works ? ExitCode.Done : ExitCode.Failed;
        });
        return new CliCommand("models", "Tries the language models of the settings", "agentnet models try") { trial };
    }

    private static KeyValuePair<string, ModelOptions> Find(CommandContext context, string? name)
    {
        var models = ModelHosting.ReadModels(context.Configuration);
        var wanted = name ?? (models.Count == 1 ? models.Keys.Single() : ModelOptions.Default);
        var found = models.FirstOrDefault(model => model.Key.Equals(wanted, StringComparison.OrdinalIgnoreCase));
        var problem = found.Value switch
        {
            null when models.Count == 0 => "The settings have no model. Name their file with --config, or set Models:default:Endpoint and Models:default:Name.",
            null => $"The settings have no model '{wanted}'. Name one of these: {string.Join(", ", models.Keys)}.",
            { TokenScope: not "" } =>
                $"Models:{found.Key}:TokenScope needs the credential of your program. To try a key instead, add --set Models:{found.Key}:TokenScope=",
            _ => null,
        };
        return problem is null ? found : throw new AgentNetException("invalid-setting", problem);
    }

    private static IEnumerable<string?[]> ToRows(TrialStep step)
    {
        yield return [step.Status, step.Check, step.Found];
        if (step.ServerMessage is not null) yield return [null, null, $"The server says: {step.ServerMessage}"];
        if (step.Remedy is not null) yield return [null, null, $"-> {step.Remedy}"];
    }
}
