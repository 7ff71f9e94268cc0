package io.millrace.catalog.definer;

import io.millrace.sql.access.Principal;
import java.util.function.Supplier;

/**
 * The user whose statement this thread runs. Finding the columns of a view runs its scalar subqueries, whose values can show in types and
 * in errors, so a view without a definer must not be described with more rights than that user has.
 */
public final class Invoker {
    private static final ScopedValue<Principal> ASKER = ScopedValue.newInstance();

    private Invoker() {}

    public static <T> T during(Principal asker, Supplier<T> work) {
        return ScopedValue.where(ASKER, asker.isUnrestricted() ? Principal.NODE : asker).call(work::get);
    }

    public static void run(Principal asker, Runnable work) {
        ScopedValue.where(ASKER, asker.isUnrestricted() ? Principal.NODE : asker).run(work);
    }

    static Principal current() {
        return ASKER.orElse(Principal.NODE);
    }
}
