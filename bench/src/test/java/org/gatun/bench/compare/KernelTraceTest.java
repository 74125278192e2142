package org.gatun.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.gatun.bench.compare.KernelTrace.Kind;
import org.gatun.bench.compare.KernelTrace.Stage;
import org.junit.jupiter.api.Test;

/** Checks how a message is followed through the output of perf. The engines are 10 and 20, and the clients 1 and 2. */
class KernelTraceTest {
    private static final KernelTrace TRACE = new KernelTrace("""
             1/1    7.000002000:             sched:sched_waking: comm=a ring pid=11 prio=120 target_cpu=001
            99/99   7.000003000:        syscalls:sys_exit_ppoll: 0x1
            10/11   7.000010000: syscalls:sys_exit_epoll_pwait2: 0x1
            10/11   7.000030000:    syscalls:sys_enter_sendmmsg: fd: 0x00000009
            10/11   7.000035000:             sched:sched_waking: comm=a ring pid=21 prio=120 target_cpu=000
            20/21   7.000055000: syscalls:sys_exit_epoll_pwait2: 0x1
            20/21   7.000060000:     syscalls:sys_exit_recvmmsg: 0x1
            20/21   7.000100000:      syscalls:sys_enter_sendto: fd: 0x0000000a
            20/21   7.000101000:             sched:sched_waking: comm=cpgload pid=2 prio=120 target_cpu=000
             2/2    7.000141000:        syscalls:sys_exit_ppoll: 0x1
            """);
    private static final List<Stage> PATH = List.of(
            new Stage(Metric.CLIENT_TO_ENGINE_US, 10, Kind.RESUME),
            new Stage(Metric.ENGINE_TO_SOCKET_US, 10, Kind.SEND),
            new Stage(Metric.SOCKET_TO_SOCKET_US, 20, Kind.RECEIVE),
            new Stage(Metric.SOCKET_TO_SIGNAL_US, 20, Kind.SIGNAL));

    @Test
    void shouldDivideLatencyIntoStagesAndWakeUps() {
        assertEquals(
                Map.of(
                        Metric.CLIENT_TO_ENGINE_US, 10.0,
                        Metric.ENGINE_TO_SOCKET_US, 20.0,
                        Metric.SOCKET_TO_SOCKET_US, 30.0,
                        Metric.SOCKET_TO_SIGNAL_US, 40.0,
                        Metric.SIGNAL_TO_CLIENT_US, 50.0,
                        Metric.TOTAL_US, 150.0,
                        Metric.WAKE_UPS_US, 8.0 + 20 + 40,
                        Metric.WITHOUT_NETWORK_US, 120.0,
                        Metric.MATCHED_PERCENT, 100.0),
                TRACE.medians(PATH, 2, "7000000000 7000150000 "));
    }

    @Test
    void shouldLeaveOutMessageThatWasDeliveredBeforeItsLastStage() {
        final Map<Metric, Double> medians = TRACE.medians(PATH, 2, "7000000000 7000150000 7000000000 7000090000 ");
        assertEquals(50, medians.get(Metric.MATCHED_PERCENT));
        assertEquals(150, medians.get(Metric.TOTAL_US));
    }
}
