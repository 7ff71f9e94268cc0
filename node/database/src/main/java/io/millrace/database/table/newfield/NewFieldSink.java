package io.millrace.database.table.newfield;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.log.SourceRange;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.block.ForwardingSink;
import io.millrace.ingest.block.PreparedInsert;
import io.millrace.ingest.block.Rejection;
import io.millrace.ingest.block.SourceBlock;
import io.millrace.ingest.settings.NewFieldSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;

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
    private record Counted(PreparedInsert insert, Runnable count) implements PreparedInsert {
        @Override
        public CommitOutcome commit(List<LedgerAdvance> advances) {
            CommitOutcome outcome = insert.commit(advances);
            if (outcome instanceof CommitOutcome.Committed) {
                count.run();
            }
            return outcome;
        }

        @Override
        public void awaitCopies() {
            insert.awaitCopies();
        }

        @Override
        public boolean forgetRows() {
            return insert.forgetRows();
        }

        @Override
        public List<Rejection> rejections() {
            return insert.rejections();
        }

        @Override
        public Map<SourceRange, Long> repeats() {
            return insert.repeats();
        }

        @Override
        public boolean keepsRows() {
            return insert.keepsRows();
        }

        @Override
        public void close() {
            insert.close();
        }
    }
}
