using System.Diagnostics;
using System.Text;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Requests;
using AgentNet.Exchanges;

namespace AgentNet.Models.Answers;

/// <summary>The text of all messages of an answer, each as a paragraph. Callers outside of a chat get it in parts, as it is written.</summary>
internal sealed class AnswerText(TaskContext context)
{
    // Parts of an answer are sent no more often than this, since each is an event that is stored.
    public static readonly TimeSpan PartInterval = TimeSpan.FromMilliseconds(100);

    private readonly StringBuilder _text = new();
    private (string? Id, string? Member) _last;
    private int _lastStart;
    private int _sent;
    private long _sentAt;

    public bool IsEmpty => _text.Length == 0;

    public bool HasUnsent => _sent < _text.Length && context.Exchange?.PublishesParts != true;

    public string Whole => _text.ToString();

    public string LastMessage => _text.ToString(_lastStart, _text.Length - _lastStart);

    public async ValueTask AddAsync(string? messageId, string? member, string text)
    {
        if (text == "") return;

        if (member != _last.Member && !IsEmpty) await SendAsync();
        if ((messageId, member) != _last && !IsEmpty) _lastStart = _text.Append("\n\n").Length;
        _last = (messageId, member);
        _text.Append(text);
        if (Stopwatch.GetElapsedTime(_sentAt) > PartInterval) await SendAsync();
    }

    public async ValueTask SendAsync()
    {
        if (!HasUnsent) return;

        await context.PartialAsync(_text.ToString(_sent, _text.Length - _sent), _last.Member);
        _sent = _text.Length;
        _sentAt = Stopwatch.GetTimestamp();
    }
}
