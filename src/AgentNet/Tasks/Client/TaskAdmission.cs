using System.Text.Json.Serialization.Metadata;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Common.Schemas;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.People;
using AgentNet.Registry;
using AgentNet.Resources;
using AgentNet.Storage;
using AgentNet.Tasks.Callers;
using AgentNet.Tasks.Client;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using AgentNet.Workflows;
using AgentNet.Zones;

namespace AgentNet.Tasks;

/// <summary>Checks tasks before they go to the coordinator, on the node where they are submitted.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TaskAdmission(
    AgentRegistry registry, AgentCatalog catalog, DescriptorStore descriptors, PayloadStore payloads, StoreFormat format, CoordinatorJournal journal, TaskNeeds needs)
{
    /// <summary>The content type of an approval whose arguments a person may edit. Only the network writes it.</summary>
    internal const string EditableQuestionType = "application/vnd.agentnet.approval+json";

    private static readonly TimeSpan TimeToStart = TimeSpan.FromSeconds(20);
    private static readonly PayloadSchema Questions = new(Question.Offer.InputSchema);

    internal TaskAdmission(
        AgentRegistry registry, AgentCatalog catalog, DescriptorStore descriptors, PayloadStore payloads, StoreFormat format, CoordinatorJournal journal,
        TaskNeeds needs, AgentNetOptions options, UploadQuota uploads, CallerContexts callers)
        : this(registry, catalog, descriptors, payloads, format, journal, needs)
    {
        Options = options;
        Uploads = uploads;
        Callers = callers;
    }

    internal UploadQuota? Uploads { get; }

    internal CallerContexts? Callers { get; }

    /// <summary>The settings of this node.</summary>
    internal AgentNetOptions Options { get; } = new();

    /// <summary>The location of this node, which its tasks prefer.</summary>
    internal string Origin => field ??= Options.Location.ToString();

    /// <summary>Refuses a task that no agent offers, or whose input does not fit the schema. A task whose input contains results of others will depend on them.</summary>
    internal async ValueTask CheckAsync(TaskRequest task, CancellationToken cancellationToken)
    {
        registry.Wait.ThrowIfWaiting();
        var references = FindReferences(task);
        if (task.Agent.Length > journal.MaxAgentIdLength)
            throw new AgentNetException("invalid-request", $"The name of the thread is too long. With that of its agent, it may have up to {journal.MaxAgentIdLength} characters.");

        BindToRegion(task);
        if (task.Capability == Question.Capability)
        {
            // Right after the first start of a program, the coordinator does not know its handlers of questions yet.
            if (!registry.View.Offering(QuestionEvents.Asked).Any() && catalog.Agents.Any(agent => agent.Find(QuestionEvents.Asked) is not null))
                await registry.WaitUntilAsync(() => registry.View.Offering(QuestionEvents.Asked).Any(), TimeToStart, cancellationToken);

            if (task.AnswerSchema != "") format.Require(Feature.TypedQuestions);
            if (task.AnswerSchema != "" && AgentJson.TryParse(task.AnswerSchema) is not JsonObject)
                throw new AgentNetException("invalid-request", "The schema of the answer is not a JSON object. Ask with context.AskPersonAsync<T>.");
            if (task.Input?.ContentType == EditableQuestionType) return;
            if (Questions.FindViolation(await payloads.ReadAsync(task.Input, cancellationToken), references) is { } wrong)
                throw new AgentNetException("schema-violation", $"A question must have a text, and can have choices: {wrong}");
            return;
        }

        if (DurableMessage.Is(task))
        {
            Tenant.Current.RefusePerson("send messages to agents");
            if (task.Capability == DurableMessage.Capability) return;
        }

        var agents = registry.View.VersionsOffering(task.Capability);
        if (agents.Length == 0) agents = await WaitForAgentsAsync(task.Capability, cancellationToken);
        if (AgentId.IsConversation(task.Agent) && registry.View.FindPool(AgentId.PoolOf(task.Agent)) is { IsWorker: true } worker)
            throw new AgentNetException("invalid-request", $"{worker.Name} is a worker, and workers have no threads. Leave out '@' and the name after it.");

        await needs.CompleteAsync(task, agents, cancellationToken);

        // Versions of an agent may accept different inputs. It is enough if one of them accepts this input.
        string? violation = null;
        foreach (var agent in agents)
        {
            var schema = await descriptors.GetInputSchemaAsync(agent, task.Capability, cancellationToken);
            if (schema.Text == "") return;

            var input = await payloads.ReadAsync(task.Input, cancellationToken);
            violation = schema.FindViolation(ChatInput.Is(task.Input) ? ChatInput.Read(input).ToInput(schema.Text) : input, references);
            if (violation is null) return;
        }

        throw new AgentNetException("schema-violation", $"The input of '{task.Capability}' does not fit its schema: {violation}");
    }

    /// <summary>Lets a text for an agent with a language model ask for a record or a list, which the model then writes as JSON.</summary>
    internal async ValueTask AskForAsync(TaskRequest task, Type resultType, CancellationToken cancellationToken)
    {
        if (task.Input is not { ContentType: "", Inline.Span: [(byte)'"', ..] }) return;
        if (AgentJson.Options.GetTypeInfo(resultType).Kind == JsonTypeInfoKind.None) return;

        var agent = await new AgentLookup(registry, catalog, descriptors).FindAsync(task.Capability, cancellationToken);
        if (agent?.Capabilities.FirstOrDefault(one => one.Name == task.Capability) is not { TakesMessages: true }) return;

        var input = ChatInput.Of(ChatInput.TextOf(task.Input.Inline.Memory)) with { ResultSchema = PayloadSchema.Of(resultType).Text };
        task.Input = input.ToPayload();
    }

    /// <summary>Returns the JSON Schema of the input of a capability. It is empty if any input is accepted, or no agent offers the capability.</summary>
    internal async Task<string> FindInputSchemaAsync(string capability, CancellationToken cancellationToken)
    {
        try
        {
            var agents = registry.View.VersionsOffering(capability) is { Length: > 0 } known ? known : await WaitForAgentsAsync(capability, cancellationToken);
            return (await descriptors.GetInputSchemaAsync(agents[0], capability, cancellationToken)).Text;
        }
        catch (AgentNetException unknown) when (unknown.Code == "unknown-capability")
        {
            return "";
        }
    }

    /// <summary>Binds a task to the region of its tenant. The coordinator binds sub-tasks, since it knows their parents.</summary>
    private void BindToRegion(TaskRequest task)
    {
        var ofTenant = RegionBinding.OfTenant(task, Options.Tenants);
        if (task.ParentId == "" && RegionBinding.Inherit(task, ofTenant) is { } conflict) throw new AgentNetException(conflict);
    }

    /// <summary>Finds agents that this node does not know yet. A program may submit tasks right after its start, before its own agents are registered.</summary>
    private async Task<RegisteredAgent[]> WaitForAgentsAsync(string capability, CancellationToken cancellationToken)
    {
        registry.Wait.ThrowIfWaiting();
        if (catalog.Agents.Any(agent => agent.Descriptor.Capabilities.Any(offered => offered.Name == capability)))
            await registry.WaitUntilAsync(() => registry.View.Offering(capability).Any(), TimeToStart, cancellationToken);
        if (!registry.View.Offering(capability).Any()) await registry.RefreshAsync(cancellationToken);
        if (!registry.View.Offering(capability).Any()) await registry.Expected.WaitAsync(capability, cancellationToken);
        if (registry.View.VersionsOffering(capability) is { Length: > 0 } agents) return agents;
        if (catalog.Unavailable.TryGetValue(capability, out var lacks)) throw new AgentNetException("unknown-capability", $"No agent offers '{capability}'. {lacks}");

        var known = registry.View.Capabilities;
        throw new AgentNetException("unknown-capability", known.Count == 0
            ? $"No agent is registered yet, so '{capability}' is not available. Start an agent, or try again in a moment."
            : $"No agent offers '{capability}'{NearestName.Suggest(capability, known)}");
    }

    /// <summary>Makes a task depend on the tasks whose results its input refers to. The inputs of sub-tasks are taken as they are, since agents may pass on text from anyone.</summary>
    private static IReadOnlyList<InputReference> FindReferences(TaskRequest task)
    {
        if (task.HasUsesResults ? !task.UsesResults : task.ParentId != "") return [];

        // The stages of a workflow refer to each other in their own way.
        if (task.Capability == RunWorkflow.Capability) return [];

        var references = InputReference.FindAll(task.Input);
        if (references.Count == 0) return [];

        task.UsesResults = true;
        task.Dependencies.Add(references.Select(reference => task.FindStoredId(reference.TaskId)).Except(task.Dependencies).ToList());
        return references;
    }
}
