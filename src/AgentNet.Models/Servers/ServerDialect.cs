using AgentNet.AI.Metering;

namespace AgentNet.Models.Servers;

/// <summary>
/// How the requests that a server accepts differ from OpenAI's protocol. Answers are corrected in the same way for all servers, see <see cref="AnswerRepair"/>.
/// </summary>
/// <remarks>
/// <list type="table">
/// <listheader><term>server</term><description>limit of an answer; other differences; source</description></listheader>
/// <item><term>OpenAI, Azure</term><description>max_completion_tokens, since models that think refuse max_tokens; platform.openai.com/docs/api-reference/chat</description></item>
/// <item><term>Ollama</term><description>reads only max_tokens, and silently drops the oldest messages when they do not fit; openai/openai.go, server/prompt.go</description></item>
/// <item><term>llama.cpp, vLLM</term><description>read both; templates of Qwen and Mistral models refuse a system message that is not the first one; their chat templates</description></item>
/// <item><term>LM Studio</term><description>max_tokens; lmstudio.ai/docs/developer/openai-compat</description></item>
/// <item><term>Mistral</term><description>max_tokens; refuses every field that it does not know with 422, and ids of calls that are not nine letters or digits; openai/openai-agents-python#442, editor-code-assistant/eca#231</description></item>
/// <item><term>Gemini</term><description>reads both; version 3 refuses calls in the history without a signature; ai.google.dev/gemini-api/docs/thought-signatures</description></item>
/// </list>
/// </remarks>
internal sealed record ServerDialect
{
    public const string MaxTokens = "max_tokens";
    public const string MaxCompletionTokens = "max_completion_tokens";

    /// <summary>Any server that is not known by its address, such as one on this machine.</summary>
    public static readonly ServerDialect Other = new();

    public static readonly ServerDialect OpenAI = new() { OutputLimit = MaxCompletionTokens, IsOriginal = true, HasResponses = true };

    /// <summary>Microsoft Foundry, which serves OpenAI's models and those of others.</summary>
    public static readonly ServerDialect Foundry = new() { HasResponses = true };

    public static readonly ServerDialect Mistral = new() { RefusesUnknownFields = true };

    public static readonly ServerDialect Gemini = new() { NeedsSignatures = true };

    /// <summary>The field that limits the tokens of an answer.</summary>
    public string OutputLimit { get; private init; } = MaxTokens;

    /// <summary>Whether the server is OpenAI's own, so that requests and answers need no correction.</summary>
    public bool IsOriginal { get; private init; }

    /// <summary>
    /// Whether the Responses API is tried first. Local servers offer it too, but translate it to chat completions, which they support best.
    /// </summary>
    public bool HasResponses { get; private init; }

    public bool RefusesUnknownFields { get; private init; }

    public bool NeedsSignatures { get; private init; }

    public static ServerDialect Of(Uri endpoint) => Provider.Of(endpoint)?.Dialect switch
    {
        RequestDialect.OpenAI => OpenAI,
        RequestDialect.Mistral => Mistral,
        RequestDialect.Gemini => Gemini,
        _ when endpoint.Host.EndsWith(".azure.com", StringComparison.OrdinalIgnoreCase)
            && endpoint.AbsolutePath.TrimEnd('/').EndsWith("/openai/v1", StringComparison.Ordinal) => Foundry,
        _ => Other,
    };
}
