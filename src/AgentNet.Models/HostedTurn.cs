using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Sessions;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.AI.Runs;
using AgentNet.Common;
using AgentNet.Durable.Warnings;
using AgentNet.Exchanges;
using AgentNet.Models.Answers;
using AgentNet.Models.Callers;
using AgentNet.Models.Notes;
using AgentNet.Models.Requests;
using AgentNet.Models.Servers;
using AgentNet.Models.Teams;
using AgentNet.Models.Updates;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Models;

/// <summary>Runs a hosted agent with its session. If the agent has changed, it first gets what its earlier version has left.</summary>
/// <param name="later">Null unless later messages steer.</param>
internal sealed class HostedTurn(
    AIAgent agent, AIAgentOptions settings, ChatInput input, UnfinishedExchanges unfinished, LaterMessages? later, IServiceProvider services,
    TaskContext context)
{
    private readonly TeamMembers _members = TeamMembers.Of(agent);
    private readonly AgentTools _tools = new(services.GetRequiredService<AgentClient>(), context.Options);
    private readonly ModelFiles _files = new(context.Exchange);
    private readonly Handover _handover = new(context);
    private readonly CallerTurn? _caller = input.Caller is { } caller ? new(agent, caller, context) : null;

    /// <summary>Set if the application has called its own agent.</summary>
    public OwnTurn? Own { get; init; }

    /// <param name="format">The format that the caller has asked for, if any.</param>
    public async Task<string> AnswerAsync(ChatResponseFormat? format, bool savesSession)
    {
        if (context.TaskHistory.DryRun is { IsOfThread: false }) await DryAnswer.HaltAsync(_members, context);
        var chat = input.Options?.Clone() ?? new ChatOptions();
        chat.Tools = [.. await _tools.FindAsync(settings.Tools, context), .. DeclaredTools.Of(input)];
        chat.AdditionalProperties ??= RunProperties.Read(input.Caller?.ChatProperties);
        chat.ResponseFormat = format ?? chat.ResponseFormat;
        chat.AllowBackgroundResponses ??= agent.GetService<ChatOptions>()?.AllowBackgroundResponses;
        var hasNotes = settings.Memory == MemoryScope.Person || (input.UsesNotes == true && PersonMemory.FindObstacle(agent, "") is null);
        var notes = hasNotes ? await PersonMemory.OpenAsync(agent, context, services) : null;
        notes?.AddTo(chat);

        _caller?.ImportSession();
        var shapes = new AnswerShapes(_members, context);
        try
        {
            return await RunAsync(shapes, chat, notes, savesSession);
        }
        catch (Exception error) when (StoredSession.IsRefusal(error) && !shapes.IsSessionRefused && _members.Workflows is [var workflow, ..])
        {
            // The framework leaves this run open, which would block the next one.
            workflow.NoteRunOf(context);
            shapes.NoteRefusedSession();
            return await RunAsync(shapes, chat, notes, savesSession);
        }
        catch (Exception error) when (Own is null && context.Session is not null && !shapes.IsSessionRefused && SessionState.IsUnreadable(error))
        {
            // Requests and calls may have come before, which the next attempt finds in the history.
            foreach (var team in _members.Workflows) team.NoteRunOf(context);
            shapes.NoteRefusedSession();
            context.Turn.Update.IsRebuilt = true;
            throw new TaskPostponedException(TimeSpan.Zero, "The stored session no longer fits the agent, and is rebuilt from its messages.");
        }
    }

    private async Task<string> RunAsync(AnswerShapes shapes, ChatOptions chat, PersonMemory? notes, bool savesSession)
    {
        var fit = agent.GetService<IChatClient>() is { } client ? new ContextFit(ContextWindow.Of(client), context) : null;
        var collector = new AnswerCollector(agent, _members, context, _files);
        var view = new ConversationView(context, input, unfinished.Paused, later, notes?.Index);
        var host = new ModelHost(context, _members, view, collector) { OwnFit = fit, Notes = notes, Services = services, Shapes = shapes };
        context.Models.Host = host;
        var successors = new Successors(_members, host, _tools, input, context);
        if (await successors.HasMovedToolAsync(shapes.Generation)) shapes.NoteMovedTool();
        await _handover.FinishAsync(shapes.Generation, successors);

        var session = await StoredSession.OpenAsync(agent, _members, unfinished.Paused, shapes.IsSessionRefused, context);
        context.Turn.Update.IsRebuilt |= session.IsReplaced;
        if (context.TaskHistory.DryRun is { IsOfThread: true } dry) await SessionState.ExamineAsync(agent, _members, session.Session, dry, context);
        await DryAnswer.HaltAsync(_members, context);

        // A turn that is only taken back has no exchange, and asks no model.
        var ended = unfinished.Ended;
        if (session.IsReplaced && context.Exchange is { } exchange)
        {
            var rebuilt = new RebuiltConversation(exchange, context, services.GetRequiredService<TeamWarnings>());
            ended = [.. _caller?.ReadImportedTexts() ?? [], .. Own is null ? await rebuilt.ReadAsync() : ended];
            host.ActiveMemberId = await rebuilt.FindActiveMemberAsync(_members, _handover.ActiveMember, shapes.Generation);
        }

        NameAuthors(ended);
        _caller?.Begin(session.Session);
        ended = await KeyedMembers.PinAsync(ended, agent, _members, shapes.Generation, context);
        List<ChatMessage> earlier = session.IsReplaced ? [.. ended, .. session.Missed] : [.. session.Missed, .. ended];
        earlier.AddRange(_handover.Notes);

        var options = new ChatClientAgentRunOptions(chat)
        {
            ResponseFormat = chat.ResponseFormat, ChatClientFactory = host.BeginRun, AdditionalProperties = RunProperties.Read(input.Caller?.RunProperties),
        };
        var stream = new AgentStream(agent, host, context);
        var updates = Own?.RunAsync(earlier, session.Session, options, stream, collector) ?? await RunHostedAsync();
        var answer = await collector.CollectAsync(updates, isJson: chat.ResponseFormat is ChatResponseFormatJson);
        shapes.CheckWay();
        if (answer == "" && Own is null && !collector.HasFile && !collector.EndsEmpty && !host.HasCalled)
            throw ModelFailure.Temporary("its answer was empty");
        if (savesSession) await session.SaveAsync([.. unfinished.Ended, .. input.Messages], answer);
        context.Exchange?.Outcome = _caller?.End(session.Session, Own?.Outcome);
        return answer;

        async Task<IAsyncEnumerable<AgentResponseUpdate>> RunHostedAsync()
        {
            var declared = new DeclaredTools(input, agent, session.Session);
            IReadOnlyList<ChatMessage> messages = [.. declared.PairCalls(earlier), .. _handover.Steering];

            // An agent without a client may read the files itself.
            if (fit is null) messages = await _files.LoadAsync(messages);
            return declared.Watch(stream.RunAsync(messages, session.Session, options));
        }
    }

    /// <summary>Gives answers the present names of their members. A team passes those of any other author to a member as messages of the user.</summary>
    private void NameAuthors(List<ChatMessage> messages)
    {
        foreach (var answer in messages.Where(message => message.Role == ChatRole.Assistant))
            answer.AuthorName = _members.Shape == "" ? null : _members.FindDirect(answer.AuthorName ?? context.Capability)?.Agent.Name ?? answer.AuthorName;
    }
}
