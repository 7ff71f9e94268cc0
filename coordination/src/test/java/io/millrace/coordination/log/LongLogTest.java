package io.millrace.coordination.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlProgress;
import io.millrace.coordination.ddl.DdlSnapshot;
import io.millrace.coordination.ddl.DdlTruncation;
import io.millrace.coordination.ddl.IndexedStatement;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Children;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Logs that were never truncated, on a client that loses its connection at an answer of 1 MB, as ZooKeeper's does. */
final class LongLogTest {
    private static final TablePath TABLE = new TablePath("/tables/t/01");
    private static final int ENTRIES = 100_000;
    private static final int MOST_NAMES = 58_000;
    private static final int BATCH = 1000;

    private final MemoryZnodes znodes = new MemoryZooKeeper(() -> Instant.EPOCH).connect();
    private final Znodes limited = (Znodes) Proxy.newProxyInstance(Znodes.class.getClassLoader(),
            new Class<?>[] {Znodes.class}, (_, method, arguments) -> {
                try {
                    Object answer = method.invoke(znodes, arguments);
                    boolean isList = method.getName().equals("children") || method.getName().equals("list");
                    if (isList && names(answer).size() > MOST_NAMES) {
                        throw new RetriableException("connection lost at an answer that is too large");
                    }
                    return answer;
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            });

    private static Collection<?> names(Object answer) {
        return answer instanceof Optional<?> found
                ? found.map(each -> ((Children) each).names()).orElse(List.of())
                : (Collection<?>) answer;
    }

    private void fill(String path, String text) {
        ZnodeOp create = new ZnodeOp.Create(path, text, CreateMode.PERSISTENT_SEQUENTIAL);
        for (int i = 0; i < ENTRIES; i += BATCH) {
            znodes.multi(Collections.nCopies(BATCH, create));
        }
    }

    @Test
    void aTablesLogIsReadAndTruncated() {
        new Tables(znodes).create(TABLE, "i", new TableSchema(0, ""));
        LogHead head = LogHead.CODEC.parse(znodes.read(TABLE.log()).orElseThrow().text(), TABLE.log());
        fill(head.directory(TABLE) + "/" + LogIndexes.ENTRY_PREFIX,
                LogEntryCodec.encode(new LogEntry.PartsAdded("tok", "r1", "", 0, Optional.empty(), List.of())));
        TableLog log = new TableLog(limited, TABLE);
        assertThat(log.entryCount()).isEqualTo(ENTRIES);
        assertThat(log.lastIndex()).hasValue(ENTRIES - 1);
        LogReader reader = log.newReader();
        assertThat(reader.read(TableLog.START, 3)).extracting(IndexedEntry::index).containsExactly(0L, 1L, 2L);
        assertThat(reader.read(ENTRIES - 3, 10)).extracting(IndexedEntry::index)
                .containsExactly(ENTRIES - 2L, ENTRIES - 1L);
        assertThat(reader.isAtEnd()).isTrue();
        assertThat(log.rollIfNeeded()).isFalse();
        assertThat(log.truncateBelow(30_000)).isEqualTo(30_000);
        assertThatThrownBy(() -> reader.read(5, 10)).isInstanceOf(LogTruncatedException.class);
        assertThat(reader.read(29_999, 1)).extracting(IndexedEntry::index).containsExactly(30_000L);
        assertThat(log.truncateBelow(ENTRIES - 1000)).isEqualTo(ENTRIES - 31_000);
        assertThat(log.firstIndex()).hasValue(ENTRIES - 1000);
        assertThat(log.entryCount()).isEqualTo(1000);
    }

    @Test
    void theDdlLogIsReadFromItsBeginningAppendedToAndTruncated() {
        znodes.ensurePath("/ddl/log");
        fill("/ddl/log/log-", LoggedStatement.of("tok", "n1", "SELECT 1", Map.of()).encode());
        ManualTicker ticker = new ManualTicker();
        WriterFence fence = WriterFence.open(limited, ticker, "n1", "inst", "run", Duration.ofSeconds(1));
        DdlLog log = new DdlLog(limited, fence);
        long next = DdlLog.START;
        int count = 0;
        List<IndexedStatement> statements = log.read(next, BATCH);
        while (!statements.isEmpty()) {
            count += statements.size();
            next = statements.getLast().index();
            statements = log.read(next, BATCH);
        }
        assertThat(count).isEqualTo(ENTRIES);
        long appended = log.append(LoggedStatement.of("new", "n1", "SELECT 2", Map.of()),
                Deadline.after(ticker, Duration.ofSeconds(1)));
        assertThat(appended).isEqualTo(ENTRIES);
        assertThat(log.read(next, BATCH)).singleElement().extracting(IndexedStatement::index).isEqualTo(appended);
        new DdlProgress(limited, fence).publish(appended);
        DdlTruncation truncation = new DdlTruncation(limited, fence, BATCH);
        int deleted = 0;
        for (int each = truncation.run(() -> new DdlSnapshot(appended, "")); each > 0; each = truncation
                .run(() -> new DdlSnapshot(appended, ""))) {
            deleted += each;
        }
        assertThat(deleted).isEqualTo(ENTRIES - BATCH);
        assertThat(znodes.children("/ddl/log")).hasSize(BATCH + 1);
        assertThat(log.lastIndex()).hasValue(appended);
    }
}
