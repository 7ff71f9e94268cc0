package io.millrace.database.system;

import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Who may read a system table, which of its rows, and which of their values. Immutable. */
public final class Disclosure {
    /** Everybody may read it. */
    public static final Disclosure OPEN = new Disclosure(true, (_, _) -> true, List.of());
    /** Reading it needs SELECT on it. */
    public static final Disclosure GRANTED = new Disclosure(false, (_, _) -> true, List.of());

    private final boolean isOpen;
    private final BiPredicate<Principal, Row> shows;
    private final List<Withheld> withheld;

    /** A row of a system table, with all of its columns. */
    public interface Row {
        String systemTable();

        /** @param column its values are not {@linkplain RowSink#lazy lazy} */
        String text(String column);
    }

    record Withheld(List<String> columns, BiPredicate<Principal, Row> unless) {}

    private Disclosure(boolean isOpen, BiPredicate<Principal, Row> shows, List<Withheld> withheld) {
        this.isOpen = isOpen;
        this.shows = shows;
        this.withheld = withheld;
    }

    /** Only rows that also pass this test. */
    public Disclosure where(BiPredicate<Principal, Row> test) {
        return new Disclosure(isOpen, shows.and(test), withheld);
    }

    /** Only rows whose columns {@code database} and {@code table} name a table that the viewer may see. */
    public Disclosure rowsOfTables() {
        return where((viewer, row) -> viewer.maySee(row.text("database"), row.text("table")));
    }

    /** As {@link #rowsOfTables}, but none if a row policy hides rows of that table: these rows would count them. */
    public Disclosure rowsOfUnfilteredTables() {
        return rowsOfTables().where(Disclosure::isUnfiltered);
    }

    /** Only rows that have the viewer's name in this column, unless it has SELECT on the system table. */
    public Disclosure ownRowsUnlessGranted(String column) {
        return where((viewer, row) -> row.text(column).equals(viewer.user()) || isGranted(viewer, row.systemTable()));
    }

    /** These columns, separated by spaces, are NULL, zero or empty in rows that do not pass the test. */
    public Disclosure withholding(String columns, BiPredicate<Principal, Row> unless) {
        Withheld more = new Withheld(List.of(columns.strip().split("\\s+")), unless);
        return new Disclosure(isOpen, shows, Stream.concat(withheld.stream(), Stream.of(more)).toList());
    }

    /** For columns that may quote values of the table which the row is about: only users who may read all of that table see them. */
    public Disclosure quoting(String columns) {
        return withholding(columns, (viewer, row) -> viewer.seesWhole(row.text("database"), row.text("table")));
    }

    /** For the errors of statements, which can quote any table: they are for the user in the column {@code user}, and who may read all. */
    public Disclosure quotingAnything(String columns) {
        return withholding(columns, (viewer, row) -> mayReadErrorOf(row.text("user"), viewer));
    }

    static boolean mayReadErrorOf(String user, Principal viewer) {
        return user.equals(viewer.user()) || viewer.seesEverything();
    }

    /** Whether the viewer may read what the work on the table that the row is about can quote, also of other tables. */
    public static boolean seesErrors(Principal viewer, Row row) {
        return viewer.seesErrorsOf(row.text("database"), row.text("table"));
    }

    /** The error of a Kafka table's consumer may quote a message, or what a view reads. */
    public static boolean mayReadConsumerErrors(Principal viewer, Row row) {
        return seesErrors(viewer, row) || viewer
                .may(new Need(Privilege.READ_DEAD_LETTERS, GrantTarget.table(row.text("database"), row.text("table"))));
    }

    public static boolean isUnfiltered(Principal viewer, Row row) {
        return viewer.rowFilter(row.text("database"), row.text("table")).isEmpty();
    }

    static boolean isGranted(Principal viewer, String systemTable) {
        return viewer.may(new Need(Privilege.SELECT, GrantTarget.table(SystemTables.DATABASE, systemTable)));
    }

    boolean isOpen() {
        return isOpen;
    }

    boolean shows(Principal viewer, Row row) {
        return shows.test(viewer, row);
    }

    List<Withheld> withheld() {
        return withheld;
    }
}
