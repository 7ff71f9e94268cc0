package io.millrace.coordination.order;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;
import java.util.OptionalLong;

/**
 * One change of an order, as the code that commits it sees it. It is bound to the thread that makes the change, so that this code serves
 * orders and plain statements alike: without an errand, the methods add nothing.
 * <p>
 * A change that asks for {@link #upTo} may have any number of transactions, and is run again after a crash. Any other is complete with its
 * first transaction that has the {@link #marks}. One that asks for neither must be harmless to repeat.
 */
public final class Errand {

    private static final ScopedValue<Errand> CURRENT = ScopedValue.newInstance();

    private final OrderClaim claim;
    private final OrderProgress before;
    private final int following;
    private OptionalLong lastIndex;
    private OptionalLong awaited = OptionalLong.empty();

    Errand(OrderClaim claim, OrderProgress before, int following) {
        this.claim = claim;
        this.before = before;
        this.following = following;
        this.lastIndex = before.logIndex();
    }

    /** Returns the progress after the change. */
    OrderProgress run(Runnable change) {
        ScopedValue.where(CURRENT, this).run(change);
        return before.at(following, following == OrderProgress.ALL_CHANGED ? awaited : OptionalLong.empty());
    }

    public static boolean isRunning() {
        return CURRENT.isBound();
    }

    /** The log index up to which the change takes rows: that of an earlier try which has committed something, or else this one. */
    public static long upTo(long logIndex) {
        if (!isRunning()) {
            return logIndex;
        }
        Errand errand = CURRENT.get();
        errand.lastIndex = OptionalLong.of(errand.lastIndex.orElse(logIndex));
        return errand.lastIndex.getAsLong();
    }

    /**
     * What a transaction of the change must have.
     *
     * @throws ConflictException another replica has taken over
     */
    public static List<ZnodeOp> marks() {
        if (!isRunning()) {
            return List.of();
        }
        Errand errand = CURRENT.get();
        int next = errand.lastIndex.isPresent() ? errand.before.nextChange() : errand.following;
        return errand.claim.marks(errand.before.at(next, errand.lastIndex));
    }

    /** Tells the rest of the order which log entry the change has made. A crash may lose that. */
    public static void logged(long logIndex) {
        if (isRunning()) {
            CURRENT.get().awaited = OptionalLong.of(logIndex);
        }
    }
}
