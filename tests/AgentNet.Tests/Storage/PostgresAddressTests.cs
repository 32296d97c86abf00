using AgentNet.Storage;

namespace AgentNet.Tests.Storage;

public sealed class PostgresAddressTests
{
    [Theory]
    [InlineData("postgresql://app:secret@database-rw.agentnet:5432/app", "Host=database-rw.agentnet;Port=5432;Username=app;Password=secret;Database=app")]
    [InlineData("postgres://ada%40home:p%2Fw:d@db/shop?sslmode=verify-full&sslrootcert=/database/ca.crt", "Host=db;Username=ada@home;Password=p/w:d;Database=shop;SSL Mode=VerifyFull;Root Certificate=/database/ca.crt")]
    [InlineData("postgresql://db1:5433,db2/shop?target_session_attrs=primary", "Host=db1:5433,db2;Database=shop;Target Session Attributes=primary")]
    [InlineData("postgresql://[::1]:5433", "Host=::1;Port=5433")]
    [InlineData("postgresql://%2Fvar%2Frun%2Fpostgresql/shop", "Host=/var/run/postgresql;Database=shop")]
    [InlineData("postgresql:///shop?host=db&user=ada&connect_timeout=3", "Host=db;Username=ada;Database=shop;Timeout=3")]
    [InlineData("postgresql://db?sslmode=require&channel_binding=require&application_name=my%20shop", "Host=db;SSL Mode=Require;Channel Binding=Require;Application Name=my shop")]
    [InlineData("postgresql://db?Maximum%20Pool%20Size=50&options=-c%20role%3Downer", "Host=db;Maximum Pool Size=50;Options=-c role=owner")]
    [InlineData("postgresql://db/shop?sslmode=verify-full&sslrootcert=system", "Host=db;Database=shop;SSL Mode=VerifyFull")]
    [InlineData("postgresql://db?sslrootcert=system&sslnegotiation=direct", "Host=db;SSL Mode=VerifyFull;SSL Negotiation=Direct")]
    [InlineData("postgres://app.ref@db:6543?sslmode=require&supa=base-pooler.x&pgbouncer=true\n", "Host=db;Port=6543;Username=app.ref;SSL Mode=Require")]
    [InlineData("postgres://db?sslmode=no-verify&gssencmode=disable&keepalives=1", "Host=db;SSL Mode=Require;GSS Encryption Mode=Disable")]
    [InlineData("postgresql://db?ssl=true&schema=agents", "Host=db;SSL Mode=Require;Search Path=agents")]
    [InlineData("postgresql://db?sslmode=verify-full&ssl=true", "Host=db;SSL Mode=VerifyFull")]
    [InlineData("postgresql+asyncpg://db?ssl=verify-ca", "Host=db;SSL Mode=VerifyCA")]
    [InlineData("postgresql://db?options=endpoint%3Dep-red-sun%20-csearch_path%3Dagents", "Host=db;Options=endpoint=ep-red-sun;Search Path=agents")]
    [InlineData("postgresql://ada@/shop?host=/cloudsql/project:region:shop", "Host=/cloudsql/project:region:shop;Username=ada;Database=shop")]
    [InlineData("jdbc:postgresql://db/shop?user=ada&ssl=true&currentSchema=agents", "Host=db;Database=shop;Username=ada;SSL Mode=VerifyFull;Search Path=agents")]
    [InlineData("host=db port=6432 dbname=shop user=ada password=a;b= sslmode=require", "Host=db;Port=6432;Database=shop;Username=ada;Password='a;b=';SSL Mode=Require")]
    [InlineData(@"password = 'it\'s me' host=db target_session_attrs=read-write", "Host=db;Password=\"it's me\"")]
    [InlineData("host=db; username=ada; password=a b=c", "Host=db;Username=ada;Password=a b=c")]
    public void An_address_means_the_same_as_a_connection_string(string address, string connection) => Read(address).ShouldBe(Read(connection));

    [Theory]
    [InlineData("postgresql:///shop", "names no Host")]
    [InlineData("postgresql://ada:s@cret@db/shop", "write @ as %40")]
    [InlineData("postgresql://db/shop?sslmod=require", "sslmod")]
    [InlineData("postgresql://db/shop?sslmode=always", "")]
    [InlineData("postgresql://db/shop?sslmode=require&sslrootcert=system", "verify-full")]
    [InlineData("host=db password=secret dbnam=shop", "dbnam")]
    [InlineData("postgre://ada:secret@db/shop?sslmode=require", "postgresql://USER")]
    [InlineData("Host=db;Port=5432 Password=secret", "port")]
    public void A_wrong_address_is_refused_and_the_reason_keeps_the_password_secret(string address, string reason)
    {
        var refusal = Should.Throw<AgentNetException>(() => Read(address));
        refusal.Code.ShouldBe("invalid-setting");
        refusal.Message.ShouldContain(reason, Case.Insensitive);
        refusal.ToString().Split("   at ")[0].ShouldNotContain("cret");
    }

    private static IEnumerable<string> Read(string connection) => new Database(new AgentNetOptions { Database = connection }).ConnectionString.Split(';').Order();
}
