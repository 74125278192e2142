package org.gatun.ipc.queue;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZZ_Result;

/** jcstress tests of {@link RefCount}. */
public final class RefCountStress {
    private RefCountStress() {}

    /** One thread uses the resource while another closes it. The results are: used after free, freed by each. */
    @JCStressTest
    @Outcome(
            id = {"false, true, false", "false, false, true"},
            expect = ACCEPTABLE,
            desc = "Freed once, after use.")
    @Outcome(expect = FORBIDDEN, desc = "Use after free, double free or leak.")
    @State
    public static class UseAndClose {
        private final RefCount count = new RefCount();
        private boolean freed;

        @Actor
        public void user(final ZZZ_Result result) {
            if (count.tryRetain()) {
                result.r1 = freed;
                result.r2 = count.release();
            }
        }

        @Actor
        public void closer(final ZZZ_Result result) {
            freed = count.close();
            result.r3 = freed;
        }
    }

    /** Two threads release the initial references and one then closes the count. The results are: freed by each call. */
    @JCStressTest
    @Outcome(
            id = {"true, false, false", "false, false, true"},
            expect = ACCEPTABLE,
            desc = "Freed once.")
    @Outcome(expect = FORBIDDEN, desc = "Double free or leak.")
    @State
    public static class InitialReferences {
        private final RefCount count = new RefCount(2);

        @Actor
        public void holder(final ZZZ_Result result) {
            result.r1 = count.release();
        }

        @Actor
        public void closer(final ZZZ_Result result) {
            result.r2 = count.release();
            result.r3 = count.close();
        }
    }

    /** Two threads take and release a reference. The results are: each succeeded, the count returned to zero. */
    @JCStressTest
    @Outcome(id = "true, true, true", expect = ACCEPTABLE, desc = "No update is lost.")
    @Outcome(expect = FORBIDDEN, desc = "The count is wrong.")
    @State
    public static class TwoUsers {
        private final RefCount count = new RefCount();

        @Actor
        public void first(final ZZZ_Result result) {
            result.r1 = count.tryRetain() && !count.release();
        }

        @Actor
        public void second(final ZZZ_Result result) {
            result.r2 = count.tryRetain() && !count.release();
        }

        @Arbiter
        public void close(final ZZZ_Result result) {
            result.r3 = count.close();
        }
    }
}
