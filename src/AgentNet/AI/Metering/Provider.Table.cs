namespace AgentNet.AI.Metering;

/// <summary>One row for each provider. A row lists only what the rows before it lack.</summary>
internal sealed partial record Provider
{
    private static readonly Provider[] All =
    [
        // Phrases that many servers share, so that an unknown one is understood too.
        new("")
        {
            WrongKey = "(invalid|incorrect|wrong|missing|expired)[ _-](x-)?api[ _-]?key|api[ _-]?key[ _](is |has )?(not valid|invalid|expired)",
            NoModel = @"\bmodel[ _-]?not[ _-]?(found|exist)|\b(invalid|unknown|unsupported)[ _]model( id| name|:|\.?$)|no such model|模型不存在"
                + @"|\bmodels?\b[:/]?( ?\S+)? (is |was |has been )?(not found|does not exist|decommissioned|retired|removed|no longer (available|supported))",
            NoCredit = "insufficient[ _](account[ _])?(balance|credits?|funds)|balance is insufficient|out of credits|余额不足|额度不足|欠费",
            Filtered = "content[ _](filter|policy)|sensitive[ _](content|words)|敏感",
            TooLong = @"context[ _-](length|window|size|limit|overflow)|too[ _]many[ _]((input|prompt)[ _])?tokens|token limit exceeded"
                + @"|\b(prompt|input|context|conversation|messages|history)( length| size| text| tokens)?( is| are| was)?[ _]too[ _](long|large)"
                + @"|\b(prompt|input|total)( message)? (length|tokens?)\b.{0,60}\b(exceed|longer than)"
                + @"|exceed.{0,40}\bmax(imum)? (allowed )?(input|prompt|sequence) (length|tokens)|(prompt|输入|上下文).{0,12}(超长|过长|超过|超出)",
            BeforeContextSize = @"(context|prompt) length is |context (length|size|window) (of (only )?|\()",
        },
        new("openai", "api.openai.com")
        {
            Dialect = RequestDialect.OpenAI,
            NoCredit = "insufficient_quota|billing_hard_limit|billing_not_active",
            Filtered = "invalid_prompt|cyber_policy",
            TooLong = "string_above_max_length",
            BeforeContextSize = @"\(TPM\): Limit ",
            Invalid = "^Item with id",
            Usage = ["usage"],
            CacheReads = ["prompt_tokens_details.cached_tokens"],
            CacheWrites = ["prompt_tokens_details.cache_write_tokens", "input_tokens_details.cache_write_tokens"],
            Reasoning = ["completion_tokens_details.reasoning_tokens"],
        },
        new("azure.ai.openai", "openai.azure.com")
        {
            Dialect = RequestDialect.OpenAI,
            NoModel = "DeploymentNotFound|ModelDeprecated",
            Filtered = "ResponsibleAIPolicyViolation",
        },
        new("azure.ai.inference", "services.ai.azure.com", "cognitiveservices.azure.com", "models.ai.azure.com")
        {
            TooLong = "tokens_limit_reached",
        },
        new("anthropic", "api.anthropic.com")
        {
            WrongKey = "authentication_error",
            NoCredit = "credit balance is too low|billing_error|reached your specified [a-z ]*usage limits|enforced_spend_limit_reached",
            HasFreeCacheReads = true,
            BeforeContextSize = "tokens > ",
            CacheReads = ["cache_read_input_tokens"],
            CacheWrites = ["cache_creation_input_tokens"],
            Reasoning = ["output_tokens_details.thinking_tokens"],
            Searches = ["server_tool_use.web_search_requests"],
        },
        new("gcp.gemini", "generativelanguage.googleapis.com")
        {
            Dialect = RequestDialect.Gemini,

            // Its "exceeded your current quota" is a limit for one minute or day.
            NoCredit = "credits are depleted|spending cap",
            Filtered = "PROHIBITED_CONTENT",
            TooLong = "input token count",
            BeforeContextSize = @"tokens allowed \(?",
        },
        new("gcp.vertex_ai", "googleapis.com")
        {
            Dialect = RequestDialect.Gemini,
            NoCredit = "BILLING_DISABLED|requires billing to be enabled",
        },
        new("aws.bedrock", "amazonaws.com", "api.aws")
        {
            WrongKey = "security token included in the request is (invalid|expired)",
            NoModel = "model identifier is invalid|reached the end of its life",
        },
        new("deepseek", "api.deepseek.com")
        {
            NoModel = "supported API model names",
            Filtered = "Content Exists Risk",
            CacheReads = ["prompt_cache_hit_tokens"],
        },
        new("alibaba", "aliyuncs.com")
        {
            NoCredit = "arrearage|AllocationQuota.FreeTierOnly",
            Filtered = "data_?inspection_?failed",
            TooLong = "range of input length",
            BeforeContextSize = @"input length should be \[1, ?",

            // It uses OpenAI's code for missing credit when a limit for one minute is reached.
            Temporary = "#token-limit",
            CacheWrites = ["prompt_tokens_details.cache_creation_input_tokens"],
        },
        new("moonshot", "api.moonshot.ai", "api.moonshot.cn", "api.kimi.com")
        {
            NoCredit = "exceeded_current_quota",
            TooLong = "exceeded model token limit",
            BeforeContextSize = "token limit: ",
            Usage = ["choices.usage"],
            CacheReads = ["cached_tokens"],
        },
        new("zhipu", "api.z.ai", "open.bigmodel.cn")
        {
            NoModel = "^code 1211$",
            NoCredit = "^code (1113|1309)$",
            Filtered = "^code 1301$",
            TooLong = "^code 1261$|prompt exceeds max length",
        },
        new("minimax", "api.minimax.io", "api.minimaxi.com")
        {
            Filtered = "(input|output) new_sensitive",
        },
        new("mistral_ai", "api.mistral.ai")
        {
            Dialect = RequestDialect.Mistral,
            TooLong = "too large for model",
            BeforeContextSize = "model with ",
        },
        new("groq", "api.groq.com")
        {
            NoModel = "model_decommissioned",
            NoCredit = "blocked_api_access",
            TooLong = "reduce the length of the messages",

            // It sends 400 when the model has written a call that cannot be read.
            Temporary = "tool_use_failed|output_parse_failed|json_validate_failed",
            Usage = ["x_groq.usage"],
        },
        new("x_ai", "api.x.ai")
        {
            NoCredit = "used all available credits|doesn't have any credits",
            Filtered = "violates usage guidelines",
            TooLong = "maximum prompt length",
            Searches = ["server_side_tool_usage_details.web_search_calls"],
        },
        new("perplexity", "api.perplexity.ai")
        {
            // Most of its models have one fee for each request.
            Searches = ["num_search_queries", "search_context_size"],
        },
        new("openrouter", "openrouter.ai")
        {
            NoModel = "is not a valid model ID",
            NoCredit = "Key limit exceeded",
            Filtered = "input was flagged",
            Invalid = "No endpoints found that",
            Searches = ["server_tool_use_details.web_search_requests"],
        },
        new("cohere", "api.cohere.ai", "api.cohere.com"),
        new("cerebras", "api.cerebras.ai"),
        new("together", "api.together.xyz", "api.together.ai")
        {
            NoModel = "model_not_available",
        },
        new("ollama", "ollama.com"),
        new("litellm")
        {
            NoCredit = "budget_exceeded",
            TooLong = "ContextWindowExceeded",
        },
        new("llama.cpp")
        {
            // It sends 500 for features that are off.
            Invalid = "--jinja|input is not supported",
        },
        new("vllm")
        {
            TooLong = "maximum model length",
            BeforeContextSize = "maximum model length of ",
        },
        new("text-generation-inference")
        {
            TooLong = "`inputs` (tokens|must have less)",
        },
    ];
}
