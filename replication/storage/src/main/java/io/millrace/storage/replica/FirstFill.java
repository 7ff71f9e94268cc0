package io.millrace.storage.replica;

import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableLog;
import io.millrace.storage.store.MetaSpace;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.TableStorage;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Whether a new replica has got the parts that the table had when the replica joined. The same for a hidden table that
 * is shown to queries, and for a target at the end of its POPULATE. It survives restarts.
 * The replica's owner thread changes it; any thread asks, hides and shows.
 */
public final class FirstFill {
    static final String SPACE = "first-fill";
    /** Ends the key that a hidden table has. */
    static final String HIDDEN = "/hidden";

    private enum Stage {
        /** Nothing is applied, and the end of the log is not known yet. */
        UNKNOWN,
        FILLING,
        /** Only lost parts are missing. */
        READABLE,
        COMPLETE
    }

    /** The store has the key of a hidden table in all but the first. */
    private enum Visibility {
        SHOWN, HIDDEN,
        /** Hidden before it was filled. A query that found it until then must not read it. */
        WITHDRAWN,
        /** No longer hidden. But it may be dropped already, and this node may have created an empty log for it. */
        UNCONFIRMED,
        /** The DDL log has no later statement, and the end of the table's log is not known yet. */
        CONFIRMED;

        boolean isBeingShown() {
            return this == UNCONFIRMED || this == CONFIRMED;
        }
    }

    /** What a query finds that needs none of the absent parts. */
    public enum Access {
        FILLING, READABLE,
        /** It was hidden again before it was filled. Only its job may read it. */
        WITHDRAWN
    }

    private final TableStorage storage;
    private final FetchQueue fetches;
    private final MetaSpace space;
    private final String key;
    /** Keeps the visibility and the key of a hidden table in step. */
    private final Lock showing = new ReentrantLock();
    private volatile Stage stage;
    private long joinedAtIndex;
    /** It was complete, and only waits for the parts of a job. The stored index has one more byte then. */
    private volatile boolean isCatchingUp;
    private volatile Visibility visibility;
    /** Guarded by {@link #showing}. */
    private boolean isBeingPopulated;
    /** The missing part that should arrive last. Until it has, the others need no check. */
    private Optional<PartId> awaited = Optional.empty();

    FirstFill(PartStore store, TableStorage storage, FetchQueue fetches, long appliedIndex) {
        this.storage = storage;
        this.fetches = fetches;
        this.space = store.space(SPACE);
        this.key = storage.tableId().toString();
        this.visibility = space.get(key + HIDDEN) != null ? Visibility.HIDDEN : Visibility.SHOWN;
        byte[] stored = space.get(key);
        if (stored != null) {
            joinedAtIndex = ByteBuffer.wrap(stored).getLong();
            isCatchingUp = stored.length > Long.BYTES;
            stage = Stage.FILLING;
        } else {
            stage = appliedIndex == TableLog.START ? Stage.UNKNOWN : Stage.COMPLETE;
        }
    }

    /**
     * Whether queries may read this replica. A restart during a swap makes it wait for parts like a new one. So does a cold part without
     * its tail: S3 may be unreachable for hours, and its rows must not be left out meanwhile.
     */
    public boolean isReadable() {
        return access() == Access.READABLE && storage.index().absentColdParts().isEmpty();
    }

    public Access access() {
        Visibility now = visibility;
        if (!isFilled(now) || !storage.swap().isReadable()) {
            return Access.FILLING;
        }
        return now == Visibility.WITHDRAWN ? Access.WITHDRAWN : Access.READABLE;
    }

    /** Whether all parts that can still come have come. */
    public boolean isFilled() {
        return isFilled(visibility);
    }

    private boolean isFilled(Visibility now) {
        return !now.isBeingShown() && stage.compareTo(Stage.READABLE) >= 0;
    }

    /** Whether queries wait for nothing but the parts that the table had at the end of a job. */
    public boolean awaitsOnlyPartsOfJob() {
        Visibility now = visibility;
        return isCatchingUp && (now == Visibility.SHOWN || now == Visibility.HIDDEN) && storage.swap().isReadable();
    }

    /** Whether it waits for this node to apply the rest of the DDL log. */
    public boolean awaitsStatements() {
        return visibility == Visibility.UNCONFIRMED;
    }

    /** Whether this disk has had the whole table at some time. */
    public boolean isComplete() {
        return stage == Stage.COMPLETE;
    }

    /** Call it before the first entry is applied. */
    void join(LongSupplier endOfLog) {
        if (stage != Stage.UNKNOWN) {
            return;
        }
        joinedAtIndex = endOfLog.getAsLong();
        if (joinedAtIndex == TableLog.START) {
            stage = Stage.COMPLETE;
        } else {
            space.put(key, ByteBuffer.allocate(Long.BYTES).putLong(joinedAtIndex).array());
            stage = Stage.FILLING;
        }
    }

    /** The disk is an older copy: it has had the parts up to this index, and needs them again like a new one. */
    void refill(long publishedIndex) {
        fillUpTo(publishedIndex, false);
    }

    private void fillUpTo(long logIndex, boolean wasComplete) {
        joinedAtIndex = Math.max(joinedAtIndex, logIndex);
        space.put(key, ByteBuffer.allocate(Long.BYTES + (wasComplete ? 1 : 0)).putLong(joinedAtIndex).array());
        isCatchingUp = wasComplete;
        stage = Stage.FILLING;
    }

    /** Nothing more will come, so what is here may be read. */
    void giveUp() {
        change(now -> now.isBeingShown() ? Visibility.HIDDEN : now);
        noteGone();
    }

    /** As {@link #giveUp}, but a table that is just being shown stays unreadable: a later rebuild may have dropped it. */
    void noteGone() {
        if (stage.compareTo(Stage.READABLE) < 0) {
            stage = Stage.READABLE;
        }
    }

    /** No query reads the table for now. So none has seen how far this replica lags. */
    public void hide() {
        change(now -> switch (now) {
            case SHOWN -> stage == Stage.FILLING ? Visibility.WITHDRAWN : Visibility.HIDDEN;
            case HIDDEN -> Visibility.HIDDEN;
            case WITHDRAWN, UNCONFIRMED, CONFIRMED -> Visibility.WITHDRAWN;
        });
    }

    /** Queries go on, and are told that rows are missing. {@link #show} ends that as it does for a hidden table. */
    public void beginPopulation() {
        change(now -> {
            isBeingPopulated = true;
            return now == Visibility.SHOWN ? Visibility.HIDDEN : now;
        });
    }

    /** If the table was hidden, queries wait for {@link #confirmShown}, and until this replica has all that the log has then. */
    public void show() {
        change(now -> {
            isBeingPopulated = false;
            return now == Visibility.SHOWN ? now : Visibility.UNCONFIRMED;
        });
    }

    /** The node has applied all statements since {@link #show}. */
    public void confirmShown() {
        change(now -> now == Visibility.UNCONFIRMED ? Visibility.CONFIRMED : now);
    }

    private void finishShowing(long endOfLog) {
        change(now -> {
            if (now != Visibility.CONFIRMED) {
                return now;
            }
            fillUpTo(endOfLog, isComplete() || isCatchingUp);
            return isBeingPopulated ? Visibility.HIDDEN : Visibility.SHOWN;
        });
    }

    private void change(UnaryOperator<Visibility> step) {
        showing.lock();
        try {
            Visibility next = step.apply(visibility);
            if (next == Visibility.SHOWN && visibility != Visibility.SHOWN) {
                space.delete(key + HIDDEN);
            } else if (next != Visibility.SHOWN && visibility == Visibility.SHOWN) {
                space.put(key + HIDDEN, new byte[1]);
            }
            visibility = next;
        } finally {
            showing.unlock();
        }
    }

    void update(long appliedIndex, LongSupplier endOfLog) {
        if (visibility == Visibility.CONFIRMED) {
            finishShowing(endOfLog.getAsLong());
        }
        if (!isFilled()) {
            storage.swap().releaseFormer(); // this replica has never had all of them
        }
        if (isComplete() || appliedIndex < joinedAtIndex
                || awaited.flatMap(storage.index()::find).filter(this::isMissing).filter(this::mayCome).isPresent()) {
            return;
        }
        List<PartRecord> missing = storage.partSet().stream().filter(this::isMissing).toList();
        awaited = missing.stream()
                .filter(this::mayCome)
                .max(Comparator.comparingLong(part -> part.fact().maxBlock()))
                .map(PartRecord::partId);
        if (missing.isEmpty() || (isCatchingUp && awaited.isEmpty())) { // a complete replica repairs lost parts
            delete();
            stage = Stage.COMPLETE;
        } else if (awaited.isEmpty()) {
            stage = Stage.READABLE;
        }
    }

    private boolean isMissing(PartRecord part) {
        return part.state() == PartState.KNOWN && part.fact().minBlock() <= joinedAtIndex
                && storage.index().wholeCover(part.partId()).isEmpty();
    }

    private boolean mayCome(PartRecord part) {
        return storage.index()
                .arrivingWith(part.fact())
                .stream()
                .noneMatch(each -> fetches.find(each.partId()).filter(Fetch::isLost).isPresent());
    }

    void delete() {
        if (!isComplete()) {
            space.delete(key);
        }
    }

    /** The table is dropped. */
    void deleteAll() {
        delete();
        if (visibility != Visibility.SHOWN) {
            space.delete(key + HIDDEN);
        }
    }
}
