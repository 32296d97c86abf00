using System.Diagnostics.Metrics;
using AgentNet.Common;
using AgentNet.Telemetry;

namespace AgentNet.Node.Fitness;

/// <summary>Each node reports all nodes, since a sick one may not answer Prometheus. That has a label "node" of its own in Kubernetes.</summary>
internal sealed class FitnessMetrics(NodeFitness fitness, IMeterFactory meters)
{
    public void Publish()
    {
        var meter = meters.Create(AgentNetMetrics.Name);
        Add("agentnet.member.sick", ReadSick, "{node}", "1 for each node that has a lasting symptom, or still rests after one.");
        Add("agentnet.writer.failing", ReadWriters, "{writer}", "1 for each background writer that has failed for 30 s.");

        // Without a zero, a healthy cluster would look like one whose metrics are missing.
        void Add(string name, Func<IEnumerable<Measurement<long>>> read, string unit, string description) =>
            meter.CreateObservableGauge(name, () => read().DefaultIfEmpty(new Measurement<long>(0)), unit, description);
    }

    private IEnumerable<Measurement<long>> ReadSick() =>
        from node in fitness.View.Nodes
        where node.Report.IsSick || node.Report.IsUnfit
        select new Measurement<long>(1, new("member", node.Name), new("reason", JsonNamingPolicy.KebabCaseLower.ConvertName($"{node.Report.Symptom}")));

    private IEnumerable<Measurement<long>> ReadWriters() =>
        from node in fitness.View.Nodes
        from writer in node.Report.Writers
        select new Measurement<long>(1, new("member", node.Name), new("writer", writer.Name));
}
