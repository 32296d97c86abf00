namespace AgentNet.AI.Metering;

/// <summary>The form of OpenAI's protocols that a provider accepts. ServerDialect in the package AgentNet.Models has the differences.</summary>
internal enum RequestDialect
{
    Other,
    OpenAI,
    Mistral,
    Gemini,
}
