package io.millrace.clustertests.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Every state that the tables of a world of views have been sent to. It knows nothing of the product. One thread.
 *
 * <p>The orders of one account are in one shard, and each change of them is one block or one statement. So is each change of a customer. A
 * client sends the next change of an account or a customer only when the last is acknowledged. Each therefore goes through one sequence of
 * states, and any prefix of the logs has exactly one state of each.
 */
final class ViewSources {
    static final int ACCOUNTS = 6;
    static final int CUSTOMERS = 4;
    /** The country of a customer who has no row, as a LEFT JOIN fills it in. */
    static final long NO_COUNTRY = 0;
    private static final int STAMP_BITS = 10;
    /** A stamp has room for no more changes of an account. */
    static final int MAX_STEP = (1 << STAMP_BITS) - 1;

    final List<States<List<Order>>> accounts = Stream.generate(() -> new States<List<Order>>(List.of()))
            .limit(ACCOUNTS)
            .toList();
    final List<States<Long>> countries = Stream.generate(() -> new States<>(NO_COUNTRY)).limit(CUSTOMERS).toList();

    /**
     * @param stamp 0, except in the first order of an account. There it counts the account's changes, in bits that no other account uses. So a
     *     sum of stamps over all rows of a view tells which state of each account the view claims to show
     */
    record Order(long account, long id, long customer, long total, long stamp) {}

    /** The states of one account or customer. A <i>step</i> is an index into them. */
    static final class States<T> {
        /** Whether a client is changing it. */
        boolean isTaken;
        private final List<T> sent = new ArrayList<>();
        private int acknowledgedStep;

        States(T first) {
            sent.add(first);
        }

        /** Call it before the change is sent. */
        void add(T next) {
            sent.add(next);
        }

        void acknowledge() {
            acknowledgedStep = lastStep();
        }

        int acknowledgedStep() {
            return acknowledgedStep;
        }

        int lastStep() {
            return sent.size() - 1;
        }

        T at(int step) {
            return sent.get(step);
        }

        T last() {
            return sent.getLast();
        }
    }

    /** One step of each account, and then one of each customer. */
    record Cut(List<Integer> steps) {
        static final Cut FIRST = new Cut(IntStream.range(0, ACCOUNTS + CUSTOMERS).mapToObj(_ -> 0).toList());

        Cut {
            steps = List.copyOf(steps);
        }

        /** The later step of each. */
        Cut max(Cut other) {
            return new Cut(
                    IntStream.range(0, steps.size())
                            .mapToObj(i -> Math.max(steps.get(i), other.steps.get(i)))
                            .toList());
        }
    }

    static long stamp(int account, int step) {
        return (long) step << (STAMP_BITS * account);
    }

    /** The bits of one account in a sum of stamps. */
    static long stampIn(long sum, int account) {
        return sum & stamp(account, MAX_STEP);
    }

    /** In the order of a {@link Cut}. */
    List<States<?>> all() {
        return Stream.<States<?>> concat(accounts.stream(), countries.stream()).toList();
    }

    Cut acknowledged() {
        return new Cut(all().stream().map(States::acknowledgedStep).toList());
    }

    Cut sent() {
        return new Cut(all().stream().map(States::lastStep).toList());
    }

    List<Order> ordersAt(Cut cut) {
        return IntStream.range(0, ACCOUNTS)
                .boxed()
                .flatMap(account -> accounts.get(account).at(cut.steps().get(account)).stream())
                .toList();
    }

    /** By customer. */
    List<Long> countriesAt(Cut cut) {
        return IntStream.range(0, CUSTOMERS)
                .mapToObj(customer -> countries.get(customer).at(cut.steps().get(ACCOUNTS + customer)))
                .toList();
    }
}
