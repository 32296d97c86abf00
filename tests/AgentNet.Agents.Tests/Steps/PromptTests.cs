using System.Text.Json;
using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Exchanges;
using AgentNet.Models.Servers;
using AgentNet.ReadyAgents.Models;
using AgentNet.ReadyAgents.Tests.Conversations;
using AgentNet.Storage;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using LinqToDB;
using LinqToDB.Async;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Steps;

/// <summary>How the prompts of conversations are stored and deleted.</summary>
public sealed class PromptTests : IClassFixture<StepNode>
{
    private readonly StepNode _node;
    private readonly StagedModel _model;

    public PromptTests(StepNode node)
    {
        (_node, _model) = (node, node.Model);
        _model.Reset();

        // Only large prompts are shared with other turns.
        _node.Instructions = new string('i', 5000);
    }

    [Theory]
    [InlineData(1_000_000)]
    [InlineData(6000)]
    public async Task The_store_grows_linearly_and_each_prompt_is_exact_after_older_tasks_are_deleted(int contextTokens)
    {
        _model.Window = new ContextWindow(new ModelOptions { ContextTokens = contextTokens });
        var (conversation, ids, sizes) = ($"support@long-{contextTokens}", new List<string>(), new List<long>());
        for (var turn = 1; turn <= 100; turn++)
        {
            _model.Answer(_model.Call("stock", $"item {turn}")).Answer($"Answer {turn} {new string('a', 300)}");
            ids.Add(await _node.RunAsync(conversation, $"Question {turn} {new string('q', 300)}"));
            if (turn % 50 == 0) sizes.Add(await MeasureAsync(conversation, ids));
        }

        // Repeating the messages would take four times the space. How runs are cut depends on hashes, whose key differs for each sealed store.
        sizes[1].ShouldBeLessThan((long)(sizes[0] * 2.6));
        var sent = _model.Requests.Select(request => request.Messages).ToList();
        sent[^1][0].Text.StartsWith("Question 1 ").ShouldBe(contextTokens > 6000);
        await Wait.UntilAsync(() => Get<ConversationStore>().FindTasksAsync(Tenant.Current.EnterAgent(conversation), default), found => found.Count == 100);
        for (var turn = 0; turn < 100; turn++)
        {
            (await ReadPromptAsync(ids[turn], "model 1")).ShouldBe(StagedModel.Describe(sent[2 * turn]));
            (await ReadPromptAsync(ids[turn], "model 2")).ShouldBe(StagedModel.Describe(sent[(2 * turn) + 1]));
            await Get<ConversationStore>().DeleteTasksAsync([TestProfile.Stored(ids[turn])], default);
        }
    }

    [Fact]
    public async Task Files_are_references()
    {
        _model.Answer("Nice.");
        var text = new DataContent("the contract"u8.ToArray(), "text/plain") { Name = "terms.txt" };
        var message = new ChatMessage(ChatRole.User, [ConversationNode.Picture(), text]);
        var request = await Get<ExchangeClient>().CreateRequestAsync("support", "files", [message], null, default);
        var id = (await Get<ExchangeClient>().SendAsync(request, default)).Id;
        await _node.Tasks.WaitAsync(id);

        (await ReadPromptAsync(id, "model 1")).ShouldBe(["user: file photo.png + file terms.txt"]);
    }

    [Fact]
    public async Task Prompts_stay_while_a_task_of_their_period_does()
    {
        var id = await SayAsync("support@old");
        var stored = Tenant.Current.EnterAgent("support@old");
        await Wait.UntilAsync(() => Get<ConversationStore>().FindTasksAsync(stored, default), found => found.Count == 1);

        await CleanAsync();
        (await ReadPromptAsync(id, "model 1")).ShouldBe(["user: Tea?"]);

        await Get<ConversationStore>().DeleteTasksAsync(stored, default);
        await Wait.UntilAsync(
            async () =>
            {
                await CleanAsync();
                return await FindRowsAsync(stored);
            },
            rows => !rows.Exists(row => PromptStore.Owns(row.Hash)));
        (await Get<TranscriptClient>().GetAsync("support@old")).ShouldHaveSingleItem();

        async Task CleanAsync()
        {
            using var all = Tenant.UseTrusted("");
            await ActivatorUtilities.CreateInstance<PromptCleaner>(_node.Services).DeleteAsync(DateTimeOffset.UtcNow.AddYears(20), default);
        }
    }

    [Fact]
    public async Task Forgetting_deletes_the_prompts()
    {
        await SayAsync("support@gone");
        var stored = Tenant.Current.EnterAgent("support@gone");
        (await FindRowsAsync(stored)).ShouldContain(row => PromptStore.Owns(row.Hash));

        await Get<ConversationClient>().ForgetAsync("support@gone");

        (await FindRowsAsync(stored)).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task An_agent_does_not_take_prompts_for_leftovers()
    {
        var id = await SayAsync("support@idle");
        var stored = Tenant.Current.EnterAgent("support@idle");
        await Get<PayloadStore>().AddAsync(stored, "leftover", [1]);
        await Get<Database>().WriteAsync([$"UPDATE journal SET created = 1 WHERE persistence_id = {SystemNames.AgentJournalPrefix + stored}"]);
        await _node.RestartAsync();

        // Any message starts the agent, and this one adds nothing to its journal.
        await _node.RunAsync("support@idle", "No answer is listed.");
        await Wait.UntilAsync(() => FindRowsAsync(stored), rows => rows.TrueForAll(row => row.Hash != "leftover"));

        (await ReadPromptAsync(id, "model 1")).ShouldBe(["user: Tea?"]);
    }

    private T Get<T>()
        where T : notnull => _node.Services.GetRequiredService<T>();

    private Task<string> SayAsync(string conversation)
    {
        _model.Answer("Yes.");
        return _node.RunAsync(conversation, "Tea?");
    }

    private async Task<IEnumerable<string>> ReadPromptAsync(string id, string step) =>
        StagedModel.Describe((await _node.GetAsync(id, step)).Prompt!.Messages.Select(message => message.Deserialize<ChatMessage>(ChatInput.Json)!));

    private Task<List<PayloadRow>> FindRowsAsync(string owner) =>
        Get<Database>().ReadAsync(db => db.GetTable<PayloadRow>().Where(row => row.Owner == owner).ToListAsync());

    /// <summary>Counts the prompts of a conversation, and all payloads of its tasks.</summary>
    private async Task<long> MeasureAsync(string conversation, List<string> ids)
    {
        var rows = (await FindRowsAsync(Tenant.Current.EnterAgent(conversation))).FindAll(row => PromptStore.Owns(row.Hash));
        foreach (var id in ids) rows.AddRange(await FindRowsAsync(TestProfile.Stored(id)));
        return rows.Sum(row => row.Hash.Length + row.Content.Length);
    }
}
