using System.Data.Common;
using AgentNet.Agents;
using AgentNet.Common.Settings;
using AgentNet.Messages;
using AgentNet.Orchestration.Schedules;
using AgentNet.Signals;
using AgentNet.Storage;

namespace AgentNet.Node.Updates;

/// <summary>Checks the tasks that schedules and triggers will submit after the update.</summary>
internal sealed class FutureWorkCheck(Forecaster forecaster, ScheduleStore store, AgentCatalog catalog, AgentNetOptions options)
{
    public async Task<List<Verdict>> CheckAsync(CancellationToken cancellationToken)
    {
        List<Verdict?> verdicts = [];
        foreach (var (name, trigger) in options.Triggers) verdicts.Add(await CheckTriggerAsync(name, trigger, cancellationToken));

        // Those that the running build has declared are replaced by the ones of this build.
        var schedules = DeclaredSchedules.Of(catalog, options);
        foreach (var (name, schedule) in schedules)
            if (options.Schedules.GetValueOrDefault(name) is { Text: null, Input: { Count: > 0 } fields })
                schedule.Task.Input = Payload.FromObject(await SettingsInput.FitAsync(fields, () => Task.FromResult(SchemaOf(schedule.Task.Capability) ?? "")));
        try
        {
            foreach (var row in await store.FindAllAsync(tenant: "", cancellationToken))
                if (row.Service != options.Service) schedules[row.Id] = row.Read();
        }
        catch (DbException)
        {
            verdicts.Add(Describe(Verdict.Schedule, "all", "the store").AsUnexamined("Schedules cannot be read. Stores of the first releases have none."));
        }

        foreach (var (id, schedule) in schedules)
        {
            var verdict = await forecaster.CheckTaskAsync(new TaskInfo { Request = new TaskRequest(schedule.Task) { Id = id } }, () => { }, cancellationToken);
            verdicts.Add(verdict is null ? null : verdict with { Kind = Verdict.Schedule });
        }

        return [.. verdicts.OfType<Verdict>()];
    }

    private static Verdict Describe(string kind, string id, string name) => new(id, IsThread: false, name, Forecast.GoesOn) { Kind = kind };

    private string? SchemaOf(string capability) =>
        catalog.Agents.Select(agent => agent.Find(capability)).FirstOrDefault(found => found is not null)?.InputSchema.Text;

    /// <summary>The input comes from a signal, so only a changed schema is a reason for doubt.</summary>
    private async Task<Verdict?> CheckTriggerAsync(string name, TriggerOptions trigger, CancellationToken cancellationToken)
    {
        var verdict = Describe(Verdict.Trigger, name, trigger.Capability ?? trigger.Workflow!);
        if (trigger.Capability is not { } capability) return verdict.AsUnexamined("The stages of a trigger's workflow are checked only once a run has begun.");
        if (forecaster.HasLost(capability))
            return verdict.As(Forecast.Stranded, $"This build does not offer '{capability}'. Change AgentNet:Triggers:{name}.", "unknown-capability");
        if (SchemaOf(capability) is not { } schema) return null;

        var required = (AgentJson.TryParse(schema) as JsonObject)?["required"] as JsonArray ?? [];
        if (trigger.Input.Count > 0 && required.Select(one => $"{one}").Except(trigger.Input.Keys, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } missing)
            return verdict.As(Forecast.Fails, $"'{capability}' needs '{missing}', which AgentNet:Triggers:{name}:Input lacks.", "schema-violation");

        return await forecaster.HasInputChangedAsync(capability, schema, cancellationToken)
            ? verdict.AsUnexamined($"The input of '{capability}' has changed, and the check does not know the signals that will fill it.")
            : verdict;
    }
}
