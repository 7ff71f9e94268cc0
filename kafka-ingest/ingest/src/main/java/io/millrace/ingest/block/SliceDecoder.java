package io.millrace.ingest.block;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.ingest.fetch.Message;
import io.millrace.ingest.fetch.MessageRun;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ChangedTimes;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Decodes slices on a thread of the pool. It stops before the first message that needs a decision, such as a broken one, and leaves that to
 * the consumer. Owned by one thread at a time.
 */
public final class SliceDecoder {
    private static final int EXPECTED_ROWS = 256;
    /** The columns are measured again after so many messages or bytes of payload. */
    private static final int MEASURE_EVERY_MESSAGES = 256;
    private static final long MEASURE_EVERY_BYTES = 128 << 10;

    private final RecordDecoder decoder;
    private final Set<VirtualColumn> wanted;
    private final BlockBuilder rows;
    private final VirtualColumns virtuals;

    public SliceDecoder(RecordDecoder decoder, Schema schema, Set<VirtualColumn> wanted, String table) {
        this.decoder = decoder;
        this.wanted = wanted;
        this.rows = new BlockBuilder(schema, EXPECTED_ROWS);
        this.virtuals = new VirtualColumns(wanted, table, EXPECTED_ROWS);
    }

    /**
     * Empty if it has got through no message. After an exception it must not be used again.
     *
     * @param mostBytes it stops once the columns are larger, and before a larger message
     */
    public Optional<DecodedSlice> decode(MessageRun run, long mostBytes) {
        rows.clear();
        virtuals.clear();
        virtuals.enter(run.topicPartition().topic(), run.topicPartition().partition());
        Pass pass = new Pass(run.topicPartition(), mostBytes);
        boolean isWhole = true;
        while (isWhole && run.hasNext()) {
            isWhole = pass.add(run.next());
        }
        List<UnknownField> unknown = decoder.unknownFields().take();
        decoder.changedTimes().clear();
        if (pass.first == null) {
            return Optional.empty();
        }
        Block built = virtuals.buildWith(rows);
        return Optional
                .of(new DecodedSlice(RunOrder.whole(built.rowCount()).apply(built, new SpareArrays()), wanted, isWhole,
                        pass.first, new DecodedSlice.Place(pass.offset, pass.leaderEpoch, pass.timestampMs),
                        pass.inserted, pass.filtered,
                        pass.skipped, pass.payloadBytes, unknown, pass.changedTimes));
    }

    /** The messages of one slice that are decoded so far. */
    private final class Pass {
        private final TopicPartition from;
        private final long mostBytes;
        private final ChangedTimes changedTimes = new ChangedTimes();
        private DecodedSlice.@Nullable Place first;
        private long offset;
        private int leaderEpoch = -1;
        private long timestampMs;
        private long inserted;
        private long filtered;
        private long skipped;
        private long payloadBytes;
        private long unmeasuredBytes;

        Pass(TopicPartition from, long mostBytes) {
            this.from = from;
            this.mostBytes = mostBytes;
        }

        /** False if it leaves the message out. */
        boolean add(Message message) {
            if ((first != null && message.offset() <= offset) || message.valueLength() > mostBytes || isFull()) {
                return false;
            }
            int appended;
            try {
                appended = decoder.decodeCounting(from.topic(), from.partition(), message, rows);
            } catch (UserException | DecoderUnavailableException _) {
                return false; // the consumer meets the same error, and knows what it means
            }
            if (appended > 0) {
                virtuals.append(message, appended);
                inserted++;
            } else if (appended == RecordDecoder.TOO_SHORT) {
                skipped++;
            } else {
                filtered++;
            }
            passed(message);
            return true;
        }

        private void passed(Message message) {
            offset = message.offset();
            leaderEpoch = message.leaderEpoch() < 0 ? leaderEpoch : message.leaderEpoch();
            timestampMs = message.timestampMs();
            if (first == null) {
                first = new DecodedSlice.Place(offset, leaderEpoch, timestampMs);
            }
            payloadBytes += message.valueLength();
            unmeasuredBytes += message.valueLength() + MEASURE_EVERY_BYTES / MEASURE_EVERY_MESSAGES;
            decoder.changedTimes().moveTo(changedTimes);
        }

        private boolean isFull() {
            if (unmeasuredBytes < MEASURE_EVERY_BYTES) {
                return false;
            }
            unmeasuredBytes = 0;
            return rows.sizeBytes() + virtuals.sizeBytes() > mostBytes;
        }
    }
}
