package io.millrace.clustertests.simulation;

import io.millrace.clustertests.simulation.ViewSources.Order;
import io.millrace.clustertests.simulation.ViewSources.States;
import java.util.ArrayList;
import java.util.List;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The statements that change the tables of a world of views. Each notes its states in {@link ViewSources} first, and is then repeated until it is
 * acknowledged. So each is one that a repeat does not change. One thread.
 */
final class ViewChanges {
    /** Two accounts fit into the smallest block of an INSERT, which has eight rows. */
    private static final int ORDERS_PER_ACCOUNT = 4;
    private static final int COUNTRIES = 3;
    private static final String ON_CLUSTER = " ON CLUSTER default";
    private static final String UNTIL_DONE = " SETTINGS mutations_sync = 2";

    private final StatementClient client;
    private final ViewSources sources;
    private final Dice dice;
    /** By customer, the state that each version since the last mutation has given it. */
    private final List<List<Long>> insertedCountries = Stream.<List<Long>> generate(ArrayList::new)
            .limit(ViewSources.CUSTOMERS)
            .toList();
    /** While an operator waits to have a whole table, no other client takes a part of it. */
    private boolean isTableWanted;

    ViewChanges(StatementClient client, ViewSources sources, Dice dice) {
        this.client = client;
        this.sources = sources;
        this.dice = dice;
    }

    void createTables() {
        String replacing = " version UInt64, deleted UInt8) ENGINE = ReplacingMergeTree(version, deleted)";
        create("orders", "(account UInt64, id UInt64, customer UInt64, total UInt64, stamp UInt64," + replacing
                + (dice.oneIn(3) ? " PARTITION BY id % 2" : "") + " ORDER BY (account, id)", ", cityHash64(account)");
        create("customers", "(id UInt64, country UInt64," + replacing + " ORDER BY id", ", cityHash64(id)");
        create("changes", "(customer UInt64, accounts UInt64, amount UInt64, stamps UInt64, _version UInt64,"
                + " _deleted UInt8) ENGINE = MergeTree ORDER BY _version", "");
    }

    private void create(String table, String definition, String shardingKey) {
        send(StatementKind.CREATE_TABLE, "CREATE TABLE IF NOT EXISTS " + table + " " + definition);
        send(StatementKind.CREATE_TABLE, "CREATE TABLE IF NOT EXISTS " + table + "_all AS " + table
                + " ENGINE = Distributed(default, default, " + table + shardingKey + ")");
    }

    void createViews() {
        for (ModelView view : ModelView.values()) {
            send(StatementKind.CREATE_VIEW, view.createStatement());
        }
    }

    /** One block with new versions and deletes for one or two accounts, which may be in different shards. */
    void insertOrders() {
        List<States<List<Order>>> taken = new ArrayList<>();
        List<String> rows = new ArrayList<>();
        for (int i = dice.between(1, 2); i > 0; i--) {
            int account = dice.between(0, ViewSources.ACCOUNTS - 1);
            States<List<Order>> states = sources.accounts.get(account);
            if (states.lastStep() < ViewSources.MAX_STEP && tryTake(states)) {
                taken.add(states);
                states.add(nextOrders(account, states, rows));
            }
        }
        if (!taken.isEmpty()) {
            commit(taken, StatementKind.INSERT, "INSERT INTO orders_all VALUES " + String.join(", ", rows));
        }
    }

    /** The first order is always written, and never has the total 0 that a view filters out, because it carries the stamp. */
    private List<Order> nextOrders(int account, States<List<Order>> states, List<String> rows) {
        int step = states.lastStep() + 1;
        List<Order> next = new ArrayList<>(states.last());
        for (long id : IntStream.range(0, ORDERS_PER_ACCOUNT).filter(i -> i == 0 || dice.oneIn(2)).toArray()) {
            Order order = new Order(account, id, dice.between(0, ViewSources.CUSTOMERS - 1),
                    id > 0 && dice.oneIn(6) ? 0 : dice.between(1, 99), id == 0 ? ViewSources.stamp(account, step) : 0);
            boolean isDeleted = id > 0 && dice.oneIn(3);
            next.removeIf(old -> old.id() == id);
            if (!isDeleted) {
                next.add(order);
            }
            rows.add(values(account, id, order.customer(), order.total(), order.stamp(), step, isDeleted ? 1 : 0));
        }
        return List.copyOf(next);
    }

    void insertCustomer() {
        int customer = dice.between(0, ViewSources.CUSTOMERS - 1);
        States<Long> states = sources.countries.get(customer);
        if (tryTake(states)) {
            long country = dice.between(1, COUNTRIES);
            boolean isDeleted = dice.oneIn(4);
            states.add(isDeleted ? ViewSources.NO_COUNTRY : country);
            insertedCountries.get(customer).add(states.last());
            commit(List.of(states), StatementKind.INSERT, "INSERT INTO customers_all VALUES "
                    + values(customer, country, states.lastStep(), isDeleted ? 1 : 0));
        }
    }

    private static String values(long... columns) {
        return LongStream.of(columns).mapToObj(Long::toString).collect(Collectors.joining(", ", "(", ")"));
    }

    /** DELETE FROM hides all of its rows at once. UPDATE goes part by part, so it changes one order only, and has one step all the same. */
    void mutateOrders() {
        int account = dice.between(0, ViewSources.ACCOUNTS - 1);
        States<List<Order>> states = sources.accounts.get(account);
        if (!tryTake(states)) {
            return;
        }
        long id = dice.between(0, ORDERS_PER_ACCOUNT - 2);
        String where = " WHERE account = " + account + " AND id ";
        if (dice.oneIn(2)) {
            long total = dice.between(1, 99);
            states.add(states.last()
                    .stream()
                    .map(old -> old.id() == id ? new Order(account, id, old.customer(), total, old.stamp()) : old)
                    .toList());
            commit(List.of(states), StatementKind.ALTER_UPDATE,
                    "ALTER TABLE orders" + ON_CLUSTER + " UPDATE total = " + total + where + "= " + id + UNTIL_DONE);
        } else {
            states.add(states.last().stream().filter(old -> old.id() < id).toList());
            commit(List.of(states), StatementKind.DELETE_FROM, "DELETE FROM orders" + ON_CLUSTER + where + ">= " + id);
        }
    }

    /** It goes part by part. So FINAL may show earlier versions of the customer again, from the newest to the oldest, before it shows none. */
    void deleteCustomer() {
        int customer = dice.between(0, ViewSources.CUSTOMERS - 1);
        States<Long> states = sources.countries.get(customer);
        if (tryTake(states)) {
            insertedCountries.get(customer).reversed().forEach(states::add);
            insertedCountries.get(customer).clear();
            states.add(ViewSources.NO_COUNTRY);
            commit(List.of(states), StatementKind.ALTER_DELETE,
                    "ALTER TABLE customers" + ON_CLUSTER + " DELETE WHERE id = " + customer + UNTIL_DONE);
        }
    }

    void truncate() {
        if (dice.oneIn(2)) {
            truncate("orders", sources.accounts, List.of());
        } else {
            truncate("customers", sources.countries, ViewSources.NO_COUNTRY);
        }
    }

    private <T> void truncate(String table, List<States<T>> all, T empty) {
        if (isTableWanted) {
            return;
        }
        isTableWanted = true;
        while (all.stream().anyMatch(states -> states.isTaken)) {
            client.pause(10, 100);
        }
        isTableWanted = false;
        for (States<T> states : all) {
            states.isTaken = true;
            states.add(empty);
        }
        commit(all, StatementKind.TRUNCATE, "TRUNCATE TABLE " + table + ON_CLUSTER);
    }

    /** It changes no state. CLEANUP is left out for the sources, where a late repeat of an INSERT would bring a deleted row back. */
    void optimize() {
        List<String> targets = List.of("orders FINAL", "orders FINAL", "customers FINAL", "changes FINAL",
                "revenue FINAL", "wide FINAL CLEANUP", "spending FINAL CLEANUP");
        var _ = client.ask(StatementKind.OPTIMIZE, client.anyNode(),
                "OPTIMIZE TABLE " + targets.get(dice.between(0, targets.size() - 1)));
    }

    private boolean tryTake(States<?> states) {
        if (isTableWanted || states.isTaken) {
            return false;
        }
        states.isTaken = true;
        return true;
    }

    private void commit(List<? extends States<?>> taken, StatementKind kind, String sql) {
        send(kind, sql);
        for (States<?> states : taken) {
            states.acknowledge();
            states.isTaken = false;
        }
    }

    private void send(StatementKind kind, String sql) {
        var _ = client.untilOk(kind, sql);
    }
}
