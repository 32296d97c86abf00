namespace AgentNet.Storage;

/// <summary>SQL that several statements share. It must be a constant, since a <see cref="Statement"/> takes it as it is.</summary>
internal readonly record struct SqlPart(string Sql);
