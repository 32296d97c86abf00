using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.Node.Updates;
using AgentNet.People;

namespace AgentNet.Testing.Tests.Updates;

/// <summary>What `agentnet check` says about a build, compared with what happens afterwards.</summary>
internal sealed class UpdateForecast(CheckReport report, Assistant assistant)
{
    private readonly Dictionary<string, Forecast> _byId = report.Verdicts.ToDictionary(verdict => verdict.Id, verdict => verdict.Forecast);
    private readonly Dictionary<string, bool> _isApproved = [];
    private bool _isCompared;

    /// <summary>Call it before any attempt has run the present design.</summary>
    public static async Task<UpdateForecast> MakeAsync(TestNetwork network, Assistant assistant)
    {
        assistant.Attempts.Clear();
        var build = assistant.Copy();
        var report = await UpdateCheck.RunAsync(network.Services, program => program.AddAgentNet(net => build.AddTo(net, addsAllKeyed: true)));

        build.Effects.ShouldBeEmpty("The check has run a tool.");
        report.Verdicts.Where(verdict => verdict.Forecast is not (Forecast.GoesOn or Forecast.Rebuilt or Forecast.Held))
            .ShouldBeEmpty("The check forecasts what no update does.");
        return new UpdateForecast(report, assistant);
    }

    public void NoteAnswer(OpenQuestion question, bool isYes) => _isApproved[question.TaskId!] = isYes && _isApproved.GetValueOrDefault(question.TaskId!, true);

    /// <param name="held">The ids of the tasks that are held, after all open questions were answered.</param>
    public void Compare(IReadOnlyCollection<string> held)
    {
        held.Where(id => _byId.GetValueOrDefault(id) != Forecast.Held).ShouldBeEmpty($"These tasks are held against the forecast:\n{this}");

        // Later questions are about calls that began after the update.
        if (Interlocked.Exchange(ref _isCompared, true)) return;

        // A call that cannot run holds its task only if it is approved.
        _isApproved.Where(task => task.Value && _byId.GetValueOrDefault(task.Key) == Forecast.Held).Select(task => task.Key).Except(held)
            .ShouldBeEmpty($"These tasks go on against the forecast:\n{this}");

        // Only the first attempt in a thread finds the session that the check has seen.
        foreach (var first in assistant.Attempts.DistinctBy(attempt => AgentId.IsConversation(attempt.AgentId) ? attempt.AgentId : attempt.TaskId))
        {
            var forecast = _byId.GetValueOrDefault(first.TaskId, _byId.GetValueOrDefault(first.AgentId));
            var happened = first.Turn.Update is { IsRebuilt: true } or { IsHandedOver: true } ? Forecast.Rebuilt : Forecast.GoesOn;
            if (forecast != Forecast.Held) happened.ShouldBe(forecast, $"Task {first.TaskId} of {first.AgentId} contradicts the forecast:\n{this}");
        }
    }

    public override string ToString() => string.Join('\n', report.Verdicts);
}
