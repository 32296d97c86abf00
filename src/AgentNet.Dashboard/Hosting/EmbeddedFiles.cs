using AgentNet.Gateway.Http;
using Microsoft.AspNetCore.Http;

namespace AgentNet.Dashboard.Hosting;

/// <summary>Serves the scripts and styles of the dashboard.</summary>
internal static class EmbeddedFiles
{
    private static readonly Dictionary<string, EmbeddedFile> Files = EmbeddedFile.ReadAll(typeof(EmbeddedFiles).Assembly, "files/");

    /// <summary>Returns the address of a file. It changes with the content, so browsers can cache the file forever.</summary>
    public static string LinkTo(string name) => $"files/{name}?{Files[name].Version}";

    /// <summary>Serves a file if the path names one. No sign-in is needed: the sign-in page uses these files too.</summary>
    public static async Task<bool> TryServeAsync(HttpContext http, PathString path)
    {
        if (path.Value!.Split('/') is not ["", "files", var name] || !Files.TryGetValue(name, out var file)) return false;

        await file.Answer(http, isImmutable: http.Request.QueryString.HasValue).ExecuteAsync(http);
        return true;
    }
}
