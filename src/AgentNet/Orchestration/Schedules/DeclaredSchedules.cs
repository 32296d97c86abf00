using System.Reflection;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Schedules;

namespace AgentNet.Orchestration.Schedules;

/// <summary>The schedules that a program has in its code and settings.</summary>
internal static class DeclaredSchedules
{
    /// <summary>Reads the schedules of a method.</summary>
    /// <exception cref="ArgumentException">One of them cannot work.</exception>
    public static IEnumerable<KeyValuePair<string, Schedule>> Of(MethodInfo method, string capability)
    {
        foreach (var declared in method.GetCustomAttributes<ScheduleAttribute>())
        {
            var name = declared.Name == "" ? capability : declared.Name;
            Schedule schedule;
            try
            {
                var task = new TaskRequest { Capability = capability, Input = declared.Input == "null" ? null : Payload.FromObject(JsonNode.Parse(declared.Input)) };
                schedule = ScheduleClient.Normalize(name, new Schedule { Times = declared.Times, Zone = declared.Zone, Missed = declared.Missed, Overlap = declared.Overlap, Task = task });
            }
            catch (Exception wrong) when (wrong is AgentNetException or JsonException)
            {
                throw new ArgumentException($"The schedule of '{capability}' cannot work: {wrong.Message}", wrong);
            }

            yield return KeyValuePair.Create(name, schedule);
        }
    }

    /// <summary>Returns all schedules of a program by their names. Settings override the code.</summary>
    public static Dictionary<string, Schedule> Of(AgentCatalog catalog, AgentNetOptions options)
    {
        var all = new Dictionary<string, Schedule>();
        foreach (var (name, schedule) in catalog.Agents.SelectMany(agent => agent.Schedules))
        {
            if (!all.TryAdd(name, schedule.Clone()) && !all[name].Equals(schedule))
                throw new AgentNetException("invalid-schedule", $"The code has two schedules '{name}'. Give one of them another name: [Schedule(\"{schedule.Times}\", Name = \"...\")].");
        }

        foreach (var (name, settings) in options.Schedules)
        {
            settings.Override(all.TryGetValue(name, out var known) ? known : all[name] = new Schedule { Task = new TaskRequest() });
            var missing = all[name].Times == "" ? "Cron" : all[name].Task.Capability == "" ? "Capability" : null;
            if (missing is not null) throw new AgentNetException("invalid-setting", $"AgentNet:Schedules:{name} has no {missing}. Set it, such as AgentNet:Schedules:{name}:{(missing == "Cron" ? "Cron=0 7 * * *" : "Capability=report")}.");

            all[name] = ScheduleClient.Normalize(name, all[name]);
        }

        foreach (var schedule in all.Values) schedule.Service = options.Service;
        return all;
    }
}
