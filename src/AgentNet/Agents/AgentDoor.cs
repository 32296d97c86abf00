using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Storage;

namespace AgentNet.Agents;

/// <summary>
/// Turns what an actor sends into a message to an agent, and answers in the same form: an object with an object, and JSON in a string with JSON.
/// It belongs to one actor. See docs/deploy/akka.md.
/// </summary>
internal sealed class AgentDoor(MessageClient messages)
{
    /// <summary>Durable messages are stored one after the other, since that decides their order.</summary>
    private Task _storing = Task.CompletedTask;

    public void Forward(string agent, object sent, IActorRef sender, IActorRef self)
    {
        // Replies get no answer, since two actors could then answer each other endlessly.
        if (sent is Status or Akka.Done or AgentReply) return;

        var line = LineOf(sender);
        _ = sent switch
        {
            AgentMessage message => AskAsync(agent, message.Clone(), line).PipeTo(sender, self),
            string text => AnswerJsonAsync(agent, text, line).PipeTo(sender, self),
            _ => AnswerObjectAsync(agent, sent, line).PipeTo(sender, self, failure: error => new Status.Failure(error)),
        };
    }

    /// <summary>Each Ask has a temporary sender of its own, so all that come from one system count as one sender.</summary>
    private static string LineOf(IActorRef sender) => sender.Path.Elements is ["user" or "system", ..] ? $"{sender.Path}" : $"{sender.Path.Address}";

    private async Task<AgentReply> AskAsync(string agent, AgentMessage message, string line)
    {
        (message.AgentId, message.Line) = (agent, line);
        try
        {
            return await messages.RequestAsync(message);
        }
        catch (Exception error)
        {
            return new AgentReply { MessageId = message.Id, Problem = Problem.Of(error) };
        }
    }

    private async Task<object> AnswerObjectAsync(string agent, object sent, string line)
    {
        var methods = messages.FindOwn(agent)?.Methods.Where(method => method.InputType == sent.GetType()).DistinctBy(method => method.Name).ToList();
        if (methods is not [var only]) throw messages.RefuseUnsent(agent, sent.GetType().Name, Explain(agent, sent.GetType(), methods));

        var reply = await AskAsync(agent, new AgentMessage { Type = only.Name, Content = Serialize(sent) }, line);
        if (reply.Problem is not null) throw new AgentNetException(reply.Problem);
        return (only.ResultType is { } type ? AgentJson.Read(reply.Content.Inline.Span, type) : null) ?? Akka.Done.Instance;
    }

    private static Payload Serialize(object sent)
    {
        try
        {
            return Payload.FromObject(sent);
        }
        catch (Exception error) when (error is JsonException or NotSupportedException)
        {
            throw new AgentNetException("invalid-json", $"This {sent.GetType().Name} cannot be written as JSON, so nothing was sent. {error.Message}", error);
        }
    }

    private static Problem Explain(string agent, Type type, List<CapabilityMethod>? methods) => new(
        "unknown-message",
        (methods switch
        {
            null => $"This program has no agent '{agent}', so it cannot tell which capability takes a {type.Name}.",
            [] => $"No capability or handler of {agent} takes a {type.Name}.",
            _ => $"Several methods of {agent} take a {type.Name}: {string.Join(", ", methods.Select(method => method.Name))}.",
        }) + """ Send JSON in a string, such as {"type":"greet","content":{"name":"Ada"}}.""");

    private async Task<string> AnswerJsonAsync(string agent, string text, string line)
    {
        Letter? letter = null;
        try
        {
            letter = Letter.Parse(text);
            var message = letter.ToMessage(letter.Conversation is null ? agent : $"{agent}@{letter.Conversation}", messages.Clock);
            if (letter.Durable) return letter.Confirm(await StoreAsync(message));
            if (letter.Id is not null && messages.IsForHandler(message))
                throw new AgentNetException("invalid-request", $"A handler would get '{letter.Type}' again if you repeat its id. Add \"durable\": true.");

            return letter.Answer(await AskAsync(message.AgentId, message, line));
        }
        catch (AgentNetException refused)
        {
            return (letter ?? Letter.FindIds(text)).Answer(new AgentReply { Problem = refused.Problem });
        }
    }

    private Task<string> StoreAsync(AgentMessage message)
    {
        var stored = StoreAfterAsync(_storing);
        _storing = stored;
        return stored;

        async Task<string> StoreAfterAsync(Task earlier)
        {
            await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return await messages.SendDurableAsync(message);
        }
    }
}
