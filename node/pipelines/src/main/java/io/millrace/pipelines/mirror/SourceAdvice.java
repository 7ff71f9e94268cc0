package io.millrace.pipelines.mirror;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.database.system.TextRows;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangePosition;
import io.millrace.formats.debezium.SourceEvent;
import io.millrace.formats.debezium.SourceLayout;
import io.millrace.formats.debezium.SourceNotes;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes a mirror by what a look at its source has shown. Each change is refused if another statement has changed the mirror since it had these definitions.
 * Thread-safe.
 */
public record SourceAdvice(MirrorNode node, MirrorTables mirror) {

    private static final Logger LOG = LoggerFactory.getLogger(SourceAdvice.class);

    /**
     * Answers the open question if the source's catalog can tell, and returns whether it has.
     *
     * @param presentName gives the name that a column has in the source now, which is an empty text if it was dropped
     * @param olderValue gives the value that older rows have in a new column
     */
    public boolean answer(Function<String, Optional<String>> presentName,
            Function<String, Optional<String>> olderValue) {
        MirrorSettings now = MirrorSettings.of(mirror);
        Optional<Answer> known = Objects.requireNonNull(now.state().question())
                .answers()
                .stream()
                .flatMap(offered -> (switch (offered.kind()) {
                    case RENAME, DROP ->
                        presentName.apply(offered.column()).filter(offered.value()::equals).map(_ -> offered);
                    case FILL -> olderValue.apply(offered.column())
                            .map(value -> new Answer(Answer.Kind.FILL, offered.column(), value));
                    case RETYPE, FILL_WITH_NULL, DELETE_ROWS, USE_KEY, KEEP_LOG, SET_ASIDE, ONE_TABLE, ACCEPT ->
                        Optional.<Answer> empty();
                }).stream())
                .filter(answer -> !now.state().answers().contains(answer))
                .findFirst();
        known.ifPresent(answer -> {
            store(now.with(now.state().answered(answer)));
            LOG.info("The source's catalog has answered the question of mirror {} about column {}",
                    mirror.target().name(), answer.column());
        });
        return known.isPresent();
    }

    /** Drops a column that only snapshots have had, if the source has dropped it. Returns whether there was one. */
    public boolean dropUnsent(Function<String, Optional<String>> presentName) {
        MirrorSettings now = MirrorSettings.of(mirror);
        Optional<String> gone = now.history()
                .noted()
                .unsent()
                .stream()
                .filter(name -> presentName.apply(name).equals(Optional.of("")))
                .findFirst();
        gone.ifPresent(name -> store(MirrorCommands.unasked(now, new Answer(Answer.Kind.DROP, name, ""), mirror)));
        return gone.isPresent();
    }

    /**
     * Plans a schema change that no message has shown yet. A repair of all rows must follow, so values that cannot simply be kept are dropped.
     *
     * @param renamed by its old name, the new name of a column, or an empty text if it is gone
     * @param at after all changes with the old columns, and before all others
     */
    public void follow(SourceLayout layout, Map<String, String> renamed, ChangePosition at) {
        MirrorSettings next = MirrorSettings.of(mirror);
        List<String> oldNames = next.history().layout().names();
        for (Map.Entry<String, String> column : renamed.entrySet()) {
            next = next.with(next.state()
                    .answered(column.getValue().isEmpty() || oldNames.contains(column.getValue())
                            ? new Answer(Answer.Kind.DROP, column.getKey(), "")
                            : new Answer(Answer.Kind.RENAME, column.getKey(), column.getValue())));
        }
        Map<String, DataType> columns = ChangePlanner.of(mirror, at).columns();
        while (true) {
            next = new ChangePlanner(next, columns, at).after(new SourceEvent.NewLayout(layout, Map.of()), Set.of());
            Question question = next.state().question();
            if (question == null) {
                store(next);
                return;
            }
            MirrorState asking = next.state();
            next = next.with(asking.answered(answerBeforeRepair(question, next.history().key())
                    .filter(answer -> !asking.answers().contains(answer))
                    .orElseThrow(() -> new UserException(ErrorCode.NOT_IMPLEMENTED,
                            "A repair cannot decide this: " + question.text()))));
        }
    }

    /** Prefers the answers that cannot fail on the stored rows. A column of the key cannot be dropped. */
    private static Optional<Answer> answerBeforeRepair(Question question, List<String> key) {
        Stream<Predicate<Answer>> choices = Stream.of(
                answer -> answer.kind() == Answer.Kind.RENAME && answer.value().equals(answer.column()),
                answer -> answer.kind() == Answer.Kind.DROP && !key.contains(answer.column()),
                answer -> answer.kind() == Answer.Kind.RETYPE,
                answer -> answer.kind() == Answer.Kind.FILL, answer -> answer.kind() == Answer.Kind.DELETE_ROWS);
        return choices.flatMap(choice -> question.answers().stream().filter(choice)).findFirst();
    }

    /**
     * Records that the mirror has the source's rows, so that it needs no snapshot.
     *
     * @param gapCount how many offsets it had skipped unread when the comparison began
     * @param hasAllValues whether all of its columns were compared
     */
    public void settle(long gapCount, boolean hasAllValues) {
        MirrorSettings now = MirrorSettings.of(mirror);
        MirrorState state = now.state().afterGaps(gapCount);
        MirrorSettings next = !hasAllValues ? now.with(now.state().with(now.state().snapshot(), 0))
                : now.with(state
                        .with(state.snapshot() == MirrorState.Snapshot.MISSED ? MirrorState.Snapshot.COMPLETE
                                : state.snapshot(), 0)
                        .withGapCount(Math.max(gapCount, state.gapCount())))
                        .noting(notes -> notes.withoutDoubts(SourceNotes.Doubt::isOwed));
        if (!next.equals(now)) {
            store(next);
        }
    }

    private void store(MirrorSettings next) {
        try {
            new Follower(node, mirror).store(next);
        } catch (RetriableException e) {
            // The settings are stored, and a node has begun to act on them. If they are not, the caller's next look at the mirror shows that.
            LOG.debug("Mirror {} has changed again: {}", mirror.target().name(), e.getMessage());
        }
    }

    /** Whether the table is meant to have all rows and values of the messages. It is not if the user has changed its view, or given it a TTL. */
    public boolean storesRowsAsSent() {
        MirrorDesign design = MirrorDesign.of(
                new MirrorDesign.Names(mirror.local().name(), mirror.target().name(), mirror.queue().name(),
                        mirror.view().name()),
                mirror.queue(), mirror.history());
        return SqlText.format(mirror.view().query().orElseThrow())
                .equals(SqlText.format(TextRows.parse(design.query()))) && mirror.local().storage().ttl().isEmpty();
    }

    /** @throws UserException unless a query of this node, as the definer of the mirror's view, sees all of its rows */
    public void requireAllRows() {
        new MirrorRows(node, mirror).requireAll();
    }
}
