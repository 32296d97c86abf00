namespace AgentNet.Gateway.Tests.Wirings;

/// <summary>What the <see cref="Model"/> does wrong in a cell.</summary>
internal enum Quirk
{
    None,

    /// <summary>Each request fails for good, as with a wrong key.</summary>
    FailsAtStart,

    /// <summary>The last request of the answer fails for good, after the subject has done its work.</summary>
    FailsAtEnd,

    /// <summary>The last request fails once, so that the attempt is retried.</summary>
    FailsOnce,

    /// <summary>The last agent ends with a call that needs an approval.</summary>
    WaitsAtEnd,

    /// <summary>The subject makes the same call again and again.</summary>
    Repeats,

    /// <summary>The last agent always passes the work back to the subject.</summary>
    Circles,

    /// <summary>Each request of the subject uses more tokens than a budget or cap allows.</summary>
    Overspends,
}
