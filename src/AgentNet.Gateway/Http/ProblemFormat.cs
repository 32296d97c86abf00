namespace AgentNet.Gateway.Http;

/// <summary>The metadata of a route whose clients do not show problem details.</summary>
/// <param name="Answer">Creates the answer from the request, the problem and its HTTP status.</param>
internal sealed record ProblemFormat(Func<HttpContext, Problem, int, IResult> Answer);
