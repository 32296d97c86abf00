using System.Text;
using System.Text.Json;
using AgentNet.Messages;

namespace AgentNet.Dashboard.Tasks;

/// <summary>The parts of a result that an agent has sent so far.</summary>
internal sealed class PartialResult
{
    private readonly StringBuilder _text = new();
    private string _member = "";

    public string Text
    {
        get
        {
            lock (_text) return _text.ToString();
        }
    }

    public void Add(Payload part, int number)
    {
        lock (_text)
        {
            // A new attempt sends its result from the beginning.
            if (number == 0) _text.Clear();

            // Larger parts are in the store, and too large to show.
            if (!part.TryRead(out var content)) return;
            var value = JsonElement.Parse(content.Span);
            var text = value.ValueKind == JsonValueKind.String ? value.GetString()! : $"{value.GetRawText()}\n";
            var isNewMember = part.Member != "" && (part.Member != _member || _text.Length == 0);
            _text.Append(isNewMember ? text.Insert(text.Length - text.TrimStart('\n').Length, $"[{part.Member}] ") : text);
            _member = part.Member;
        }
    }

    public void Clear()
    {
        lock (_text) _text.Clear();
    }
}
