package io.millrace.database.table.newfield;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.block.ForwardingInsert;
import io.millrace.ingest.block.ForwardingSink;
import io.millrace.ingest.block.PreparedInsert;
import io.millrace.ingest.block.SourceBlock;
import io.millrace.ingest.settings.NewFieldSettings;
import java.time.Duration;
import java.util.List;

/** Holds back the blocks of one Kafka table that need new columns, and counts the unknown fields of the others. Any thread. */
record NewFieldSink(BlockSink views, TableEntry table, NewFieldSettings settings,
        NewFields fields) implements ForwardingSink {
    /** Long enough for a refusal. Not for the ALTER of the Kafka table, which itself waits for the caller's consumer to stop. */
    private static final Duration WAIT = Duration.ofMillis(200);

    @Override
    public PreparedInsert prepare(SourceBlock block) {
        List<UnknownField> unknown = block.unknownFields();
        if (unknown.isEmpty()) {
            return views.prepare(block);
        }
        if (fields.needsColumns(table, settings, unknown)) {
            fields.addColumns(table, settings, unknown, WAIT);
            return new ReadAgain();
        }
        return new Counted(views.prepare(block), () -> fields.count(table, unknown));
    }

    /** Makes the consumer drop its block, without counting that as a failure. */
    private record ReadAgain() implements PreparedInsert {
        @Override
        public CommitOutcome commit(List<LedgerAdvance> advances) {
            throw new StaleBlockException("its messages have new fields, for which columns are being added");
        }

        @Override
        public boolean keepsRows() {
            return false;
        }

        @Override
        public void close() {
            // nothing was written
        }
    }

    /** A block that is read again must not count twice. */
    private record Counted(PreparedInsert insert, Runnable count) implements ForwardingInsert {
        @Override
        public CommitOutcome commit(List<LedgerAdvance> advances) {
            CommitOutcome outcome = insert.commit(advances);
            if (outcome instanceof CommitOutcome.Committed) {
                count.run();
            }
            return outcome;
        }
    }
}
