using System.Security.Claims;
using Microsoft.AspNetCore.Components.Authorization;

namespace BlazorChat;

/// <summary>The basket of the signed-in user. A file stands in for a database.</summary>
public sealed class Basket(AuthenticationStateProvider signIn, IConfiguration configuration)
{
    public async Task<string> AddAsync(string item)
    {
        await File.AppendAllLinesAsync(await FindFileAsync(), [item]);
        return $"{item} is in the basket";
    }

    public async Task<string[]> ListAsync()
    {
        var file = await FindFileAsync();
        return File.Exists(file) ? await File.ReadAllLinesAsync(file) : [];
    }

    private async Task<string> FindFileAsync()
    {
        var user = (await signIn.GetAuthenticationStateAsync()).User.FindFirstValue(ClaimTypes.NameIdentifier)
            ?? throw new UnauthorizedAccessException("Please sign in.");
        return Path.Combine(Directory.CreateDirectory(configuration["Baskets"]!).FullName, user);
    }
}
