package io.millrace.database.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.millrace.coordination.time.Ticker;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CpuShareTest implements Ticker {
    private static final long MS = 1_000_000;

    private long nowNs;
    private long cpuNs;
    private double busySeconds;
    private double busyThreads;

    @Override
    public long nanoTime() {
        return nowNs;
    }

    @Override
    public void sleep(Duration pause) {
        nowNs += pause.toNanos();
        busySeconds += busyThreads * pause.toNanos() / 1e9;
    }

    private CpuShare share(int coreCount, double busy) {
        CpuShare share = new CpuShare(coreCount, () -> busySeconds, () -> cpuNs, this);
        busyThreads = busy;
        sleep(Duration.ofSeconds(2));
        return share;
    }

    /** How long a new statement takes for so many tasks of a millisecond. */
    private long elapsedMs(CpuShare share, int taskCount) {
        CpuShare.Pace pace = share.newPace();
        long startNs = nowNs;
        for (int i = 0; i < taskCount; i++) {
            pace.betweenTasks(true);
            cpuNs += MS;
            sleep(Duration.ofNanos(MS));
        }
        return (nowNs - startNs) / MS;
    }

    @ParameterizedTest
    @CsvSource({"2, 0, 2", "2, 0.1, 2", "2, 0.4, 1", "2, 1, 0.333", "32, 4, 22", "1, 1, 0.167"})
    void queriesGetTheCoresThatConsumersLeave(int coreCount, double busy, double cores) {
        assertThat(share(coreCount, busy).queryCores()).isCloseTo(cores, within(0.01));
    }

    @Test
    void aLargeQueryKeepsToTheShareAndASmallOneDoesNotWait() {
        CpuShare share = share(2, 1);
        assertThat(elapsedMs(share, 1000)).isBetween(2900L, 3100L);
        assertThat(elapsedMs(share, 20)).isEqualTo(20);
    }

    @Test
    void thePausesEndWhenTheConsumersHaveCaughtUp() {
        CpuShare share = share(2, 1);
        assertThat(elapsedMs(share, 100)).isGreaterThan(200);
        busyThreads = 0;
        elapsedMs(share, 3000);
        assertThat(elapsedMs(share, 100)).isEqualTo(100);
    }
}
