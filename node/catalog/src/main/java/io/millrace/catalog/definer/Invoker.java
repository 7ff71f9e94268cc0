package io.millrace.catalog.definer;

import io.millrace.sql.access.Principal;
import java.util.function.Supplier;

/**
 * The user whose statement this thread runs. Finding the columns of a view runs its scalar subqueries, whose values can show in types and
 * in errors, so a view without a definer must not be described with more rights than that user has.
 */
public final class Invoker {
    /**
     * The user belongs to the whole statement. Any table that the statement opens, at any depth, may be a view that needs the user.
     */
    private static final ScopedValue<Principal> INITIATOR = ScopedValue.newInstance();

    private Invoker() {}

    public static <T> T during(Principal initiator, Supplier<T> work) {
        return ScopedValue.where(INITIATOR, initiator.isUnrestricted() ? Principal.NODE : initiator).call(work::get);
    }

    public static void run(Principal initiator, Runnable work) {
        ScopedValue.where(INITIATOR, initiator.isUnrestricted() ? Principal.NODE : initiator).run(work);
    }

    static Principal current() {
        return INITIATOR.orElse(Principal.NODE);
    }
}
