using System.Text.Json.Nodes;

namespace AgentNet.ReadyAgents.Tests.Models.Servers;

/// <summary>Streamed answers in each protocol, with the events in the order in which real servers send them.</summary>
internal static class Answers
{
    public const string Reasoning =
        """{"id":"rs_1","type":"reasoning","summary":[{"type":"summary_text","text":"One."},{"type":"summary_text","text":"Two."}],"encrypted_content":"gAAA+/="}""";

    public static string Message(string text, string phase = "final_answer") =>
        $$"""{"id":"msg_{{phase}}","type":"message","role":"assistant","status":"completed","phase":"{{phase}}","content":[{{Text(text)}}]}""";

    public static string Call(string name, string arguments = "{}") => new JsonObject
    {
        ["id"] = "fc_1",
        ["type"] = "function_call",
        ["status"] = "completed",
        ["call_id"] = "call_1",
        ["name"] = name,
        ["arguments"] = arguments,
    }.ToJsonString();

    public static string Chat(params string[] deltas) =>
        string.Concat(deltas.Select(delta => $$"""data: {"id":"1","choices":[{"index":0,"delta":{{delta}}}]}""" + "\n\n"))
        + """data: {"id":"1","choices":[{"index":0,"delta":{},"finish_reason":"stop"}]}""" + "\n\ndata: [DONE]\n\n";

    public static string Responses(params string[] items) => ResponsesEndingWith(Event("response.completed", "response", Response("completed", items)), items);

    public static string ResponsesEndingWith(string end, params string[] items) =>
        Event("response.created", "response", Response("in_progress", [])) + string.Concat(items.Select(EventsOf)) + end;

    public static string Response(string status, string[] items, string more = "\"error\":null") =>
        $$"""{"id":"resp_1","object":"response","created_at":1,"model":"m","status":"{{status}}","output":[{{string.Join(',', items)}}],{{more}},"usage":"""
        + """{"input_tokens":100,"input_tokens_details":{"cached_tokens":0},"output_tokens":300,"output_tokens_details":{"reasoning_tokens":200},"total_tokens":400}}""";

    public static string Event(string type, string field, string json, int index = 0) =>
        $"event: {type}\n" + $$"""data: {"type":"{{type}}","index":{{index}},"{{field}}":{{json}}}""" + "\n\n";

    /// <summary>An answer of Anthropic's API. Each block has its beginning, and then its deltas.</summary>
    public static string Anthropic(string stopReason, params string[][] blocks) =>
        Event("message_start", "message", """{"id":"m1","type":"message","role":"assistant","model":"m","content":[],"usage":{"input_tokens":100,"output_tokens":1}}""")
        + string.Concat(blocks.Select((block, index) => Event("content_block_start", "content_block", block[0], index)
            + string.Concat(block.Skip(1).Select(delta => Event("content_block_delta", "delta", delta, index)))
            + Event("content_block_stop", "more", "null", index)))
        + Event("message_delta", "delta", $$"""{"stop_reason":"{{stopReason}}"},"usage":{"input_tokens":100,"output_tokens":300}""")
        + Event("message_stop", "more", "null");

    public static string AnthropicText(string text) => Anthropic("end_turn", AnthropicBlock(text));

    public static string[] AnthropicBlock(string text) => ["""{"type":"text","text":""}""", $$"""{"type":"text_delta","text":"{{text}}"}"""];

    private static string Text(string text) => $$"""{"type":"output_text","text":"{{text}}","annotations":[],"logprobs":[]}""";

    private static string EventsOf(string item) =>
        Event("response.output_item.added", "item", item)
        + (JsonNode.Parse(item)!["content"]?[0]?["text"] is { } text ? Event("response.output_text.delta", "delta", text.ToJsonString()) : "")
        + Event("response.output_item.done", "item", item);
}
