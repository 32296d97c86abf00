using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using AgentNet.Agents;
using AgentNet.Audit;
using AgentNet.Messages;
using AgentNet.Retries;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using LinqToDB.Data;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Agents;

/// <summary>After a conversation is forgotten, its text and name are gone, or the answer says where they are.</summary>
public sealed class ForgetTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [NotUnder(Profile.Tenant | Profile.Sealed | Profile.Postgres, "It has tenants of its own, and searches the SQLite file for plain text.")]
    public async Task Text_and_name_are_in_no_file_and_no_event_and_the_network_starts_again()
    {
        await using (var app = await StartAsync())
        {
            using (Tenant.Use("beta")) await RunAsync(app, "kept", "note", "diary@grace", "marlin");
            using (Tenant.Use("acme"))
            {
                await RunAsync(app, "other", "note", "diary@grace", "tuna");

                // Small texts are in the journal, and large ones in payloads.
                foreach (var count in new[] { 1, 30, 300, 3000 })
                    await RunAsync(app, $"turn-{count}", "note", "diary@lovelace", string.Concat(Enumerable.Repeat("swordfish ", count)));

                // The retry has copies of the input and the history, and needs the failed task.
                (await RunAsync(app, "failed", "spoil", "diary@lovelace", "swordfish")).State.ShouldBe(TaskState.Failed);
                var retry = await app.Services.GetRequiredService<RetryClient>().RetryAsync("failed");
                (await Tasks(app).WaitAsync(retry.RetryId)).State.ShouldBe(TaskState.Failed);

                await Tasks(app).SubmitAsync(Request("asleep", "await", "diary@lovelace", "swordfish"));
                await Wait.UntilAsync(() => Tasks(app).GetAsync("asleep"), value => value.AsleepSince > 0);

                // The journal can keep a task for longer than the retention does.
                await Wait.UntilAsync(() => Query<long>(app, "SELECT COUNT(*) FROM tasks WHERE id LIKE 'acme~turn-30.%' OR id = 'acme~turn-30'") == 2);
                Query<long>(app, "DELETE FROM tasks WHERE id LIKE 'acme~turn-30.%' OR id = 'acme~turn-30'");
                Query<long>(app, "DELETE FROM payloads WHERE owner = 'acme~turn-30'");
                await Wait.UntilAsync(() => Query<long>(app, "SELECT COUNT(*) FROM task_needs"), value => value > 0);

                var result = await app.Services.GetRequiredService<ConversationClient>().ForgetAndReportAsync("diary@lovelace");

                result.Turns.ShouldBe(4);
                result.Remains.ShouldNotContain(place => place.Contains("agentnet.db") || place.Contains("called"));
            }

            Query<long>(app, "SELECT COUNT(*) FROM task_needs").ShouldBe(0);
            await ShouldHaveNoEventsAboutItAsync(app);
            await app.StopAsync();
        }

        var files = string.Concat(Directory.GetFiles(_folder.Path, "agentnet.db*").Select(file => Encoding.Latin1.GetString(File.ReadAllBytes(file))));
        string[] words = ["marlin", "tuna", "swordfish", "lovelace"];
        words.Where(files.Contains).ShouldBe(["marlin", "tuna"]);

        await using var restarted = await StartAsync();
        await ShouldHaveNoEventsAboutItAsync(restarted);
        using (Tenant.Use("acme")) (await RunAsync(restarted, "anew", "note", "diary@lovelace", "herring")).State.ShouldBe(TaskState.Completed);
        await restarted.StopAsync();
    }

    [Fact]
    [NotUnder(Profile.Postgres | Profile.Replicated, "It checks that the file of a local store is written anew.")]
    public async Task The_answer_names_the_tasks_and_conversations_that_have_copies()
    {
        await using var app = await StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
        (await RunAsync(app, "caller", "relay", "diary", "diary@ada diary@bob")).State.ShouldBe(TaskState.Completed);

        using var answer = await http.PostAsync("/v1/agents/diary@ada/forget", content: null);

        var remains = (await answer.Content.ReadFromJsonAsync<JsonObject>())!["remains"]!;
        $"{remains[0]}".ShouldContain("that it called: diary@bob.");
        $"{remains[1]}".ShouldEndWith(": caller.");
        (await app.Services.GetRequiredService<AuditLog>().VerifyAsync()).Problems.ShouldBeEmpty();
        (await http.PostAsync("/v1/agents/@ada/forget", content: null)).IsSuccessStatusCode.ShouldBeFalse();

        // A large file is not written anew.
        Query<long>(app, "INSERT INTO descriptors VALUES ('large', zeroblob(17 << 20))");
        var result = await app.Services.GetRequiredService<ConversationClient>().ForgetAndReportAsync("diary@bob");
        result.Remains.ShouldContain(place => place.Contains("VACUUM"));
        Query<long>(app, "PRAGMA secure_delete").ShouldBe(1);
        await app.StopAsync();
    }

    [Fact]
    [NotUnder(Profile.Tenant, "It has tenants of its own, and an operator.")]
    public async Task An_operator_who_leaves_out_the_tenant_learns_which_conversations_remain()
    {
        await using var app = await StartAsync();
        var conversations = app.Services.GetRequiredService<ConversationClient>();
        foreach (var (tenant, name) in new[] { ("acme", "ada"), ("beta", "ada"), ("beta", "canada-ada"), ("beta", "eu~ada") })
        {
            using (Tenant.UseOrAll(tenant)) await RunAsync(app, $"turn-{name.Length}", "echo", $"diary@{name}", "marlin");
        }

        (await conversations.ForgetAndReportAsync("diary@ada")).Remains[0].ShouldContain("not deleted: diary@acme~ada, diary@beta~ada. ");
        (await conversations.FindAsync("diary")).Count.ShouldBe(4);
        using (Tenant.Use("gamma")) (await conversations.ForgetAndReportAsync("diary@ada")).Remains.ShouldNotContain(place => place.Contains("diary@"));
    }

    private static TaskClient Tasks(WebApplication app) => app.Services.GetRequiredService<TaskClient>();

    private static TaskRequest Request(string id, string capability, string agent, string text) =>
        new() { Id = id, Capability = capability, Agent = agent, Input = Payload.FromObject(text), Name = text[..Math.Min(20, text.Length)] };

    private static Task<TaskEnded> RunAsync(WebApplication app, string id, string capability, string agent, string text) =>
        Tasks(app).RunAsync(Request(id, capability, agent, text));

    private static T Query<T>(WebApplication app, string sql)
    {
        using var db = app.Services.GetRequiredService<Database>().Open();
        return db.Execute<T>(sql);
    }

    private static async Task ShouldHaveNoEventsAboutItAsync(WebApplication app)
    {
        var last = $"last-{Guid.NewGuid():n}";
        await RunAsync(app, last, "echo", "", "end");
        var events = new StringBuilder();
        await foreach (var happened in await Tasks(app).FollowAsync(EventId.EndOf(0)))
        {
            if (happened.TaskId == last) break;
            events.Append(Encoding.Latin1.GetString(Google.Protobuf.MessageExtensions.ToByteArray(happened)));
        }

        string[] words = ["marlin", "swordfish", "lovelace"];
        words.Where(events.ToString().Contains).ShouldBe(["marlin"]);
    }

    private Task<WebApplication> StartAsync() => GatewayNode.StartAsync(_folder.Path, net => net.AddAgent<Diary>());

    [Agent("diary")]
    private sealed class Diary
    {
        [Capability("echo")]
        public string Echo(string text) => text;

        [Capability("note")]
        public Task<string> NoteAsync(string text, TaskContext context) => context.CallAsync<string>("echo", text);

        [Capability("spoil")]
        public async Task SpoilAsync(string text, TaskContext context) =>
            throw new PermanentTaskException("spoiled", $"{context.AgentId} said {await context.CallAsync<string>("echo", text)}.");

        [Capability("await")]
        public async Task AwaitAsync(string text, TaskContext context) => await context.WaitForAsync<string>("reply", text);

        /// <summary>Passes the rest of a list of conversations to the first one.</summary>
        [Capability("relay")]
        public async Task<string> RelayAsync(string conversations, TaskContext context) => conversations.Split(' ') is [not "" and var first, .. var rest]
            ? await context.CallAsync<string>("relay", string.Join(' ', rest), task => task.Agent = first)
            : "done";
    }
}
