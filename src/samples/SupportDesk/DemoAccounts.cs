/// <summary>Stands in for the users of your application.</summary>
public static class DemoAccounts
{
    public static readonly (string Id, string Name, string Role)[] All = [("c1", "Ada", "customer"), ("c2", "Bob", "customer"), ("s1", "Sam", "staff")];

    public static Task<string?> FindNameAsync(string id, HttpContext http) => Task.FromResult<string?>(Array.Find(All, account => account.Id == id).Name);
}
