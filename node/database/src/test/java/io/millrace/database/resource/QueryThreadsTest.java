package io.millrace.database.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.thread.PoolSlot;
import io.millrace.coordination.time.Ticker;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class QueryThreadsTest {
    @Test
    void anEndlessQueryLetsAnotherHaveItsThreadAndGetsItBack() throws InterruptedException {
        QueryThreads threads = new QueryThreads(new CpuShare(1, () -> 0, () -> 0, Ticker.SYSTEM));
        AtomicBoolean hasOtherRun = new AtomicBoolean();
        CountDownLatch isBack = new CountDownLatch(1);
        threads.forStatement(true).offer(() -> {
            if (hasOtherRun.get()) {
                isBack.countDown();
            }
            return isBack.getCount() > 0;
        });
        threads.forStatement(true).offer(() -> hasOtherRun.getAndSet(true));
        try {
            assertThat(isBack.await(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            isBack.countDown();
        }
    }

    @Test
    void aThreadThatWaitsForAColdDiskIsReplacedMeanwhile() throws Exception {
        QueryThreads threads = new QueryThreads(new CpuShare(1, () -> 0, () -> 0, Ticker.SYSTEM));
        CompletableFuture<Boolean> hasOtherRun = new CompletableFuture<>();
        CompletableFuture<Boolean> isBack = new CompletableFuture<>();
        threads.forStatement(false).offer(() -> {
            PoolSlot.vacateDuring(hasOtherRun::join);
            return !isBack.complete(true);
        });
        threads.forStatement(false).offer(() -> !hasOtherRun.complete(true));
        try {
            assertThat(isBack.get(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            hasOtherRun.complete(false);
        }
    }
}
