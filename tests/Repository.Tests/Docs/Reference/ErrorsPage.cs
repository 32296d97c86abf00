using AgentNet.Gateway;
using Microsoft.AspNetCore.Http;

namespace AgentNet.Repository.Tests.Docs.Reference;

/// <summary>Generates docs/reference/errors.md from the catalog of `agentnet explain`.</summary>
internal static class ErrorsPage
{
    public static Markdown Create() => new Markdown()
        .Add("# Error codes")
        .Add("""
            Each error has a message for people, and a code for programs that does not change. `agentnet explain CODE` prints the same as this page.
            The HTTP status applies only where a request is refused with the code. Agents can also [fail with codes of their own](../agents/agents.md#errors).
            """)
        .AddTable(
            ["code", "HTTP", "meaning", "what to do"],
            from problem in ProblemCatalog.All.OrderBy(problem => problem.Code, StringComparer.Ordinal)
            let status = problem.Status == StatusCodes.Status200OK ? "" : $"{problem.Status}"
            select new[] { $"`{problem.Code}`", status, Markdown.Escape(problem.Title), Markdown.Escape(problem.Remedy) });
}
