namespace AgentNet.Models.Text;

/// <param name="Encoding">The name of the encoding that the bytes had, such as utf-8.</param>
internal sealed record DecodedText(string Text, string Encoding);
