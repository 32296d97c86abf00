using System.ComponentModel.DataAnnotations;

namespace AgentNet.ReadyAgents.Models;

/// <summary>
/// A language model: an entry of the configuration section "Models". Agents refer to it by its key. Agents that name no model use
/// "default".
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ModelOptions
{
    public const string Section = "Models";
    public const string Default = "default";

    internal const string Anthropic = "anthropic";
    internal const string Gemini = "gemini";

    /// <summary>
    /// The address of the server, such as http://localhost:11434/v1 for Ollama. With the protocols of Anthropic and Gemini, the default is the provider's.
    /// </summary>
    /// <remarks>An entry for a client that the program has added needs no address and no name.</remarks>
    public Uri? Endpoint
    {
        get => field ?? Protocol switch
        {
            Anthropic => new Uri("https://api.anthropic.com"),
            Gemini => new Uri("https://generativelanguage.googleapis.com"),
            _ => null,
        };
        set;
    }

    /// <summary>The model's name at the endpoint, such as llama3.2.</summary>
    public string Name { get; set; } = "";

    /// <summary>
    /// The protocol of the server. "auto" uses OpenAI's Responses API for OpenAI, Azure and models that ask for it, and otherwise chat completions.
    /// "responses" or "chat-completions" allows only that one. "anthropic" and "gemini" use these providers' own. See docs/ai/providers.md.
    /// </summary>
    [AllowedValues("auto", "responses", "chat-completions", Anthropic, Gemini, ErrorMessage = "Use auto, responses, chat-completions, anthropic or gemini.")]
    public string Protocol { get; set; } = "auto";

    /// <summary>
    /// The environment variable that contains the API key, so that the key stays out of files. Local servers need none. With the protocols of
    /// Anthropic and Gemini, the default is ANTHROPIC_API_KEY or GEMINI_API_KEY.
    /// </summary>
    /// <remarks>It follows <see cref="Protocol"/>, since the binder of .NET writes each default back, in this order.</remarks>
    public string ApiKeyVariable
    {
        get => field ?? Protocol switch { Anthropic => "ANTHROPIC_API_KEY", Gemini => "GEMINI_API_KEY", _ => "OPENAI_API_KEY" };
        set;
    }

    /// <summary>
    /// The scope of a token that is sent instead of a key, such as https://ai.azure.com/.default for Microsoft Entra ID. The token comes from a
    /// TokenCredential that the program has added to its services.
    /// </summary>
    public string TokenScope { get; set; } = "";

    /// <summary>Fields that are added to the JSON of each request, such as enable_thinking. Objects are merged, and null removes a field.</summary>
    public Dictionary<string, string> ExtraFields { get; } = [];

    /// <summary>HTTP headers that are added to each request. An empty value removes a header. Their values are never shown.</summary>
    public Dictionary<string, string> Headers { get; } = [];

    /// <summary>How much the model thinks before it answers: none, low, medium, high or xhigh. "default" leaves that to the model.</summary>
    [AllowedValues("default", "none", "low", "medium", "high", "xhigh", ErrorMessage = "Use default, none, low, medium, high or xhigh.")]
    public string ReasoningEffort { get; set; } = "default";

    /// <summary>The most characters that the ready agents send at once. A token has about four.</summary>
    [Range(1, int.MaxValue)]
    public int LongestInput { get; set; } = 24_000;

    /// <summary>
    /// The size of the model's context in tokens, its answer included. By default the server is asked. Set it if the server does not report
    /// it, or set a smaller one to save money: longer requests are shortened.
    /// </summary>
    [Range(1000, int.MaxValue)]
    public int? ContextTokens { get; set; }

    /// <summary>Whether the requests of tasks get what their provider needs to cache them: marks for Anthropic, and a key for OpenAI.</summary>
    public bool PromptCaching { get; set; } = true;

    /// <summary>How long Anthropic keeps a cached prompt: 5m, or 1h for threads that wait for users. Writing to the cache costs more with 1h.</summary>
    public TimeSpan PromptCacheLifetime { get; set; } = TimeSpan.FromMinutes(5);

    internal bool CachesForAnHour => PromptCacheLifetime == TimeSpan.FromHours(1);

    /// <summary>Whether the protocol is a provider's own, and none of OpenAI's.</summary>
    internal bool HasProviderProtocol => Protocol is Anthropic or Gemini;

    /// <summary>Whether the configuration has a value for <see cref="PromptCaching"/>.</summary>
    internal bool SetsPromptCaching { get; set; }

    /// <summary>
    /// The longest time without a part of the answer: by default one minute, or ten for a model whose <see cref="ReasoningEffort"/> tells it to think.
    /// The ready agents get their answers in one piece, so for them it limits the whole answer.
    /// </summary>
    public TimeSpan Timeout
    {
        get => field != TimeSpan.Zero ? field : TimeSpan.FromMinutes(ReasoningEffort is "default" or "none" ? 1 : 10);
        set;
    }

    /// <summary>The entry that answers while this model is down or at its limit. See docs/ai/outages.md.</summary>
    public string Fallback { get; set; } = "";

    /// <summary>The region in which the model runs. A task that is bound to a region uses only a fallback of that region.</summary>
    public string Region { get; set; } = "";

    /// <summary>The most tokens of input and output that all nodes together use in a minute. Further requests wait, those of chats first.</summary>
    [Range(1, int.MaxValue)]
    public int? TokensPerMinute { get; set; }

    /// <summary>The price of a million input tokens, in any currency. If it is set, tasks show their cost.</summary>
    public double InputPrice { get; set; }

    /// <summary>The price of a million output tokens.</summary>
    public double OutputPrice { get; set; }

    /// <summary>The price of a million input tokens that the provider reads from its cache. The default is <see cref="InputPrice"/>.</summary>
    public double? CachedInputPrice { get; set; }

    /// <summary>
    /// The price of a million input tokens that the provider writes to its cache. The default is 1.25 times <see cref="InputPrice"/>, or twice that price
    /// with a <see cref="PromptCacheLifetime"/> of 1h.
    /// </summary>
    public double? CacheWritePrice { get; set; }

    /// <summary>The price of a million output tokens in which the model thinks. The default is <see cref="OutputPrice"/>.</summary>
    public double? ReasoningPrice { get; set; }

    /// <summary>The price of one web search that the provider runs, such as 0.01.</summary>
    public double? WebSearchPrice { get; set; }

    /// <summary>The price of one call of any other tool that the provider runs, such as its file search, code interpreter or image generation.</summary>
    public double? HostedToolPrice { get; set; }

    /// <summary>
    /// What happens to a summary when the model fails: "fall-back" takes sentences of the text instead and says so, "fail" fails the task,
    /// which is retried if that may help.
    /// </summary>
    [AllowedValues("fall-back", "fail", ErrorMessage = "Use fall-back or fail.")]
    public string OnFailure { get; set; } = "fall-back";
}
