package io.millrace.database.table.insert;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.DateTimeException;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;

final class ViewFailureTest {
    private static boolean isBlamedOnRows(RuntimeException failure) {
        try {
            return ViewFailure.isOfValue(ViewFailure.errorOf(failure));
        } catch (RuntimeException e) {
            assertThat(e).isSameAs(failure);
            return false;
        }
    }

    @Test
    void bugsAreBlamedOnRows() {
        assertThat(
                List.of(new ArithmeticException(), new ArrayIndexOutOfBoundsException(), new DateTimeException("far"),
                        new IllegalArgumentException(new NumberFormatException())))
                .allMatch(ViewFailureTest::isBlamedOnRows);
    }

    @Test
    void failuresOfTheNodeAreNot() {
        assertThat(List.of(new RetriableException("no ZooKeeper"), new CorruptionException("bad part"),
                new CancellationException(), new UncheckedIOException(new IOException()),
                new IllegalStateException(new IOException()),
                new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED, "other queries have it")))
                .noneMatch(ViewFailureTest::isBlamedOnRows);
    }
}
