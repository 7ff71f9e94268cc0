package io.millrace.storage.shardcommit;

import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.table.TablePath;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.quorum.Quorum;
import io.millrace.storage.shardcommit.ShardCommitMessage.Apply;
import io.millrace.storage.shardcommit.ShardCommitMessage.AwaitCopies;
import io.millrace.storage.shardcommit.ShardCommitMessage.BeginQuorum;
import io.millrace.storage.shardcommit.ShardCommitMessage.Discard;
import io.millrace.storage.shardcommit.ShardCommitMessage.Done;
import io.millrace.storage.shardcommit.ShardCommitMessage.Failed;
import io.millrace.storage.shardcommit.ShardCommitMessage.Held;
import io.millrace.storage.shardcommit.ShardCommitMessage.Prepare;
import io.millrace.storage.shardcommit.ShardCommitMessage.Prepared;
import io.millrace.storage.shardcommit.ShardCommitMessage.Renew;
import io.millrace.values.error.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;

/** A message is a byte for the version, a byte for its kind, and its fields. A list begins with its length. Pure. */
final class ShardCommitCodec {
    private static final int VERSION = 1;

    private ShardCommitCodec() {}

    static byte[] encode(ShardCommitMessage message) {
        ByteWriter out = new ByteWriter(64);
        out.u8(VERSION);
        switch (message) {
            case Prepare(String token) -> {
                out.u8('P');
                out.text(token);
            }
            case Prepared(FenceToken fenceToken, List<Held> targets) -> {
                out.u8('p');
                out.text(fenceToken.node());
                out.i32(fenceToken.version());
                out.i32(targets.size());
                targets.forEach(held -> write(held, out));
            }
            case Renew() -> out.u8('R');
            case BeginQuorum(Quorum quorum, SortedMap<String, Long> epochs) -> {
                out.u8('Q');
                write(quorum, out);
                out.i32(epochs.size());
                epochs.forEach((ledger, epoch) -> {
                    out.text(ledger);
                    out.i64(epoch);
                });
            }
            case Apply(List<TargetResult> results) -> {
                out.u8('A');
                out.i32(results.size());
                results.forEach(result -> write(result, out));
            }
            case AwaitCopies(Quorum quorum, Duration maxWait) -> {
                out.u8('C');
                write(quorum, out);
                out.i64(maxWait.toMillis());
            }
            case Discard() -> out.u8('X');
            case Done() -> out.u8('d');
            case Failed(Failed.Kind kind, ErrorCode code, String text) -> {
                out.u8('f');
                out.text(kind.name());
                out.text(code.name());
                out.text(text);
            }
        }
        return out.copyBytes();
    }

    private static void write(Held held, ByteWriter out) {
        out.text(held.target().table().path());
        out.text(LogEntryCodec.encode(held.target().entry()));
        out.text(held.tableId().toString());
        out.i64(held.appliedIndex());
    }

    private static void write(Quorum quorum, ByteWriter out) {
        out.i32(quorum.size());
        out.u8(quorum.isParallel() ? 1 : 0);
    }

    /** The participant has no use for the table partitions that were dropped. */
    private static void write(TargetResult result, ByteWriter out) {
        switch (result) {
            case TargetResult.Logged(long logIndex) -> {
                out.u8(0);
                out.i64(logIndex);
            }
            case TargetResult.AlreadyThere there -> {
                out.u8(1);
                out.text(there.existingToken());
            }
        }
    }

    /** @throws CorruptionException it is not what {@link #encode} writes */
    static ShardCommitMessage decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.u8();
        if (version != VERSION) {
            throw new CorruptionException("a message about held parts has version " + version + ", not " + VERSION);
        }
        int kind = in.u8();
        ShardCommitMessage message = switch (kind) {
            case 'P' -> new Prepare(in.text());
            case 'p' -> new Prepared(new FenceToken(in.text(), in.i32()), list(in, ShardCommitCodec::held));
            case 'R' -> new Renew();
            case 'Q' -> new BeginQuorum(quorum(in), epochs(in));
            case 'A' -> new Apply(list(in, ShardCommitCodec::result));
            case 'C' -> new AwaitCopies(quorum(in), Duration.ofMillis(in.i64()));
            case 'X' -> new Discard();
            case 'd' -> new Done();
            case 'f' -> new Failed(Failed.Kind.valueOf(in.text()), ErrorCode.valueOf(in.text()), in.text());
            default -> throw new CorruptionException("a message about held parts has the unknown kind " + kind);
        };
        in.expectEnd();
        return message;
    }

    private static <T> List<T> list(ByteReader in, Function<ByteReader, T> element) {
        List<T> all = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            all.add(element.apply(in));
        }
        return all;
    }

    private static Held held(ByteReader in) {
        TablePath table = new TablePath(in.text());
        if (!(LogEntryCodec.decode(in.text(), table.log()) instanceof LogEntry.PartsAdded entry)) {
            throw new CorruptionException("a holder's entry for " + table + " adds no parts");
        }
        return new Held(new TargetCommit(table, entry), UUID.fromString(in.text()), in.i64());
    }

    private static Quorum quorum(ByteReader in) {
        return new Quorum(in.i32(), in.u8() == 1);
    }

    private static SortedMap<String, Long> epochs(ByteReader in) {
        SortedMap<String, Long> epochs = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) {
            epochs.put(in.text(), in.i64());
        }
        return epochs;
    }

    private static TargetResult result(ByteReader in) {
        return in.u8() == 0 ? new TargetResult.Logged(in.i64()) : new TargetResult.AlreadyThere(in.text());
    }
}
