package io.millrace.sql.table;

import io.millrace.sql.access.Principal;
import org.jspecify.annotations.Nullable;

/**
 * As whom a part of a query runs.
 *
 * @param principal whose grants and row policies hold
 * @param user what {@code currentUser()} gives
 * @param stored the context of the view with a definer, or of the row policy; null outside of those
 * @param limited whom the row policy limits; null outside of its condition
 */
record Acting(Principal principal, String user, @Nullable Definer stored, @Nullable Principal limited) {
    static Acting of(Principal principal) {
        return new Acting(principal, principal.user(), null, null);
    }

    Acting as(Principal other) {
        return new Acting(other, other.user(), stored, null);
    }

    Acting inView(Definer view) {
        return new Acting(lentBy(view), user, view, null);
    }

    Acting inPolicy(Definer policy) {
        return new Acting(lentBy(policy), principal.user(), policy, principal);
    }

    /** A read-only user stays read-only when running as a definer. */
    private Principal lentBy(Definer definer) {
        return principal.readOnlyReason().map(definer.principal()::readOnly).orElse(definer.principal());
    }

    /** The principal whose roles and profile SQL functions report. */
    Principal described() {
        return limited == null ? principal : limited;
    }
}
