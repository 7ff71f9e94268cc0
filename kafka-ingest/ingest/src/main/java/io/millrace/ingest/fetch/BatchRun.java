package io.millrace.ingest.fetch;

import io.millrace.ingest.budget.ShortOfMemoryException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.AbstractLegacyRecordBatch;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

/**
 * The record batches of one topic partition in one answer of a broker, read in place.
 *
 * <p>
 * A batch, as Kafka's protocol has it (version 2; older ones are left to Kafka's library): a header of 61 bytes with its checksum,
 * then the records, compressed together. A record: its length, attributes (1 byte), and as zigzag varints the distance of its timestamp and
 * of its offset from those of the batch; the key's length (-1 for none) and bytes, the value's likewise, and the headers.
 */
final class BatchRun implements BatchSlice {
    private static final byte[] NO_ANSWER = {};

    private final TopicPartition topicPartition;
    private final long from;
    private final int epoch;
    private final Reading reading;
    private final MemoryRecords records;
    private final AbortedTransactions aborted;
    private final Iterator<MutableRecordBatch> batches;
    private final OffsetAndMetadata nextPosition;
    /** Bytes from the first batch's begin to the next batch's. */
    private int passedBytes;
    private final Message message = new Message();
    private final RecordBytes record = new RecordBytes(new byte[0], 0, 0);
    private @Nullable RecordBatch batch;
    private long baseTimestamp;
    private long appendTimestamp;
    private int leftRecords;
    /** In batches that were not entered yet. */
    private long unenteredRecords;
    private @Nullable CloseableIterator<Record> foreign;
    private @Nullable Unpacked unpacked;
    private boolean isReady;
    private byte[] answer;

    /**
     * How batches are read.
     *
     * @param isReadCommitted messages of aborted transactions are passed over
     * @param isChecked       checksums are verified
     * @param idle            memory that no run holds; one that is given up halfway keeps its own
     * @param room            is told before so many bytes are unpacked, and throws if they cannot be had
     */
    record Reading(boolean isReadCommitted, boolean isChecked, Deque<Unpacked> idle, LongConsumer room) {}

    /**
     * Walks over the batches' headers.
     *
     * @param from messages before this offset are passed over; also where reading goes on if there is no batch at all
     * @throws KafkaException a header is damaged
     */
    BatchRun(TopicPartition topicPartition, MemoryRecords records, @Nullable List<AbortedTransaction> aborted,
            long from,
            int epoch, Reading reading) {
        this(new AbortedTransactions(reading.isReadCommitted() ? aborted : null), topicPartition, records, from, epoch,
                reading);
    }

    private BatchRun(AbortedTransactions aborted, TopicPartition topicPartition, MemoryRecords records, long from,
            int epoch,
            Reading reading) {
        this.topicPartition = topicPartition;
        this.from = from;
        this.epoch = epoch;
        this.reading = reading;
        this.records = records;
        this.answer = arrayOf(records.buffer());
        this.aborted = aborted;
        long next = from;
        int nextEpoch = epoch;
        try {
            for (RecordBatch each : records.batches()) {
                next = Math.max(next, each.nextOffset());
                unenteredRecords += count(each);
                nextEpoch = each.partitionLeaderEpoch() < 0 ? nextEpoch : each.partitionLeaderEpoch();
            }
        } catch (KafkaException e) {
            throw damaged(next, e);
        }
        this.nextPosition = new OffsetAndMetadata(next, nextEpoch < 0 ? Optional.empty() : Optional.of(nextEpoch), "");
        this.batches = records.batchIterator();
    }

    @SuppressWarnings("ByteBufferBackingArray") // it is the whole array that stays in memory
    private static byte[] arrayOf(ByteBuffer buffer) {
        return buffer.hasArray() ? buffer.array() : NO_ANSWER;
    }

    /** Batches of the oldest versions do not say how many records they have. */
    private static long count(RecordBatch each) {
        Integer count = each.countOrNull();
        return count == null ? Integer.MAX_VALUE : Math.max(0, count);
    }

    /** Many more if that cannot be told. */
    @Override
    public long recordsAhead() {
        return unenteredRecords + (foreign == null ? leftRecords : Integer.MAX_VALUE) + (isReady ? 1 : 0);
    }

    @Override
    public int sizeBytes() {
        return records.sizeInBytes();
    }

    @Override
    public int divisibleBytes() {
        return leftRecords > 0 || isReady || foreign != null ? 0 : records.sizeInBytes() - passedBytes;
    }

    @Override
    public @Nullable BatchRun cutOff(int leastBytes, long mostRecords) {
        int sizeBytes = 0;
        long recordCount = 0;
        for (RecordBatch each : ahead(divisibleBytes()).batches()) {
            recordCount += count(each);
            if (sizeBytes >= leastBytes || recordCount > mostRecords) {
                break;
            }
            sizeBytes += each.sizeInBytes();
        }
        if (sizeBytes == 0) {
            return null;
        }
        BatchRun head = new BatchRun(aborted.copy(), topicPartition, ahead(sizeBytes), from, epoch, reading);
        for (int end = passedBytes + sizeBytes; passedBytes < end;) {
            MutableRecordBatch passed = batches.next();
            passedBytes += passed.sizeInBytes();
            unenteredRecords -= count(passed);
            try {
                boolean _ = isAborted(passed);
            } catch (KafkaException e) {
                throw damaged(passed.baseOffset(), e);
            }
        }
        giveBack();
        return head;
    }

    private MemoryRecords ahead(int sizeBytes) {
        ByteBuffer buffer = records.buffer();
        return MemoryRecords.readableRecords(buffer.slice(buffer.position() + passedBytes, sizeBytes));
    }

    @Override
    public MessageRun copy(long mostUnpackedBytes) {
        LongConsumer room = bytes -> {
            if (bytes > mostUnpackedBytes) {
                throw new ShortOfMemoryException(bytes);
            }
        };
        return new BatchRun(aborted.copy(), topicPartition, ahead(divisibleBytes()), from, epoch,
                new Reading(reading.isReadCommitted(), reading.isChecked(), new ArrayDeque<>(), room));
    }

    /** The whole answer, which stays in memory for as long as any of its runs does. Empty when the run is over. */
    byte[] answer() {
        return answer;
    }

    boolean isUnpacked() {
        return unpacked != null;
    }

    /** Whether the run leaves the reader's position where it is. */
    boolean isEmpty() {
        return nextPosition.offset() == from;
    }

    @Override
    public TopicPartition topicPartition() {
        return topicPartition;
    }

    @Override
    public OffsetAndMetadata nextPosition() {
        return nextPosition;
    }

    @Override
    public boolean hasNext() {
        while (!isReady) {
            if (leftRecords > 0) {
                read();
            } else if (foreign != null) {
                readForeign(foreign);
            } else if (batches.hasNext()) {
                enter(batches.next());
            } else {
                giveBack();
                answer = NO_ANSWER;
                return false;
            }
        }
        return true;
    }

    private Unpacked unpacked() {
        Unpacked held = unpacked;
        if (held == null) {
            Unpacked idle = reading.idle().poll();
            held = idle == null ? new Unpacked(reading.room()) : idle;
            unpacked = held;
        }
        return held;
    }

    private void giveBack() {
        Unpacked held = unpacked;
        if (held != null) {
            unpacked = null;
            reading.idle().push(held);
        }
    }

    @Override
    public Message next() {
        if (!hasNext()) {
            throw new NoSuchElementException(topicPartition + ": the run is over");
        }
        isReady = false;
        return message;
    }

    private void enter(MutableRecordBatch entered) {
        int at = passedBytes;
        passedBytes += entered.sizeInBytes();
        unenteredRecords -= count(entered);
        try {
            if (entered.lastOffset() < from) {
                // A transaction's end counts even if it lies before the messages that are wanted.
                boolean _ = isAborted(entered);
                return;
            }
            if (reading.isChecked()) {
                entered.ensureValid();
            }
            if (isAborted(entered) || entered.isControlBatch()) {
                return;
            }
            batch = entered;
            if (entered instanceof DefaultRecordBatch current) {
                enter(current, at);
            } else {
                if (entered.isCompressed() && entered instanceof AbstractLegacyRecordBatch legacy) {
                    unpacked().admitRecords(legacy);
                }
                foreign = entered.streamingIterator(unpacked().windows());
            }
        } catch (KafkaException | IOException | LinkageError e) {
            throw damaged(entered.baseOffset(), e);
        }
    }

    private boolean isAborted(RecordBatch entered) {
        return reading.isReadCommitted() && aborted.holds(entered, isAbortMarker(entered));
    }

    private static boolean isAbortMarker(RecordBatch entered) {
        if (!entered.isControlBatch()) {
            return false;
        }
        Iterator<Record> records = entered.iterator();
        return records.hasNext() && ControlRecordType.parse(records.next().key()) == ControlRecordType.ABORT;
    }

    private void enter(DefaultRecordBatch current, int at) throws IOException {
        Integer count = current.countOrNull();
        if (count == null || count < 0) {
            throw new org.apache.kafka.common.InvalidRecordException("the number of records is " + count);
        }
        if (count == 0) {
            return; // compacted away
        }
        leftRecords = count;
        baseTimestamp = current.baseTimestamp();
        appendTimestamp = current.timestampType() == TimestampType.LOG_APPEND_TIME ? current.maxTimestamp() : -1;
        if (openInPlace(current, at)) {
            return;
        }
        if (current.isCompressed()) {
            if (unpacked().unpack(current)) {
                record.open(unpacked().bytes(), 0, unpacked().length());
                return;
            }
            unpacked().admitRecords(current, count);
        }
        leftRecords = 0;
        foreign = current.streamingIterator(unpacked().windows());
    }

    /** False if it takes a stream of Kafka's library. */
    private boolean openInPlace(DefaultRecordBatch current, int at) {
        ByteBuffer buffer = records.buffer();
        if (!buffer.hasArray()) {
            return false;
        }
        int begin = buffer.arrayOffset() + buffer.position() + at;
        int from = begin + DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
        int end = begin + current.sizeInBytes();
        if (!current.isCompressed()) {
            record.open(buffer.array(), from, end);
            return true;
        }
        boolean isUnpacked = switch (current.compressionType()) {
            case LZ4 -> unpacked().tryUnpackLz4(buffer.array(), from, end);
            case ZSTD -> unpacked().tryUnpackZstd(buffer.array(), from, end);
            default -> false;
        };
        if (isUnpacked) {
            record.open(unpacked().bytes(), 0, unpacked().length());
        }
        return isUnpacked;
    }

    /** The next record of the batch; none is ready if it lies before what is wanted. */
    private void read() {
        RecordBatch current = entered();
        RecordBytes r = record;
        try {
            int batchEnd = r.end();
            int length = r.length("record");
            int end = r.at() + length;
            if (end < r.at() || end > batchEnd) {
                throw new org.apache.kafka.common.InvalidRecordException(
                        "a record of " + length + " bytes goes beyond its batch's end");
            }
            int _ = r.skip(1); // attributes: none is defined
            long time = baseTimestamp + r.varlong();
            long offset = current.baseOffset() + r.varint();
            leftRecords--;
            if (offset < from) {
                r.move(end, batchEnd);
                return;
            }
            message.set(offset, appendTimestamp >= 0 ? appendTimestamp : time, current.partitionLeaderEpoch());
            int keyLength = r.varint();
            message.key(r.bytes(), keyLength < 0 ? 0 : r.skip(keyLength), keyLength);
            int valueLength = r.varint();
            message.value(r.bytes(), valueLength < 0 ? 0 : r.skip(valueLength), valueLength);
            if (r.at() > end) {
                throw new org.apache.kafka.common.InvalidRecordException(
                        "the value at offset " + offset + " goes beyond its record's end");
            }
            if (leftRecords == 0 && end != batchEnd) {
                throw new org.apache.kafka.common.InvalidRecordException(
                        batchEnd - end + " bytes come after the last record");
            }
            message.headers(r.bytes(), r.at(), end);
            r.move(end, batchEnd);
            isReady = true;
        } catch (KafkaException e) {
            throw damaged(current.baseOffset(), e);
        }
    }

    /** A batch of an older version, or one that is too large to be unpacked at once. */
    private void readForeign(CloseableIterator<Record> iterator) {
        RecordBatch current = entered();
        try {
            if (!iterator.hasNext()) {
                iterator.close();
                foreign = null;
                return;
            }
            Record each = iterator.next();
            if (each.offset() >= from) {
                boolean hasTime = current.timestampType() != TimestampType.NO_TIMESTAMP_TYPE;
                message.set(each, hasTime ? each.timestamp() : -1, current.partitionLeaderEpoch());
                isReady = true;
            }
        } catch (KafkaException | LinkageError e) {
            throw damaged(current.baseOffset(), e);
        }
    }

    private RecordBatch entered() {
        RecordBatch current = batch;
        if (current == null) {
            throw new IllegalStateException("no batch was entered");
        }
        return current;
    }

    private KafkaException damaged(long offset, Throwable cause) {
        if (cause instanceof RecordTooLargeException) {
            return new KafkaException(
                    "the batch of " + topicPartition + " at offset " + offset + " " + cause.getMessage(), cause);
        }
        return unreadable(topicPartition, offset, cause);
    }

    /** Kafka's codecs wrap some failures to load their native library, and let others pass. */
    static KafkaException unreadable(TopicPartition topicPartition, long offset, Throwable cause) {
        for (Throwable each = cause; each != null; each = each.getCause()) {
            if (each instanceof LinkageError) {
                return new KafkaException("the batch at offset " + offset + " of " + topicPartition
                        + " is compressed with a codec whose native library this node cannot load: " + each
                        + ". It is unpacked into "
                        + System.getProperty("java.io.tmpdir")
                        + ", which must be writable and not mounted noexec; restart the node with"
                        + " MILLRACE_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY", cause);
            }
        }
        return new KafkaException("the broker's data for " + topicPartition + " is damaged in the batch at offset "
                + offset + ": " + cause.getMessage() + "; fetching it again", cause);
    }
}
