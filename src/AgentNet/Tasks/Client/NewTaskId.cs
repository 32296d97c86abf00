using System.Buffers.Binary;
using System.Security.Cryptography;

namespace AgentNet.Tasks.Client;

/// <summary>
/// Creates ids for tasks that have none: UUIDs of version 7, without hyphens. <see cref="Guid.CreateVersion7()"/> needs a system call for each, and those
/// of the same millisecond are not in order, which makes more work for the index of the database.
/// </summary>
internal static class NewTaskId
{
    private const int CounterBits = 12;
    private const long CounterMask = (1 << CounterBits) - 1;
    private const int RandomBytes = 8;

    private static readonly Lock Lock = new();
    private static readonly byte[] Random = new byte[512 * RandomBytes];
    private static int _unused;
    private static long _last;

    public static string Create()
    {
        Span<byte> id = stackalloc byte[16];
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        lock (Lock)
        {
            if (_unused == 0)
            {
                RandomNumberGenerator.Fill(Random);
                _unused = Random.Length;
            }

            // RFC 9562: the time, the version, a counter within the millisecond, the variant, and 62 random bits.
            _last = _last >> CounterBits == now ? _last + 1 : now << CounterBits;
            BinaryPrimitives.WriteInt64BigEndian(id, (_last >> CounterBits << 16) | 0x7000 | (_last & CounterMask));
            Random.AsSpan(_unused -= RandomBytes, RandomBytes).CopyTo(id[8..]);
        }

        id[8] = (byte)((id[8] & 0x3F) | 0x80);
        return Convert.ToHexStringLower(id);
    }
}
