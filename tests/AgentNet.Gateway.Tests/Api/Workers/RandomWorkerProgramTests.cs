using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.AI.Exchanges;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace AgentNet.Gateway.Tests.Workers;

/// <summary>
/// Runs random programs in the modules for Python and JavaScript, while their workers are stopped and killed. AGENTNET_PROGRAMS=500 runs more of them in
/// each language, and AGENTNET_SEED names the first one.
/// </summary>
[Trait("Speed", "Slow")]
[NotUnder(Profile.SecondTenant, "Workers belong to the whole network.")]
public sealed class RandomWorkerProgramTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const int ProgramsAtOnce = 15;

    // The runner takes a test of over three minutes for one that hangs.
    private const int ProgramsPerTest = 45;

    private readonly Node _node = new();
    private readonly TemporaryFolder _notes = new();
    private readonly List<ModuleProcess> _workers = [];
    private readonly ConcurrentDictionary<string, bool> _killed = [];
    private int _held;
    private int _attempts;

    public static IEnumerable<object[]> Seeds =>
        from seeds in Enumerable.Range(Read("AGENTNET_SEED", 0), Read("AGENTNET_PROGRAMS", ProgramsAtOnce)).Chunk(ProgramsPerTest)
        from language in (string[])["python", "javascript"]
        select new object[] { language, seeds[0], seeds.Length };

    public Task InitializeAsync() => _node.InitializeAsync();

    public async Task DisposeAsync()
    {
        _workers.ForEach(worker => worker.Dispose());
        await _node.DisposeAsync();
        _notes.Dispose();
    }

    [TheoryIf(Has.Unix | Has.Python | Has.Node)]
    [MemberData(nameof(Seeds))]
    public async Task No_effect_is_repeated_or_left_out_and_no_decision_changes_unless_the_task_is_held(string language, int firstSeed, int count)
    {
        var faults = new ConcurrentBag<string>();
        await StartWorkerAsync(language);
        var programs = Parallel.ForAsync(firstSeed, firstSeed + count, new ParallelOptions { MaxDegreeOfParallelism = ProgramsAtOnce }, async (seed, _) =>
        {
            if ((await RunAsync(seed)).FirstOrDefault() is { } fault) faults.Add($"seed {seed}: {fault}");
        });

        await Task.WhenAll(programs, ReplaceWorkersAsync(language, programs, times: 2 + (count / 4)));

        output.WriteLine($"{count} programs, {_attempts} attempts, {_held} held, {_workers.Count} workers, {_killed.Count} killed");
        faults.ShouldBeEmpty(string.Join('\n', faults.Order(StringComparer.Ordinal)));
    }

    private static int Read(string variable, int otherwise) =>
        Environment.GetEnvironmentVariable(variable) is { } value ? int.Parse(value, CultureInfo.InvariantCulture) : otherwise;

    private async Task<IEnumerable<string>> RunAsync(int seed)
    {
        var (id, program) = ($"program-{seed}", new WorkerProgram(seed));
        var submission = new { id, capability = "program", input = new { program = id, part = program.Main } };
        await Wait.UntilAsync(() => _node.SendAsync("/v1/tasks", submission), answer => answer["id"] is not null);
        await Task.WhenAll(program.Signals.Select(async signal =>
        {
            await Task.Delay(signal.Time);
            await _node.SendAsync($"/v1/signals/{signal.Name}/{id}", "1");
        }));

        // A parent waits for a held sub-task forever.
        var (task, _) = await Wait.UntilAsync(
            async () => (Task: await FindHeldAsync(id) ?? await _node.SendAsync($"/v1/tasks/{id}?wait=1"), Log: FindLog(id)),
            seen => $"{seen.Task["state"]}" is "completed" or "failed" || (bool?)seen.Task["isHeld"] == true,
            TimeSpan.FromMinutes(2));

        Interlocked.Add(ref _attempts, (int)task["attempt"]!);
        if (task["result"] is JsonObject result)
        {
            var written = File.ReadLines(_notes[id]).Select(line => JsonSerializer.Deserialize<WorkerProgram.Note>(line, JsonSerializerOptions.Web)!);
            return WorkerProgram.FindFaults([.. written, .. _node.Effects.Where(call => call.Program == id).Select(call => call.Note)], result, _killed.Keys);
        }

        Interlocked.Increment(ref _held);
        var problem = $"{task["problem"]?["message"]}";
        return program.HasEqualCalls && problem.EndsWith("(uses-ambiguous)", StringComparison.Ordinal) ? [] : [$"the task is {task["state"]}: {problem}"];
    }

    private async Task<JsonNode?> FindHeldAsync(string id) => (await _node.SendAsync("/v1/tasks?held=true"))["tasks"]!.AsArray()
        .FirstOrDefault(held => $"{held!["id"]}.".StartsWith($"{id}.", StringComparison.Ordinal));

    private string FindLog(string id) => string.Join('\n', _workers[^1].Output.Split('\n').Where(line => line.Split(' ', '.')[0] == id));

    private async Task StartWorkerAsync(string language)
    {
        var id = $"program-{_workers.Count}";
        _workers.Add(new ModuleProcess(language, "programs", _node.Url, _notes.Path, id));
        await Wait.UntilAsync(async () => (Agent: await _node.SendAsync($"/v1/agents/{id}"), _workers[^1].Output), worker => worker.Agent["id"] is not null);
    }

    /// <summary>Replaces the worker every few seconds. Each second one is killed, and the others are asked to stop.</summary>
    private async Task ReplaceWorkersAsync(string language, Task programs, int times)
    {
        while (_workers.Count <= times && await Task.WhenAny(programs, Task.Delay(Random.Shared.Next(500, 3000))) != programs)
        {
            var (id, worker, kills) = ($"program-{_workers.Count - 1}", _workers[^1], _workers.Count % 2 == 0);
            await StartWorkerAsync(language);
            worker.HasExited.ShouldBeFalse(worker.Output);
            if (kills) _killed[id] = true;
            await worker.SignalAsync(kills ? "KILL" : "TERM");
            await worker.UntilExitedAsync();
            await _node.RemoveAsync(id);
        }
    }

    /// <summary>Has the capabilities that the programs call. Short delays let a task sleep here.</summary>
    private sealed class Node : WorkerNode
    {
        public ConcurrentQueue<(string Program, WorkerProgram.Note Note)> Effects { get; } = [];

        protected override (string Key, string Value)[] MoreSettings =>
        [
            ("AgentNet:Defaults", TestDefaults.Newest),
            ("AgentNet:Tasks:MaxRetries", "100"), ("AgentNet:Tasks:MaxRetryDelay", "10ms"), ("AgentNet:Tasks:MaxCrashes", "99"),
        ];

        /// <summary>Removes a worker that has ended, and ends its leases, which would take 20 s.</summary>
        public async Task RemoveAsync(string worker)
        {
            using var network = Tenant.UseAll();
            await Services.GetRequiredService<AgentNet.Workers.WorkerClient>().LeaveAsync(worker);
            var coordinator = Services.GetRequiredService<IRequiredActor<Coordinator>>().ActorRef;
            var open = await coordinator.Ask<TasksFound>(new FindTasks { States = { TaskState.Assigned, TaskState.InProgress }, Limit = 1000 });
            foreach (var task in open.Tasks.Where(task => task.Attempts[^1].AgentId == worker))
            {
                var attempt = new AttemptId { TaskId = task.Request.Id, Token = task.Attempts[^1].Token };
                coordinator.Tell(new AttemptRejected { Attempt = attempt, IsStopped = true, Problem = new Problem("worker-ended", "It was killed.") });
            }
        }

        protected override void AddMore(AgentNetBuilder net) => net
            .AddAgent("actor", "effect", (Effect effect) =>
            {
                var result = $"{Guid.NewGuid()}";
                Effects.Enqueue((effect.Program, new WorkerProgram.Note(effect.Seen, effect.Place, result)));
                return result;
            })
            .AddAgent("dispenser", "ticket", (string _) => $"{Guid.NewGuid()}")
            .Services.AddSingleton(new HistoryTimes { LongestWaitInPlace = TimeSpan.FromMilliseconds(200) });
    }

    private sealed record Effect(string Program, string Place, Dictionary<string, string> Seen);
}
