package org.gatun.engine.runtime.queue;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.Proxy;
import org.gatun.bench.stress.Pool;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.TotemGroupSender;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/**
 * A jcstress test of the free capacity that {@link CommandQueue} publishes. A message has just filled the send queue.
 * The ring thread publishes that while a service tries to reserve more. The result is the number of units reserved.
 */
@JCStressTest
@Outcome(id = "0", expect = ACCEPTABLE, desc = "The message is counted, in the lane or in the send queue.")
@Outcome(expect = FORBIDDEN, desc = "The free capacity is overestimated.")
@State
public class CommandQueueStress {
    private static final int UNIT_BYTES = 1000;
    private static final MemorySegment BODY = MemorySegment.ofArray(new byte[1]);
    /** Accepts every multicast. */
    private static final TotemGroupSender RING = (TotemGroupSender) Proxy.newProxyInstance(
            TotemGroupSender.class.getClassLoader(),
            new Class<?>[] {TotemGroupSender.class},
            (proxy, method, args) -> true);

    private static final Pool<CommandQueue> POOL =
            new Pool<>(() -> new CommandQueue(Arena.global(), 1, UNIT_BYTES, UNIT_BYTES, 1, () -> {}));

    private final CommandQueue queue = POOL.acquire();

    public CommandQueueStress() {
        queue.publishCapacity(1);
        queue.multicast(MessageKind.AGREED, GroupName.SERVICES, BODY, 0, 0, BODY, 0, 1);
        queue.poll(RING, 0, 1, () -> false);
    }

    @Actor
    public void ring() {
        queue.publishCapacity(0);
    }

    @Actor
    public void service(final I_Result result) {
        result.r1 = queue.reserve(1);
    }

    @Arbiter
    public void release(final I_Result result) {
        queue.release(result.r1);
        POOL.release(queue);
    }
}
