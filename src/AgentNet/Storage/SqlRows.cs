namespace AgentNet.Storage;

/// <summary>A few rows anywhere in a <see cref="Statement"/>: <c>WITH given(id, owner) AS (VALUES {rows})</c>.</summary>
internal readonly record struct SqlRows(IEnumerable<object[]> Values);
