using System.Collections.Concurrent;

namespace AgentNet;

/// <summary>The options of <c>MapAgentChat</c>.</summary>
public sealed class AgentChatOptions
{
    /// <summary>The limits of the answer to each message. The budget of a token applies too.</summary>
    public BudgetLimits? Budget { get; set; }

    /// <summary>Whether visitors can chat without a login. A cookie gives each of them their own threads.</summary>
    public bool AllowGuests { get; set; }

    /// <summary>Whether users see the reasoning of the model.</summary>
    public bool ShowReasoning { get; set; } = true;

    /// <summary>Whether users see the calls of tools, with their arguments and results.</summary>
    public bool ShowToolCalls { get; set; } = true;

    /// <summary>Whether the agent gets the context and state of AG-UI, and the data parts of the AI SDK, as a text file of the message.</summary>
    public bool AttachPageContext { get; set; }

    /// <summary>Whether AG-UI sends the custom event "exchange". Early clients for .NET fail on every custom event.</summary>
    public bool SendCustomEvents { get; set; } = true;

    /// <summary>The major version of the npm package "ai" that the page uses: 6 or 7. Version 6 cannot take text back.</summary>
    public int AiSdkVersion { get; set; } = 7;

    /// <summary>The maximum number of characters of a message.</summary>
    public int MaxTextLength { get; set; } = 32_000;

    /// <summary>The maximum number of bytes of a request, without the files of earlier messages.</summary>
    public int MaxRequestSize { get; set; } = 30_000_000;

    /// <summary>The number of bytes that a request may have beyond that, for the files of earlier messages. Most clients send these each time.</summary>
    public int MaxHistorySize { get; set; } = 500_000_000;

    /// <summary>The ignored fields of requests that the log has named already.</summary>
    internal ConcurrentDictionary<string, bool> ReportedFields { get; } = [];

    internal void Validate()
    {
        if (AiSdkVersion is not (6 or 7)) throw new ArgumentException($"AiSdkVersion is {AiSdkVersion}. Use 6 or 7.");
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxTextLength);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxRequestSize);
        ArgumentOutOfRangeException.ThrowIfNegative(MaxHistorySize);
        if (Budget is { } budget && (budget.Tokens < 0 || budget.Cost < 0 || budget.Depth < 0 || budget.Time < TimeSpan.Zero))
            throw new ArgumentException("A part of Budget is negative. Leave out limits that you do not need.");
    }
}
