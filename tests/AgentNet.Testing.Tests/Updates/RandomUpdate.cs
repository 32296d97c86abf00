using System.Text.Json;
using System.Text.RegularExpressions;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Retries;
using AgentNet.Tasks;
using Microsoft.Extensions.AI;

namespace AgentNet.Testing.Tests.Updates;

/// <summary>Gives an assistant threads and waiting answers, updates it, and judges by what customers and approvers see.</summary>
internal sealed class RandomUpdate(int seed)
{
    private static readonly string[] People = ["ada", "bob", "cy"];

    private readonly Random _random = new(seed);
    private readonly List<string> _story = [];
    private readonly List<(string Person, string Word, TestTask<string> Task)> _sent = [];
    private readonly Dictionary<int, bool> _decisions = [];
    private readonly Dictionary<int, JsonElement> _shown = [];
    private readonly HashSet<string> _held = [];
    private Assistant _assistant = null!;
    private TestNetwork _network = null!;
    private UpdateForecast _forecast = null!;
    private bool _mayHold;
    private int _dropped;
    private int _lastJob = 1000;

    /// <summary>The answers that were open during the update.</summary>
    public int Open { get; private set; }

    public int Held => _held.Count;

    public async Task RunAsync()
    {
        var first = Design.Create(_random);
        _assistant = new Assistant(first);
        _story.Add($"{first}");
        var defaults = _random.Pick([TestDefaults.Oldest, "0.3", TestDefaults.Newest, TestDefaults.Newest]);
        var options = new TestNetworkOptions { Settings = { ["AgentNet:Defaults"] = defaults } };
        await using var network = _network = await TestNetwork.StartAsync(net => _assistant.AddTo(net, addsAllKeyed: true), options);
        try
        {
            await BeginThreadsAsync();
            await UpdateAsync();
            if (_random.Next(2) == 0) await CheckHistoryAsync(_random.Pick(People));
            await AnswerAsync();

            if (_random.Next(3) == 0) await RollBackAsync(first);
            for (var round = 0; await AnswerAsync(); round++) round.ShouldBeLessThan(20, "The questions do not end.");
            await CheckAsync();
        }
        catch (Exception error)
        {
            throw new InvalidOperationException($"Seed {seed}: {error.Message}\n{string.Join('\n', _story)}\n{network.Timeline}", error);
        }
    }

    /// <summary>Ada's thread is idle, Bob's second answer waits, and so do Cy's first one and a task without a thread.</summary>
    private async Task BeginThreadsAsync()
    {
        await SendAsync("ada", jobs: 1);
        await SendAsync("bob", jobs: _random.Next(2));
        foreach (var person in (string[])["bob", "cy", ""]) await SendAsync(person, jobs: 3);
        if (_random.Next(3) == 0) await SendAsync("bob", jobs: 0);
        foreach (var (_, _, task) in _sent) Open += (await task.GetAsync()).EndedAt == 0 ? 1 : 0;
    }

    private Task UpdateAsync()
    {
        var design = _assistant.Design;
        for (var count = _random.Next(1, 4); count > 0; count--)
        {
            var edit = _random.Pick(Edit.All);
            design = edit.Apply(design, _random);
            _mayHold |= edit.MayHold;
            _story.Add($"{edit.Name}: {design}");
        }

        // A call with another value is another call, so only the note keeps the model from making it.
        if (design.Tools.Any(tool => tool.Order == typeof(Orders.WithRenamedKind)))
            design = design with { Members = design.Members.ConvertAll(member => member with { IsForgetful = false }) };
        return DeployAsync(design);
    }

    private Task RollBackAsync(Design first)
    {
        // The first release knows no later parameter.
        _mayHold |= _assistant.Design.Tools
            .Any(tool => !first.Tools.Any(old => old.Id == tool.Id && old.Order == tool.Order && old.Parameters.SequenceEqual(tool.Parameters)));

        // A keyed member hands over no call of a tool that it loses.
        _mayHold |= _assistant.Design.Members.Exists(member => member.IsKeyed && member.Tools.Exists(tool => !HadTool(member, tool)));
        _story.Add("roll back");
        return DeployAsync(first);

        bool HadTool(Design.Member member, Design.Tool tool) => first.Members.Exists(old => old.Id == member.Id && old.Tools.Exists(own => own.Id == tool.Id));
    }

    private async Task DeployAsync(Design design)
    {
        await _network.AdvanceAsync(TimeSpan.FromMinutes(5));
        _assistant.Deploy(design);
        _forecast = await UpdateForecast.MakeAsync(_network, _assistant);
    }

    /// <summary>The first job needs no approval, and the others do.</summary>
    private async Task<TestTask<string>> SendAsync(string person, int jobs)
    {
        var tools = _random.Pick(_assistant.Design.Members).Tools;
        var word = $"word{_sent.Count}";
        var text = string.Join(' ', Enumerable.Range(0, jobs).Select(index => $"{tools[Math.Min(index, 1)].Id}:{++_lastJob}").Prepend(word));
        _story.Add($"{person}: {text}");
        using var scope = CurrentPerson.Use(person == "" ? "dee" : person);
        var sent = await _network.SubmitAsync<string>("desk", text, task => task.Agent = person == "" ? "" : "desk@main");
        _sent.Add((person, word, sent));
        return sent;
    }

    /// <summary>Answers the open questions, and drops the calls for which tasks are held. Returns false if nothing was open.</summary>
    private async Task<bool> AnswerAsync()
    {
        var inbox = _network.Services.GetRequiredService<InboxClient>();
        var questions = await inbox.GetAsync();
        foreach (var question in questions)
        {
            var job = int.Parse(Regex.Match(question.Text, @"\b1\d{3}\b").Value);
            (_decisions.TryAdd(job, _random.Next(4) > 0) || _dropped > 0).ShouldBeTrue($"A person has to decide about job {job} twice.");
            _shown[job] = question.Call!.Arguments;
            _story.Add($"{question.Text} {_decisions[job]}");
            _forecast.NoteAnswer(question, _decisions[job]);
            await inbox.AnswerAsync(question.Id, _decisions[job] ? "yes" : "no");
            await _network.AdvanceAsync(TimeSpan.FromMinutes(1));
        }

        var held = await _network.Services.GetRequiredService<TaskClient>().FindAsync(new FindTasks { Held = true, Limit = 100 });
        _forecast.Compare([.. held.Select(task => task.Request.Id)]);
        foreach (var task in held)
        {
            _story.Add($"held: {task.Problem.Message}");
            _mayHold.ShouldBeTrue("A task is held, although the functions of its calls still exist.");
            _dropped++;
            _held.Add(task.Request.ParentId == "" ? task.Request.Id : task.Request.ParentId);
            await _network.Services.GetRequiredService<RetryClient>().RetryAsync(task.Request.Id, new RetryOptions { Again = true, Confirm = true });
            await _network.AdvanceAsync(TimeSpan.FromMinutes(1));
        }

        return questions.Count + held.Count > 0;
    }

    private async Task CheckHistoryAsync(string person)
    {
        List<string> words = [];
        foreach (var (_, word, task) in _sent.Where(sent => sent.Person == person))
            if ((await task.GetAsync()).State == TaskState.Completed) words.Add(word);

        var answer = await (await SendAsync(person, jobs: 0)).ResultAsync();
        foreach (var word in words) answer.ShouldContain($" {word} ", customMessage: $"The thread of {person} has lost a message.");
    }

    private async Task CheckAsync()
    {
        foreach (var (_, _, task) in _sent) await task.ResultAsync();
        foreach (var person in People) await CheckHistoryAsync(person);

        var effects = _assistant.Effects.ToLookup(effect => effect.Job, effect => effect.IsGuarded);
        effects.Where(job => job.Count() > 1).Select(job => job.Key).ShouldBeEmpty("These jobs were done twice.");
        effects.Where(job => !_decisions.GetValueOrDefault(job.Key, !job.First())).Select(job => job.Key).ShouldBeEmpty("These jobs were not approved.");
        _decisions.Count(job => job.Value && !effects.Contains(job.Key)).ShouldBeLessThanOrEqualTo(_dropped, "An approval is lost.");

        // A dropped call is made anew, and may need no approval by then.
        foreach (var (job, shown) in _shown.Where(job => effects[job.Key].Any(isGuarded => isGuarded || _dropped == 0)))
        {
            var approved = Flatten(shown).Where(value => value.StartsWith(".order") || value.StartsWith(".currency")).ToList();
            approved.Count.ShouldBeGreaterThanOrEqualTo(8, $"The approver of job {job} has not seen all values.");
            approved.Except(Flatten(_assistant.Received[job])).ShouldBeEmpty($"Job {job} has run without these approved values.");
        }

        await CheckTranscriptsAsync();
    }

    private static IEnumerable<string> Flatten(JsonElement value, string path = "") => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().SelectMany(field => Flatten(field.Value, $"{path}.{field.Name}")),
        JsonValueKind.Array => value.EnumerateArray().SelectMany((item, index) => Flatten(item, $"{path}[{index}]")),
        _ => [$"{path}={value}"],
    };

    private async Task CheckTranscriptsAsync()
    {
        foreach (var person in People)
        {
            using var scope = CurrentPerson.Use(person);
            var page = await _network.Services.GetRequiredService<TranscriptClient>().GetAsync("desk@main");
            page.SelectMany(exchange => exchange.Calls.All).Where(call => call.Result is null && !call.Content.Name.StartsWith("handoff"))
                .Select(call => call.Content.Name).ShouldBeEmpty($"The thread of {person} shows calls without results.");
        }
    }
}
