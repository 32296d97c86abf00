using AgentNet.Messages;
using AgentNet.Schedules;
using LinqToDB.Mapping;

namespace AgentNet.Orchestration.Schedules;

/// <summary>A schedule in the store. Clients and programs write the definition, and only the <see cref="ScheduleManager"/> writes how far it has come.</summary>
[Table("schedules")]
internal sealed record ScheduleRow
{
    /// <summary>The name with its tenant, such as acme~morning-report.</summary>
    [PrimaryKey, Column("id")] public string Id { get; init; } = "";
    [Column("tenant")] public string Tenant { get; init; } = "";

    /// <summary>See <see cref="Schedule.Service"/>.</summary>
    [Column("service")] public string Service { get; init; } = "";

    /// <summary>Grows with each change of the definition. Progress that was made with an earlier definition is not stored.</summary>
    [Column("revision")] public long Revision { get; init; }
    [Column("is_paused")] public long IsPaused { get; init; }

    /// <summary>The <see cref="Schedule"/>.</summary>
    [Column("definition")] public byte[] Definition { get; init; } = [];

    /// <summary>The first due time that was not handled yet, in milliseconds; 0 if there is none.</summary>
    [Column("next_at")] public long NextAt { get; init; }

    /// <summary>The last due time that was handled.</summary>
    [Column("last_at")] public long LastAt { get; init; }
    [Column("last_task")] public string LastTask { get; init; } = "";

    /// <summary>The number of tasks in a row that have failed or were refused, without the last task.</summary>
    [Column("failures")] public long Failures { get; init; }

    /// <summary>The <see cref="Messages.Problem"/> because of which the last due time has no task; empty if it has one.</summary>
    [Column("problem")] public byte[] Problem { get; init; } = [];

    public Schedule Read() => Schedule.Parser.ParseFrom(Definition);
}
