using AgentNet;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace Aged;

/// <summary>The cost of each request, page and job on one store.</summary>
internal sealed class Measurement(IStore store, int days)
{
    // The cheapest try counts, since the node does other things meanwhile. Each uses another person.
    private const int Tries = 3;

    public List<Row> Rows { get; } = [];

    public List<string> Failures { get; } = [];

    private static IEnumerable<Type> Jobs => AppDomain.CurrentDomain.GetAssemblies()
        .Where(assembly => assembly.FullName!.StartsWith(nameof(AgentNet), StringComparison.Ordinal))
        .SelectMany(assembly => assembly.GetTypes()).Where(type => type.IsClass && type.IsAssignableTo(typeof(ILeaderJob))).OrderBy(type => type.Name);

    public async Task RunAsync(List<Request> requests)
    {
        // The first start finds a store like that of an earlier version, and catches up.
        await using (var first = await ShopNode.StartAsync(store))
        {
            await first.Get<TaskStore>().CompleteIndexAsync();
            foreach (var job in FindJobs(first)) await job.RunAsync(default);

            // The newest 10,000 entries of the journal are read again until they are 30 s old, and the younger store has fewer.
            await Task.Delay(TimeSpan.FromSeconds(31));
            await first.Get<ConversationStore>().CatchUpAsync(default);
        }

        await store.SettleAsync();
        await store.TakeCostAsync();
        await using var node = await ShopNode.StartAsync(store);
        Rows.Add(new Row("the start of a node", await store.TakeCostAsync(), Writes: true, MayGrow: false));

        await using var pages = await Pages.CreateAsync(node);
        foreach (var request in requests.Where(request => !request.IsSkipped))
        {
            await MeasureAsync($"{request}", RunAsync, writes: request.Method is not ("GET" or "PAGE"), request.MayGrow);

            Task RunAsync(int number) => request.Method == "PAGE" ? pages.RenderAsync(node.Fill(request.Path, number)) : node.SendAsync(request, number);
        }

        var skipped = requests.Where(request => request.IsSkipped).Select(request => $"{request.Method} {request.Path}").ToList();
        Failures.AddRange(node.Unused.Concat(pages.Unused).Except(skipped).Select(unused => $"{unused}: requests.txt has no line for it."));
        await MeasureJobsAsync(node);
    }

    private static IEnumerable<ILeaderJob> FindJobs(ShopNode node) =>
        Jobs.Select(type => (ILeaderJob)node.Services.GetRequiredService(type)).Where(job => job.Interval is not null);

    private async Task MeasureJobsAsync(ShopNode node)
    {
        foreach (var job in FindJobs(node)) await MeasureAsync($"the job {job.GetType().Name}", _ => job.RunAsync(default));

        // The coordinator does these itself.
        var (tasks, now) = (node.Get<TaskStore>(), DateTimeOffset.UtcNow);
        await MeasureAsync("storing a task that has ended", _ => StoreTaskAsync(), writes: true);
        await MeasureAsync("the poll for sleeping tasks that are due", _ => tasks.FindSleepersAsync(new(now.ToUnixTimeMilliseconds(), 1000, [], [])));
        await MeasureAsync("the retention, with nothing to delete", _ => tasks.DeleteAsync(now - DayCopier.Age - TimeSpan.FromDays(1)));

        // The first cleanup that deletes reads the sleeping tasks once, to find what they depend on.
        var afterFirstDay = now - DayCopier.Age + TimeSpan.FromHours(1);
        await MeasureAsync("the retention, with a day to delete", day => tasks.DeleteAsync(afterFirstDay + (day * DayCopier.Age / (days - 1))));

        async Task StoreTaskAsync()
        {
            var submitted = await node.Get<TaskClient>().SubmitAsync(new TaskRequest { Capability = "mail", Input = Payload.FromObject("x") });
            await Wait.UntilAsync(() => tasks.FindAsync(submitted.Id), task => task is not null);
        }
    }

    private async Task MeasureAsync(string name, Func<int, Task> act, bool writes = false, bool mayGrow = false)
    {
        var costs = new List<Cost>();
        try
        {
            await store.TakeCostAsync();
            for (var number = 0; number < Tries; number++)
            {
                await act(number);
                costs.Add(await store.TakeCostAsync());
            }

            Rows.Add(new Row(name, costs.MinBy(cost => cost.Work)! with { Statements = costs.Min(cost => cost.Statements) }, writes, mayGrow));
        }
        catch (Exception failure)
        {
            Failures.Add($"{name}: {failure.Message}");
        }
    }
}
