package org.gatun.engine.totem.srp.wire;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.bench.micro.Microbenchmark;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** Benchmarks the token and multicast header codecs against a plain copy of the same number of bytes. */
public class CodecBenchmark extends Microbenchmark {
    @Param({"0", "30"})
    public int retransmitEntries;

    private MemorySegment received;
    private MemorySegment mcast;
    private OrfToken token;
    private int length;
    private int seq;

    @Setup
    public void setUp() {
        token = new OrfToken(Arena.ofAuto().allocate(OrfToken.LENGTH_MAX));
        for (int i = 0; i < retransmitEntries; i++) {
            token.addEntry(1, 100, i);
        }
        length = token.encode(1);
        received = Arena.ofAuto().allocate(OrfToken.LENGTH_MAX);
        received.copyFrom(token.bytes);
        mcast = Arena.ofAuto().allocate(McastMessage.LENGTH);
    }

    @Benchmark
    public int tokenDecode() {
        return token.decode(received, 0, length, false) ? token.seq : -1;
    }

    @Benchmark
    public int tokenEncode() {
        token.seq++;
        return token.encode(1);
    }

    @Benchmark
    public MemorySegment tokenBaseline() {
        MemorySegment.copy(received, 0, token.bytes, 0, length);
        return token.bytes;
    }

    @Benchmark
    public int mcastWriteAndRead() {
        McastMessage.write(mcast, 0, TotemHeader.NOT_ENCAPSULATED, 1, 0);
        McastMessage.stamp(mcast, 0, seq++, seq, 1, 100);
        return TotemHeader.isValid(mcast, 0, McastMessage.LENGTH)
                ? McastMessage.seq(mcast, 0, TotemHeader.isBigEndian(mcast, 0))
                : -1;
    }

    @Benchmark
    public MemorySegment mcastBaseline() {
        MemorySegment.copy(received, 0, mcast, 0, McastMessage.LENGTH);
        return mcast;
    }
}
