package io.millrace.ingest.block;

import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.Set;

/** A sink that holds or changes blocks before the views get them. */
public interface ForwardingSink extends BlockSink {
    BlockSink views();

    @Override
    default Set<String> requiredColumns() {
        return views().requiredColumns();
    }

    @Override
    default Duration leastBlockAge() {
        return views().leastBlockAge();
    }

    @Override
    default FlushDelay flushDelay() {
        return views().flushDelay();
    }

    @Override
    default void check(KeptMessage message, Block rows) {
        views().check(message, rows);
    }
}
