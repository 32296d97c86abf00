using System.Text.Json;

namespace AgentNet.Client;

/// <summary>The body of POST /v1/tasks. Options that are not set are left out, so nodes of earlier versions accept it.</summary>
internal sealed class Submission(string capability, JsonElement? input, RemoteTaskOptions options)
{
    /// <summary>Always set, so that a repeated submission is the same task.</summary>
    public string Id { get; } = options.Id ?? Guid.NewGuid().ToString("n");

    public string Capability => capability;

    public JsonElement? Input => input;

    public string? Name => options.Name;

    public string? Agent => options.Agent;

    public string? Person => options.Person;

    public int? Priority => options.Priority;

    public IReadOnlyList<string>? Dependencies => options.Dependencies;

    public string? OnDependencyFailure => options.OnDependencyFailure?.ToString().ToLowerInvariant();

    public long? TimeoutMs => Duration.ToMilliseconds(options.Timeout);

    public int? MaxRetries => options.MaxRetries;

    public long? RetryBaseMs => Duration.ToMilliseconds(options.RetryDelay);

    public long? RetryCapMs => Duration.ToMilliseconds(options.MaxRetryDelay);

    public AgentRequirements? Requirements =>
        options is { Tags: null, VersionRange: null, Deadline: null } ? null : new(options.Tags, options.VersionRange, options.Deadline);

    public IReadOnlyDictionary<string, string>? Labels => options.Labels;

    public RemoteBudget? Budget => options.Budget;

    public string? Strategy => options.Strategy;

    public IReadOnlyList<string>? Only => options.Only;

    public DateTimeOffset? StartAt => options.StartAt;

    public IReadOnlyList<string>? Needs => options.Needs;

    public string? Region => options.Region;

    public bool? LiteralInput => options.LiteralInput ? true : null;
}

internal sealed record AgentRequirements(IReadOnlyList<string>? Tags, string? VersionRange, DateTimeOffset? Deadline);
