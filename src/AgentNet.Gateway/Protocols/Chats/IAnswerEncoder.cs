using AgentNet.AI.Exchanges;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Turns the updates of an answer into the events of one protocol. A string is sent as it is, and any other event as JSON.</summary>
internal interface IAnswerEncoder
{
    /// <summary>Whether the client can remove text that it has shown. Otherwise the encoder gets no retractions.</summary>
    bool CanRetract { get; }

    /// <summary>Whether a message that has steered an earlier exchange shows that exchange's answer too.</summary>
    bool RepeatsJoinedAnswer { get; }

    IEnumerable<object> Begin();

    /// <summary>Encodes an update that the exchange's view contains already. A pause or the end is the last update.</summary>
    IEnumerable<object> Encode(ExchangeUpdate update);

    /// <summary>Ends the stream with an error.</summary>
    IEnumerable<object> Fail(Problem problem);
}
