package io.millrace.storage.journal;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A transaction that this node has sent, and that was not refused.
 *
 * @param clusterId  of the cluster that it was sent to
 * @param ops        those that a recovery needs, in their order; no checks
 * @param isApplied  false if the outcome is not known
 * @param logIndexes of its log entries, in their order; empty if no reply has reported them
 */
public record Intent(String clusterId, long atMs, List<ZnodeOp> ops, boolean isApplied, List<Long> logIndexes) {

    private static final RecordFormat FORMAT = new RecordFormat("MJIN", 1);
    private static final RecordFormat OUTCOME = new RecordFormat("MJOU", 1);
    private static final int CREATE = 1;
    private static final int APPEND = 2;
    private static final int SET = 3;
    private static final int DELETE = 4;

    /** @param index empty if it is not known */
    public record Entry(TablePath path, String incarnation, LogEntry entry, OptionalLong index) {}

    public Intent {
        ops = List.copyOf(ops);
        logIndexes = List.copyOf(logIndexes);
    }

    /** Whether it is not a transaction, but the {@linkplain Journal#noteFork note of a fork}. */
    public boolean isNoteOfFork() {
        return ops.isEmpty();
    }

    /** Its log entries, in their order. */
    public List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        for (ZnodeOp op : ops) {
            if (op instanceof ZnodeOp.Create create && JournalPaths.isLogEntry(op)) {
                JournalPaths.EntryPath place = JournalPaths.entryPath(op.path()).orElseThrow();
                entries.add(new Entry(place.table(), place.incarnation(),
                        LogEntryCodec.decode(create.text(), op.path()),
                        logIndexes.isEmpty() ? OptionalLong.empty() : OptionalLong.of(logIndexes.get(entries.size()))));
            }
        }
        return entries;
    }

    /** The texts that it gives to other znodes, by path. */
    public SortedMap<String, String> written() {
        SortedMap<String, String> texts = new TreeMap<>();
        for (ZnodeOp op : ops) {
            if (op instanceof ZnodeOp.SetData set) {
                texts.put(op.path(), set.text());
            } else if (op instanceof ZnodeOp.Create create && !JournalPaths.isLogEntry(op)) {
                texts.put(op.path(), create.text());
            }
        }
        return texts;
    }

    /** The states that it gives to ledgers, by path. */
    public SortedMap<String, LedgerState> ledgers() {
        return LedgerStates.among(written());
    }

    /** Without the outcome, which is a record of its own. */
    byte[] encode() {
        return FORMAT.encode(out -> {
            out.text(clusterId);
            out.i64(atMs);
            RecordFormat.writeAll(out, ops, op -> write(out, op));
        });
    }

    static byte[] encodeOutcome(List<Long> logIndexes) {
        return OUTCOME.encode(out -> RecordFormat.writeAll(out, logIndexes, out::i64));
    }

    static Intent decode(byte[] bytes, Optional<byte[]> outcome) {
        List<Long> indexes = outcome.map(found -> OUTCOME.decode(found, in -> RecordFormat.readAll(in, in::i64)))
                .orElse(List.of());
        return FORMAT.decode(bytes, in -> new Intent(in.text(), in.i64(), RecordFormat.readAll(in, () -> read(in)),
                outcome.isPresent(), indexes));
    }

    private static void write(ByteWriter out, ZnodeOp op) {
        out.text(op.path());
        switch (op) {
            case ZnodeOp.Create create -> {
                out.u8(create.mode() == ZnodeOp.CreateMode.PERSISTENT_SEQUENTIAL ? APPEND : CREATE);
                out.text(create.text());
            }
            case ZnodeOp.SetData set -> {
                out.u8(SET);
                out.text(set.text());
                out.i32(set.expectedVersion());
            }
            case ZnodeOp.Delete delete -> {
                out.u8(DELETE);
                out.i32(delete.expectedVersion());
            }
            case ZnodeOp.Check _ -> throw new IllegalArgumentException("an intent has no checks: " + op);
        }
    }

    private static ZnodeOp read(ByteReader in) {
        String path = in.text();
        int kind = in.u8();
        return switch (kind) {
            case CREATE -> new ZnodeOp.Create(path, in.text(), ZnodeOp.CreateMode.PERSISTENT);
            case APPEND -> new ZnodeOp.Create(path, in.text(), ZnodeOp.CreateMode.PERSISTENT_SEQUENTIAL);
            case SET -> new ZnodeOp.SetData(path, in.text(), in.i32());
            case DELETE -> new ZnodeOp.Delete(path, in.i32());
            default -> throw new CorruptionException("an intent has an operation of kind " + kind);
        };
    }
}
