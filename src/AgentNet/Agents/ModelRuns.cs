using System.Runtime.CompilerServices;
using System.Text;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using static AgentNet.Exchanges.ExchangeUpdate;

namespace AgentNet.Agents;

/// <summary>Runs an agent with a language model for a <see cref="NetworkAgent"/>: roles, files and options go in, and files and usage come out.</summary>
internal sealed class ModelRuns(string name, ExchangeClient exchanges, TaskClient tasks, StoreFormat format, ILogger<NetworkAgent> logger)
{
    public bool CanSend(Capability capability) => capability.TakesMessages && format.TryUse(Feature.Exchanges);

    /// <summary>Returns the options that can go to another node, and logs a warning about the others.</summary>
    public ChatOptions? Read(AgentRunOptions? run, Capability capability)
    {
        if (run is null) return null;

        // ChatClientAgentRunOptions is in a package that this library does not need otherwise.
        var options = (run.GetType().GetProperty("ChatOptions")?.GetValue(run) as ChatOptions)?.Clone();
        var hasFactory = run.GetType().GetProperty("ChatClientFactory")?.GetValue(run) is not null;
        if (hasFactory || options is { Tools.Count: > 0 } or { RawRepresentationFactory: not null })
            logger.LogWarning("The tools and factories in the options of a run cannot reach {Agent}. Give them to that agent where it is added.", name);
        if (!CanSend(capability))
        {
            if (options is not null) logger.LogWarning("{Agent} gets only text, so the chat options of its run have no effect.", name);
            return null;
        }

        if (run.ResponseFormat is not null) (options ??= new ChatOptions()).ResponseFormat = run.ResponseFormat;
        foreach (var (key, value) in run.AdditionalProperties ?? []) ((options ??= new ChatOptions()).AdditionalProperties ??= [])[key] = value;
        return options;
    }

    public async Task<AgentResponse> RunAsync(TaskRequest request, CancellationToken cancellationToken)
    {
        var id = request.Id = NewTaskId.Create();
        await exchanges.SendAsync(request, cancellationToken);
        await tasks.WaitAsync(id, cancellationToken);

        var response = new AgentResponse(new ChatMessage(ChatRole.Assistant, []) { AuthorName = name }) { AgentId = name, ResponseId = id };
        await foreach (var update in exchanges.FollowAsync(id, cancellationToken))
        {
            if (update is FileAdded added) response.Messages[0].Contents.Add(await exchanges.OpenAsync(request, added.File, cancellationToken));
            if (update is not Ended ended) continue;

            await ThrowIfIncompleteAsync(id, ended, cancellationToken);
            response.Messages[0].Contents.Insert(0, new TextContent(ended.Answer));
            response.Usage = ended.Usage;
        }

        return response;
    }

    public async IAsyncEnumerable<AgentResponseUpdate> RunStreamingAsync(TaskRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var id = request.Id = NewTaskId.Create();
        await exchanges.SendAsync(request, cancellationToken);

        var (text, finished, version) = (new StringBuilder(), 0, 1);
        await foreach (var update in exchanges.FollowAsync(id, cancellationToken))
        {
            switch (update)
            {
                case TextAdded added:
                    // The text after a function call begins a new paragraph.
                    var piece = finished > 0 && text.Length == finished ? $"\n\n{added.Text}" : added.Text;
                    text.Append(piece);
                    yield return Create(new TextContent(piece));
                    break;
                case ReasoningAdded reasoning:
                    yield return Create(new TextReasoningContent(reasoning.Text));
                    break;
                case FileAdded added:
                    yield return Create(await exchanges.OpenAsync(request, added.File, cancellationToken));
                    break;
                case StepFinished:
                    finished = text.Length;
                    break;
                case StepRetracted:
                    // Agent Framework cannot take text back, so the answer starts again as a new message.
                    text.Length = finished;
                    version++;
                    if (finished > 0) yield return Create(new TextContent(text.ToString()));
                    break;
                case Ended ended:
                    await ThrowIfIncompleteAsync(id, ended, cancellationToken);
                    if (text.Length == 0 && ended.Answer != "") yield return Create(new TextContent(ended.Answer));
                    yield return Create(new UsageContent(ended.Usage));
                    break;
            }
        }

        AgentResponseUpdate Create(AIContent content) =>
            new(ChatRole.Assistant, [content]) { AgentId = name, AuthorName = name, MessageId = $"{id}-{version}", ResponseId = id };
    }

    /// <summary>The caller is a program, so it gets the whole problem.</summary>
    private async Task ThrowIfIncompleteAsync(string taskId, Ended ended, CancellationToken cancellationToken)
    {
        if (ended.State == ExchangeState.Completed) return;
        throw new AgentNetException((await tasks.GetAsync(taskId, cancellationToken)).Problem ?? new Problem("cancelled", "The task was cancelled."));
    }
}
