using System.Text.Json;
using AgentNet.Agents;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.AI.Requests.Tools;
using AgentNet.Messages;
using AgentNet.Models.Requests;
using AgentNet.Models.Servers;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Models;

/// <summary>Turns a request in plain words into the input of a capability, for `agentnet ask "..."` for example.</summary>
[Agent("clerk", Tags = ["ready", "model"])]
internal sealed class ClerkAgent(IChatClient model, AgentClient agents)
{
    [Capability("fill-in", Description = "Turns a request in plain words into the input of a capability.")]
    public async Task<object?> FillInAsync(FillInRequest request, CancellationToken cancellationToken)
    {
        var provider = await agents.DescribeAsync(request.Capability, cancellationToken);
        var capability = provider?.Capabilities.FirstOrDefault(one => one.Name == request.Capability)
            ?? throw new PermanentTaskException("unknown-capability", $"No agent offers '{request.Capability}'.");

        var function = (AIFunction)FittedFunction.Fit([new InputFunction(capability)])[0];
        ChatMessage[] messages =
        [
            new(ChatRole.System, $"Call {function.Name} with what the user asks for. Leave out what the user does not say, and make nothing up."),
            new(ChatRole.User, request.Text),
        ];
        var options = new ChatOptions { Tools = [function.AsDeclarationOnly()], ToolMode = ChatToolMode.RequireSpecific(function.Name) };
        try
        {
            var updates = Resend.StreamAsync(
                () => AnswerReader.Over(model).GetStreamingResponseAsync(messages, options, cancellationToken), AllowTextAsync, cancellationToken);
            var answer = await updates.ToChatResponseAsync(cancellationToken);
            if (ModelFailure.FindDeclined(answer) is { } declined) throw declined;

            var call = answer.Messages.SelectMany(message => message.Contents).OfType<FunctionCallContent>().FirstOrDefault();
            if (call is null)
                throw new PermanentTaskException("model-failed", "The language model could not turn this request into an input. Pass the input as fields, or use a model that supports function calls.");

            return ModelCall.IsUnreadable(call)
                ? throw ModelFailure.Temporary("the input that it returned is not a JSON object")
                : await function.InvokeAsync(new AIFunctionArguments(call.Arguments), cancellationToken);
        }
        catch (Exception error) when (error is not (PermanentTaskException or TaskPostponedException or AgentNetException)
            && !cancellationToken.IsCancellationRequested)
        {
            throw ModelFailure.Of(error);
        }

        // Many models that think cannot be forced to call a function.
        ValueTask<bool> AllowTextAsync(Exception error, Refusal refusal)
        {
            if (options.ToolMode is null || refusal is not { Kind: RefusalKind.Invalid, Status: 400 or 404 or 422 }) return new(false);

            options.ToolMode = null;
            return new(true);
        }
    }

    /// <summary>Returns the input that a capability would have been called with.</summary>
    private sealed class InputFunction(Capability capability) : AIFunction
    {
        private readonly CapabilityFunction _function = new(capability);

        public override string Name => _function.Name;

        public override string Description => capability.Description;

        public override JsonElement JsonSchema => JsonSerializer.SerializeToElement(_function.InputSchema);

        protected override ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken) => new(_function.InputOf(arguments));
    }
}

internal sealed record FillInRequest(string Capability, string Text);
