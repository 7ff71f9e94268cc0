package io.millrace.database.table.mirror;

import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.ingest.block.ForwardingSink;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.block.PoisonException;
import io.millrace.ingest.block.PreparedInsert;
import io.millrace.ingest.block.Rejection;
import io.millrace.ingest.block.SourceBlock;
import io.millrace.ingest.settings.DebeziumSettings;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A sink that fills in the values which Debezium has left out of a block of changes, from the previous versions of the rows, and then
 * passes the block on to the Kafka table's views. If a row must wait for a change from another topic partition, the row's own topic
 * partition stops at that message. Thread-safe.
 */
public record LookupSink(BlockSink views, LastVersions versions) implements ForwardingSink {

    /** The error of a topic partition that waits for this reason has these words. */
    public static final String OVERWRITES = "A change would overwrite a row of another source table";

    @Override
    public PreparedInsert prepare(SourceBlock source) {
        LastVersions.Checked checked = versions.complete(source.block(), source.made());
        // Step 3: a row with a new key lacks values that only the delete of its old key can give, so stop until that delete has arrived.
        if (mustStop(checked)) {
            throw source.trace().isOn() ? stopAtWaitingRows(checked, source.trace().messages())
                    : new PoisonException(checked.waiting().isEmpty() ? overwritingError() : waitingError());
        }
        return views.prepare(source.with(checked.rows(), checked.addedBytes()));
    }

    @Override
    public void check(KeptMessage message, Block rows) {
        LastVersions.Checked checked = versions.complete(rows, _ -> {});
        if (mustStop(checked)) {
            throw stopAtWaitingRows(checked, List.of(message));
        }
        views.check(message, checked.rows());
    }

    private static boolean mustStop(LastVersions.Checked checked) {
        return !checked.waiting().isEmpty() || !checked.overwriting().isEmpty();
    }

    static UserException overwritingError() {
        return new UserException(ErrorCode.INCORRECT_DATA, OVERWRITES + ". See system.mirrors");
    }

    private static UserException waitingError() {
        return new UserException(ErrorCode.INCORRECT_DATA,
                "A row has got another key, and waits for the delete of its old one, which is in another topic partition");
    }

    private static PoisonException stopAtWaitingRows(LastVersions.Checked checked, List<KeptMessage> messages) {
        Map<List<Object>, Rejection> firsts = new LinkedHashMap<>();
        int row = 0;
        for (KeptMessage message : messages) {
            if (message.rowCount() > 0 && (checked.waiting().get(row)
                    || checked.overwriting().get(row, row + message.rowCount()).cardinality() > 0)) {
                firsts.putIfAbsent(List.of(message.topic(), message.partition()),
                        Rejection.of(message, List.of(DebeziumSettings.VIEW),
                                checked.waiting().get(row) ? waitingError() : overwritingError(), ErrorPolicy.STOP));
            }
            row += message.rowCount();
        }
        return PoisonException.stoppingAt(firsts.values());
    }
}
