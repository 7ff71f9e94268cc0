package io.millrace.pipelines.verify;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangePosition;
import io.millrace.formats.debezium.ChangeSample;
import io.millrace.formats.debezium.ConnectType;
import io.millrace.formats.debezium.SettingJson;
import io.millrace.formats.debezium.SourceHistory;
import io.millrace.formats.debezium.SourceNotes;
import io.millrace.ingest.peek.TopicPeek;
import io.millrace.pipelines.mirror.ChangeSamples;
import io.millrace.pipelines.mirror.MirrorNode;
import io.millrace.pipelines.mirror.SourceAdvice;
import io.millrace.pipelines.source.LogPlace;
import io.millrace.pipelines.source.SourceAddress;
import io.millrace.pipelines.source.SourceConnection;
import io.millrace.pipelines.source.SourceField;
import io.millrace.pipelines.source.SourceTable;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.string.StringType;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** One verification of one mirror, from the steps in {@code package-info} to its report. It is used once, by one thread. */
final class TableVerification {

    private static final Logger LOG = LoggerFactory.getLogger(TableVerification.class);
    /** The rate of a verification that nobody waits for, unless the mirror has a setting. */
    private static final long BACKGROUND_ROWS_PER_SECOND = 50_000;
    private static final int MOST_BEGINNINGS = 10;
    /** A table may be locked, or a node away, for a moment. So many failures in a row end the verification. */
    private static final int MOST_FAILURES = 3;
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(2);
    private static final int MOST_NOTES = 30;
    private static final int SAMPLED_MESSAGES = 4;

    private static final String SEVERAL_TABLES = "The topic has changes of several source tables.";

    private record Ending(MirrorVerdict verdict, String reason, boolean isWarning) {}

    private final MirrorNode node;
    private final Function<SourceAddress, SharedSource> sources;
    private final Allowance allowance;
    private final StoredRun run;
    private SourcedMirror mirror;
    private List<String> notes = List.of();
    /** The changes of columns that a repair has followed, in sentences. */
    private String followed = "";
    private boolean hasReachedSource;

    TableVerification(MirrorNode node, Verifications verifications, Function<SourceAddress, SharedSource> sources,
            SourcedMirror mirror, Allowance allowance) {
        this.node = node;
        this.sources = sources;
        this.mirror = mirror;
        this.allowance = allowance;
        this.run = new StoredRun(verifications, mirror, node);
    }

    void run() {
        Ending ending = ending();
        RowFindings findings = run.findings();
        MirrorVerdict verdict = findings.unrepaired() > 0 ? MirrorVerdict.DIFFERS : ending.verdict();
        VerifyReport report = new VerifyReport(verdict, run.request(), mirror.occasion(), run.startMs(),
                node.context().links().clock().millis(), run.cursor().comparedRows(), findings,
                (followed + " " + ending.reason()).strip(), ending.isWarning(),
                notes.stream().limit(MOST_NOTES).toList());
        boolean isNew = run.end(report);
        LOG.atLevel(
                !isNew ? Level.DEBUG : verdict == MirrorVerdict.DIFFERS || report.isWarning() ? Level.WARN : Level.INFO)
                .log("The verification of mirror {} says: {}. See system.mirrors", mirror.tables().target().name(),
                        verdict.word());
    }

    private Ending ending() {
        int failureCount = 0;
        for (int beginnings = 0; beginnings < MOST_BEGINNINGS;) {
            ScanCursor before = run.cursor();
            try {
                return attempt();
            } catch (Redefined _) {
                beginnings++;
            } catch (Undecided e) {
                return new Ending(MirrorVerdict.UNDECIDED, String.valueOf(e.getMessage()), e.isWarning());
            } catch (StoredRun.TakenOver e) {
                throw e;
            } catch (RuntimeException e) {
                allowance.checkRunning();
                LOG.atLevel(e instanceof UserException || e instanceof RetriableException ? Level.DEBUG : Level.WARN)
                        .setCause(e)
                        .log("A step of the verification of mirror {} has failed", mirror.tables().target().name());
                failureCount = run.cursor().equals(before) ? failureCount + 1 : 1;
                if (failureCount == MOST_FAILURES
                        || (!hasReachedSource && e instanceof UserException && before.equals(ScanCursor.START))) {
                    return new Ending(MirrorVerdict.UNDECIDED, e instanceof UserException user ? user.describe()
                            : "The verification has failed: " + e.getMessage(), true);
                }
                TablePair.pause(node, allowance, AFTER_FAILURE);
            }
        }
        return new Ending(MirrorVerdict.UNDECIDED,
                "The table was changed or truncated " + MOST_BEGINNINGS + " times while it was compared.", false);
    }

    private Ending attempt() {
        awaitSteady();
        MirrorTables tables = mirror.tables();
        SharedSource source = sources
                .apply(mirror.addressFor(node.services().server().definers().of(tables.view()), node));
        SourceHistory history = tables.history();
        if (history.noted().hasSeveralTables()) {
            throw Undecided.because(SEVERAL_TABLES);
        }
        List<SourceTable> found = source.use(connection -> mirror.sourceNames()
                .stream()
                .flatMap(name -> connection.table(name).stream())
                .limit(2)
                .toList()); // step 1
        hasReachedSource = true;
        if (found.size() > 1) {
            // The user has called them one. But unlike after a rename, the rows of each would be extra rows for the other.
            throw Undecided.because(SEVERAL_TABLES);
        }
        notes = source.use(SourceConnection::serverNotes);
        if (found.isEmpty()) {
            return new Ending(history.noted().tables().isEmpty() ? MirrorVerdict.UNDECIDED : MirrorVerdict.DIFFERS,
                    "The source has no table " + mirror.sourceNames().getFirst()
                            + ". It was dropped or renamed, or the connection leads to another database or may not see it.",
                    true);
        }
        TablePair pair = new TablePair(new MirrorReads(node, tables, allowance), source, found.getFirst(),
                mirror.settings().timeout());
        ColumnComparison comparison = comparisonOf(pair);
        notes = Stream.of(notes, pair.table().notes(), comparison.notes()).flatMap(List::stream).toList();
        requireComparable(pair, comparison);
        Optional<ColumnComparison.UnseenChange> unseen = comparison.unseenChange();
        return unseen.isPresent() ? afterChange(pair, unseen.get(), comparison.canRepair(unseen.get()))
                : compareRows(pair, comparison);
    }

    /** Waits while the mirror changes its table. Somebody who has asked also waits for the end of a snapshot. */
    private void awaitSteady() {
        Deadline deadline = Deadline.after(node.context().ticker(), mirror.settings().timeout());
        while (true) {
            Catalog catalog = node.awaitCatalog();
            mirror = catalog.byUuid(mirror.id())
                    .flatMap(queue -> MirrorTables.of(queue, catalog))
                    .flatMap(tables -> SourcedMirror.of(tables, catalog))
                    .orElseThrow(
                            () -> Undecided.because("The mirror was dropped or detached, or has no source any more."));
            boolean isChanging = mirror.state().hasWork();
            if (isChanging && deadline.isPassed()) {
                throw Undecided.because("The mirror is changing its table.");
            }
            if (!isChanging && (!run.isRequested() || !mirror.isInSnapshot() || mirror.state().question() != null
                    || deadline.isPassed())) {
                return;
            }
            TablePair.pause(node, allowance, Duration.ofMillis(500));
        }
    }

    private ColumnComparison comparisonOf(TablePair pair) {
        SourceHistory history = pair.mirror().history();
        Optional<List<String>> altered = alteredColumns(pair);
        KnownColumns known = run.know(before -> {
            KnownColumns columns = before.map(earlier -> earlier.following(history, pair.table()))
                    .orElseGet(() -> KnownColumns.first(history, pair.table(), mirror.state().question() != null));
            return altered.map(columns::withAltered).orElse(columns);
        });
        Map<String, DataType> stored = new HashMap<>();
        pair.mirror()
                .target()
                .columns()
                .stream()
                .filter(column -> pair.mirror().queue().column(column.name()).isPresent())
                .forEach(column -> stored.put(column.name(), column.type()));
        return new ColumnComparison(history, stored, pair.table(), known);
    }

    /** Returns the columns that the topic's last messages do not have as the source has them; empty if there is no such message. */
    private Optional<List<String>> alteredColumns(TablePair pair) {
        KafkaEngine queue = node.engineOf(pair.mirror().queue());
        ChangeSample sample = ChangeSamples.of(
                new TopicPeek(queue.access().config(), allowance::checkRunning)
                        .sample(pair.mirror().topic(), SAMPLED_MESSAGES, Optional.empty())
                        .messages(),
                queue.settings(), node.services().server().formats());
        return sample.firstLayout()
                .map(_ -> sample.alteredColumns(name -> pair.table()
                        .column(name)
                        .flatMap(SourceField::reading)
                        .filter(reading -> reading.encoding().kind() == ConnectType.Kind.BYTES)
                        .isPresent()));
    }

    /** Answers the mirror's question if it can, and throws unless the table is meant to have the source's rows now. */
    private void requireComparable(TablePair pair, ColumnComparison comparison) {
        SourceAdvice advice = new SourceAdvice(node, pair.mirror());
        if (mirror.state().question() != null) {
            throw advice.answer(name -> comparison.known().presentName(name, pair.table()),
                    name -> pair.table().column(name).flatMap(SourceField::olderValue))
                            ? new Redefined()
                            : Undecided
                                    .because("The mirror waits for an answer that the source's catalog does not have.");
        }
        if (advice.dropUnsent(name -> comparison.known().presentName(name, pair.table()))) {
            throw new Redefined();
        }
        if (mirror.isInSnapshot()) {
            throw Undecided.because("A snapshot is running. The table is verified when that ends.");
        }
        if (comparison.history().key().isEmpty()) {
            throw Undecided.because("The table has no key, so it is a log of changes, and is not compared.");
        }
        if (pair.table().hasRowFilter() || !advice.storesRowsAsSent()) {
            throw Undecided.because(
                    "The table need not have the source's rows: its publication has a filter, its view was changed, or it has a TTL.");
        }
        advice.requireAllRows();
    }

    /** Columns that differ may be lag too. A repair follows them as their first message would make the mirror do. */
    private Ending afterChange(TablePair pair, ColumnComparison.UnseenChange change, boolean canRepair) {
        ConnectorProof proof = new ConnectorProof(pair);
        proof.await();
        long latestTimeMs = pair.stored().latestTimeMs();
        pair.requireSame();
        if (!run.repairs() || !canRepair) {
            return new Ending(MirrorVerdict.DIFFERS,
                    change.text() + " The mirror follows that with the table's next change"
                            + (canRepair ? ", or with REPAIR." : ".")
                            + " Rows were not compared.",
                    false);
        }
        LogPlace place = proof.place();
        new SourceAdvice(node, pair.mirror()).follow(change.layout(), change.renamed(),
                new ChangePosition(latestTimeMs + 1, place.fileNumber(), place.offset(), 0, place.timeMs()));
        followed = (followed + " " + change.text()).strip();
        throw new Redefined();
    }

    /** Only the schema in a message says which texts the connector masks. */
    private static boolean mayBeMasked(ColumnComparison comparison) {
        return !comparison.known().hasSeenMessage() && comparison.history().layout().isDeclared()
                && comparison.columns()
                        .compared()
                        .fields()
                        .stream()
                        .anyMatch(field -> TypeTraits.plain(field.type()) == StringType.STRING);
    }

    private Ending compareRows(TablePair pair, ColumnComparison comparison) {
        comparison.keyObstacle().ifPresent(reason -> {
            throw Undecided.warning(reason);
        });
        ComparedColumns columns = comparison.columns();
        run.resume(
                SourcedMirror.hashOf(List.of(SettingJson.text(comparison.history().with(SourceNotes.NONE)),
                        pair.mirror().local().uuid(), pair.table().id(), columns)),
                node.gapsOf(pair.mirror().queue()).offsetCount());
        RowComparison rows = new RowComparison(pair, columns, comparison.hasSameOrder(), mayBeMasked(comparison),
                mirror.settings().rowsPerSecond().orElse(run.isRequested() ? 0 : BACKGROUND_ROWS_PER_SECOND), run);
        try {
            rows.run();
        } finally {
            notes = Stream.concat(notes.stream(), rows.notes().stream()).toList();
        }
        pair.requireSame();
        if (run.findings().unrepaired() > 0) {
            return new Ending(MirrorVerdict.DIFFERS, rows.unfitText(), false);
        }
        var _ = run.know(_ -> comparison.known().confirmed(comparison.history(), pair.table()));
        List<String> unread = columns.stored()
                .stream()
                .skip(columns.source().size())
                .map(Field::name)
                .filter(name -> !comparison.history().noted().unsent().contains(name))
                .toList();
        new SourceAdvice(node, pair.mirror()).settle(run.gapCount(), unread.isEmpty());
        return new Ending(
                run.findings().repaired() > 0 || !followed.isEmpty() ? MirrorVerdict.REPAIRED : MirrorVerdict.EQUAL,
                unread.isEmpty() ? ""
                        : "Not compared: " + String.join(", ", unread) + "."
                                + (run.findings().missing() > 0
                                        ? " The rows that were missing have NULL or the type's default there."
                                        : ""),
                false);
    }
}
