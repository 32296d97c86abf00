using System.Runtime.InteropServices;
using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Inspection;
using AgentNet.Common.Compatibility;
using AgentNet.Durable.Operations;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>A capability of the network as a function for a model. Each call is a sub-task.</summary>
/// <param name="waitForAgent">Waits until an agent offers the capability, and returns its description then, or null.</param>
internal sealed class NetworkFunction(Capability capability, TaskContext context, Func<Task<Capability?>> waitForAgent) : AIFunction
{
    private readonly CapabilityFunction _function = new(capability);

    public string Capability => capability.Name;

    public override string Name => _function.Name;

    public override string Description => capability.Description;

    public override JsonElement JsonSchema => JsonSerializer.SerializeToElement(_function.InputSchema);

    protected override async ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken)
    {
        try
        {
            var result = await CallAsync(_function.InputOf(arguments), hasModel: await waitForAgent() is { TakesMessages: true });
            return result.ValueKind == JsonValueKind.String ? result.GetString() : result;
        }
        catch (Exception failed) when (failed is SubTaskException or AgentNetException)
        {
            await context.Turn.HaltIfEndedAsync();

            if (failed is AgentNetException && failed.Message.StartsWith(CallResults.Denied, StringComparison.Ordinal)) return failed.Message;

            // The model may correct its input, or find another way. It may also repeat what it reads to a customer.
            return $"Error: {(context.Person is not null || context.Exchange?.PublishesParts == true ? Redact(failed) : failed.Message)}";
        }
    }

    /// <summary>Returns the result, with the parts of a connected tool's answer that it lacks.</summary>
    /// <param name="hasModel">Whether the tool is an agent, whose calls are a part of this answer as those of a keyed agent are.</param>
    private async Task<JsonElement> CallAsync(object? input, bool hasModel)
    {
        CallOperation? call = null;
        var result = await context.CallToolAsync(capability.Name, input, ModelCall.Current?.Run.MemberName ?? "", created =>
        {
            call = created;
            call.SharesUndos = hasModel && context.Options.Has(Change.KeyedAgentsShareUndos);
            if (hasModel && context.Turn.ReplacedCalls is { } replaced) call.Prepare = request => PassOn(replaced, request);
        });

        // The capabilities of a connection have its name before a dot.
        if (!capability.Name.Contains('.') || result.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array)) return result;

        using var awake = context.TaskHistory.KeepAwake(endsByItself: true);
        var name = ToolResult.NameOfParts(JsonMarshal.GetRawUtf8Value(result));
        var parts = await context.TaskHistory.Services.Payloads.FindAsync(call!.SubTaskId ?? call.Record!.End!.TaskId, name, context.CancellationToken);
        return parts is null ? result : JsonElement.Parse(parts);
    }

    private static void PassOn(ReplacedCalls replaced, TaskRequest request)
    {
        if (request.Input is { ContentType: "", Inline.Span: [(byte)'"', ..] } text)
            request.Input = (ChatInput.Of(ChatInput.TextOf(text.Inline.Memory)) with { ReplacedCalls = replaced.Results }).ToPayload();
    }

    /// <summary>Keeps only the text of a failure that an agent has written for its caller.</summary>
    private static string Redact(Exception failed) => failed switch
    {
        SubTaskException { Outcome: { State: TaskState.Failed, Problem: { Code: not (Problem.AgentError or "sub-task-failed") } problem } } => problem.Message,
        SubTaskException => "the tool failed.",
        _ => failed.Message,
    };
}
