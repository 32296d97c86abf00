namespace AgentNet.Models.Clients;

/// <summary>Times out a request when its server sends no data for too long. Google's library has no such timeout for a stream.</summary>
internal sealed class IdleTimeout(TimeSpan limit, HttpMessageHandler network) : DelegatingHandler(network)
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(limit);
        try
        {
            var response = await base.SendAsync(request, timeout.Token);
            var content = new StreamContent(new WatchedStream(await response.Content.ReadAsStreamAsync(cancellationToken), limit));
            foreach (var (name, values) in response.Content.Headers.NonValidated) content.Headers.TryAddWithoutValidation(name, values);
            response.Content = content;
            return response;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Expired(limit);
        }
    }

    // As from OpenAI's library. Clients would turn other exceptions into their own.
    private static TaskCanceledException Expired(TimeSpan limit) => new($"The model has sent nothing for {limit}.", new TimeoutException());

    private sealed class WatchedStream(Stream answer, TimeSpan limit) : ReadOnlyStream(answer)
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            timeout.CancelAfter(limit);
            try
            {
                return await Answer.ReadAsync(buffer, timeout.Token);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                throw Expired(limit);
            }
        }
    }
}
