using System.Text.Json;
using ClusterTests.Clients;
using ClusterTests.Judging;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// Two instances on PostgreSQL get ten rolling releases of a team and one rollback, while customers write and a manager decides. The new instances
/// run beside the old ones, of which one is killed once. No thread may be lost, and each job must be done once, unless it was denied.
/// </summary>
internal sealed class ReleasesStory(Stage stage, Instances instances, DeskHistory history, DeskTraffic traffic)
{
    private const int AnswersOfPhase = 4;

    /// <summary>The releases in the order of their deployment. The rollback takes a keyed agent away.</summary>
    private static readonly int[] Deployments = [1, 2, 3, 4, 5, 6, 7, 8, 7, 9, 10];
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private Task _clients = Task.CompletedTask;

    private int Answers => history.Messages.Count(message => message.Answer is not null);

    public static async Task RunAsync(Stage stage)
    {
        using var instances = new Instances(Path.Combine(stage.Cluster.Folder, "releases"), await stage.Postgres!.CreateDatabaseAsync("releases"));
        var history = new DeskHistory();
        using var traffic = new DeskTraffic(history, instances.RunsFolder, stage.Random);
        var story = new ReleasesStory(stage, instances, history, traffic);
        try
        {
            await story.DeployAllAsync();
        }
        catch (StoryFailedException failure)
        {
            // The history often shows why the story could not go on.
            stage.Fail(failure);
        }

        story.Judge();
    }

    private async Task DeployAllAsync()
    {
        var killedAt = stage.Random.Next(Deployments.Length);
        traffic.Nodes = [Start(release: 0), Start(release: 0)];
        await Instances.UntilOneNetworkAsync(traffic.Nodes);
        _clients = traffic.RunAsync();
        await WaitForAnswersAsync();

        foreach (var (index, release) in Deployments.Index())
        {
            NodeProcess[] nodes = [.. traffic.Nodes, Start(release), Start(release)];
            await Instances.UntilOneNetworkAsync(nodes);
            traffic.Nodes = nodes;

            await RemoveOldestAsync(kills: false);
            if (index == killedAt) stage.Tell($"a kill during the update to release {release}");
            await RemoveOldestAsync(kills: index == killedAt);
            traffic.Design = ReleasedDesk.Releases[release];
        }

        traffic.End();
        await TestCluster.UntilAsync("all tasks have ended", Limit, ListOpenTasksAsync, open => _clients.IsFaulted || (_clients.IsCompleted && open == ""));
        await _clients;
    }

    private NodeProcess Start(int release) => instances.Start([.. Instances.Discovery, .. ReleasedDesk.SettingsOf(release)]);

    private async Task RemoveOldestAsync(bool kills)
    {
        var old = traffic.Nodes[0];
        if (kills)
        {
            old.Kill();
            history.NoteKill(old.ProcessId, ReleasedDesk.ReadEffects(instances.RunsFolder));
        }

        traffic.Nodes = traffic.Nodes[1..];
        old.Stop();
        await (kills ? Instances.UntilOneNetworkAsync(traffic.Nodes) : stage.ExpectEndAsync(old, exitCode: 0));
        traffic.NoteReplacement();
        await WaitForAnswersAsync();
    }

    private async Task WaitForAnswersAsync()
    {
        var goal = Answers + AnswersOfPhase;
        await TestCluster.UntilAsync($"customers have {goal} answers", Limit, () => Task.FromResult(Answers), count => count >= goal || _clients.IsCompleted);
        if (_clients.IsCompleted) await _clients;
    }

    /// <summary>Lists held tasks too, since they are pending.</summary>
    private async Task<string> ListOpenTasksAsync()
    {
        await Task.Delay(TimeSpan.FromMilliseconds(500));
        var page = await traffic.Nodes[0].Http.GetFromJsonAsync<JsonElement>("/v1/tasks?state=pending,assigned,in-progress");
        var open = page.GetProperty("tasks").Deserialize<List<SeenTask>>(JsonSerializerOptions.Web)!;
        return string.Join("; ", open.Select(task => $"{task.Id} is {task.State} {task.Problem?.Message}"));
    }

    private void Judge()
    {
        var effects = ReleasedDesk.ReadEffects(instances.RunsFolder);
        stage.Mistakes.AddRange(history.Judge(effects));

        var across = history.Messages.Count(message =>
            message.Jobs.SelectMany(job => effects[job.Number]).DistinctBy(effect => effect.Release).Count() > 1);
        stage.Expect(across >= Deployments.Length, $"only {across} answers had jobs in several releases, so the story proves little");
        stage.Tell($"{Answers} answers, {across} with jobs in several releases");
        stage.Tell($"{effects.Count} jobs done, {effects.Count(job => job.Count() > 1)} of them again");
        stage.Tell($"{history.Decisions.Count} decisions, {history.Decisions.Values.Count(decision => !decision.IsApproved)} of them denials");
    }
}
