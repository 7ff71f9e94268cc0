package io.millrace.server.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.meter.Meters;
import io.millrace.database.resource.CpuShare;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.resource.QueryThreads;
import io.millrace.database.resource.TemporaryDisk;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WarmUpTest {
    private static final Duration JUST_STARTED = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    private WarmUp within(MemoryBudget memory) {
        TableResolver noTables = new TableResolver() {
            @Override
            public Optional<TableSource> table(String database, String name) {
                return Optional.empty();
            }

            @Override
            public boolean databaseExists(String database) {
                return true;
            }
        };
        return new WarmUp(new QueryResources(memory, new QueryThreads(CpuShare.ofMachine(Meters.NONE)),
                new TemporaryDisk(directory, 0, 0)), noTables);
    }

    /** A heap of 512 MB has more for its statements. */
    @Test
    void eachQueryRunsInLittleMemoryAndLeavesNoneTaken() {
        MemoryBudget memory = new MemoryBudget(160 << 20);
        int queryCount = UsualQueries.over("t").size();
        AtomicInteger asked = new AtomicInteger();

        assertThat(within(memory).run(() -> asked.incrementAndGet() > queryCount)).isEqualTo(queryCount);
        assertThat(memory.takenBytes()).isZero();
    }

    @Test
    void itFailsAsAStatementDoesIfMemoryIsShort() {
        MemoryBudget memory = new MemoryBudget(30 << 20);

        assertThatThrownBy(() -> within(memory).run(() -> false)).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.MEMORY_LIMIT_EXCEEDED));
        assertThat(memory.takenBytes()).isZero();
    }

    @Test
    void waitsForAQuietNodeAndLaterOnlyForFreeCores() {
        assertThat(new NodeLoad(0.1, 0.2, JUST_STARTED).leavesRoom()).isTrue();
        assertThat(new NodeLoad(0.1, 0.9, JUST_STARTED).leavesRoom()).isFalse();
        assertThat(new NodeLoad(3, 0.2, JUST_STARTED).leavesRoom()).isFalse();
        assertThat(new NodeLoad(3, 0.2, Duration.ofMinutes(6)).leavesRoom()).isTrue();
        assertThat(new NodeLoad(3, 0.9, Duration.ofMinutes(6)).leavesRoom()).isFalse();
    }
}
