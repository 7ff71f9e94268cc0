package io.millrace.coordination.fence;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One value in a persistent znode, changed by compare-and-set under the node's fence. Any thread. Without a connection all calls throw
 * {@link RetriableException}; writes throw as {@link WriterFence#write} does.
 */
public record StoredValue<T>(WriterFence fence, String path, JsonCodec<T> codec) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int ATTEMPTS = 20;

    public Optional<T> read() {
        return readVersioned().map(Versioned::value);
    }

    public Optional<Versioned<T>> readVersioned() {
        return fence.znodes()
                .read(path)
                .map(znode -> new Versioned<>(codec.parse(znode.text(), path), znode.version()));
    }

    /** See {@link Znodes#watch}. */
    public Watch watch(Runnable onChange) {
        return fence.znodes().watch(path, onChange);
    }

    /**
     * Applies a change to the present value, and again if another writer came first.
     *
     * @param change returns empty, or what it got, to write nothing. It must be harmless to repeat: if a reply is lost and another
     *               writer follows at once, it gets a value that has the change already
     * @return the value afterwards
     */
    public Optional<T> update(UnaryOperator<Optional<T>> change) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Optional<Versioned<T>> stored = readVersioned();
            Optional<T> before = stored.map(Versioned::value);
            Optional<T> after = change.apply(before);
            if (after.isEmpty() || after.equals(before)) {
                return before;
            }
            if (replace(stored, after.get(), List::of)) {
                return after;
            }
        }
        throw new RetriableException(path + " was not written in " + ATTEMPTS + " attempts");
    }

    /**
     * Compare-and-set, in one transaction with other operations.
     *
     * @param before as it was read; empty to create the znode, and its parents
     * @return false if the znode is no longer as it was read. If a reply is lost and another writer follows at once, it is false
     *         although the transaction was applied
     * @throws RetriableException also if one of the other operations does not fit; nothing is applied then
     */
    public boolean replace(Optional<? extends Versioned<?>> before, T next, Supplier<List<ZnodeOp>> others) {
        String text = codec.text(next);
        if (before.isEmpty() && path.lastIndexOf('/') > 0) {
            fence.znodes().ensurePath(path.substring(0, path.lastIndexOf('/')));
        }
        ZnodeOp write = ZnodeOp.put(path, text, before.map(Versioned::version));
        try {
            return fence.write(new FencedWrite<Boolean>() {
                @Override
                public List<ZnodeOp> ops() {
                    return Stream.concat(Stream.of(write), others.get().stream()).toList();
                }

                @Override
                public Boolean applied(List<String> paths) {
                    return true;
                }

                @Override
                public Optional<Boolean> find() {
                    int version = before.map(old -> old.version() + 1).orElse(0);
                    return fence.znodes()
                            .read(path)
                            .filter(found -> found.version() >= version && found.text().equals(text))
                            .map(_ -> true);
                }
            }, Deadline.after(fence.ticker(), TIMEOUT));
        } catch (ZnodeConflictException e) {
            if (e.opIndex() > 0) {
                throw new RetriableException(e.path() + " was changed during the commit", e);
            }
            return false;
        }
    }
}
