package io.millrace.pipelines.state;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.system.Disclosure;
import io.millrace.database.system.RowSink;
import io.millrace.database.system.RowTable;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.SourceNotes;
import io.millrace.pipelines.mirror.Doubts;
import io.millrace.pipelines.mirror.MirrorState;
import io.millrace.pipelines.mirror.Mirrors;
import io.millrace.pipelines.mirror.Question;
import io.millrace.pipelines.verify.Verification;
import io.millrace.pipelines.verify.VerifyReport;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The columns and rows of {@code system.mirrors}. */
record MirrorsTable(ClusterPipelines pipelines) {
    /** An error may quote a message. A table without rows shows a topic, to those who may read the Kafka table that lists it. */
    private static final Disclosure SHOWN = Disclosure.OPEN.rowsOfTables()
            .quoting("error lake_error findings example_keys notes")
            .withholding("error lake_error", (viewer, row) -> viewer.seesAllOf(viewer.rights()
                    .ownership()
                    .quotedBy(QualifiedName.of(row.text("database"), row.text("kafka_table")))))
            .withholding("lag_messages missing_rows verifying_rows", Disclosure::isUnfiltered);

    RowTable table() {
        return new RowTable("mirrors", SHOWN, """
                database String
                table String
                topic String
                kafka_table String
                key Array(String)
                state String
                snapshot String
                lag_messages Nullable(UInt64)
                lag_seconds Nullable(Float64)
                dead_letters_waiting Nullable(UInt64)
                missing_rows UInt64
                question String
                answers Array(String)
                problem String
                error String
                changes.time Array(DateTime)
                changes.text Array(String)
                verdict String
                verified_at Nullable(DateTime)
                last_equal_at Nullable(DateTime)
                verifying_rows Nullable(UInt64)
                findings String
                example_keys Array(String)
                notes Array(String)
                lake_as_of Nullable(DateTime)
                lake_error String
                """, this::rows);
    }

    private void rows(RowSink sink, RowTable.Scan scan) {
        Catalog catalog = pipelines.catalog();
        Predicate<String> isDatabase = PipelineTables.required(scan, "database");
        Map<UUID, MirrorTables> mirrors = MirrorTables.all(catalog)
                .filter(mirror -> isDatabase.test(mirror.target().database()))
                .collect(Collectors.toMap(mirror -> mirror.queue().uuid(), mirror -> mirror));
        if (mirrors.isEmpty()
                && catalog.tables().noneMatch(table -> MirrorTables.statusViewOf(table, catalog).isPresent())) {
            return;
        }
        List<Mirrors.Problem> problems = pipelines.mirrorProblems();
        MirrorLakes lakes = new MirrorLakes(catalog, problems,
                catalog.tables().anyMatch(TableEntry::isKeyedLake) ? pipelines.refreshes() : List.of());
        for (ClusterPipelines.Pipeline pipeline : pipelines.present(table -> mirrors.containsKey(table.uuid()),
                scan.viewer())) {
            UUID queue = pipeline.flow().table().uuid();
            row(sink, Objects.requireNonNull(mirrors.get(queue)), pipeline.facts(), problems.stream()
                    .filter(problem -> problem.table().equals(queue.toString()))
                    .findFirst(), lakes);
        }
        problems.stream()
                .filter(problem -> !mirrors.containsKey(UUID.fromString(problem.table())) && !lakes.has(problem))
                .distinct()
                .forEach(problem -> catalog.byUuid(UUID.fromString(problem.table()))
                        .ifPresent(table -> sink.row(table.database(), table.name().name(), problem.topic(),
                                table.name().name(),
                                List.of(), "failing", "none", null, null, null, 0, "", List.of(),
                                summaryOf(problem, table),
                                problem.text(), List.of(), List.of(), "", null, null, null, "", List.of(), List.of(),
                                null, "")));
    }

    /** For a Kafka table that is no whole mirror. */
    private static String summaryOf(Mirrors.Problem problem, TableEntry table) {
        if (!problem.topic().isEmpty()) {
            return "The topic has no table.";
        }
        return MirrorTables.isQueue(table) ? "The mirror's view or table was renamed or dropped."
                : "The topics cannot be listed.";
    }

    private static String snapshotWord(MirrorState state, SourceNotes notes) {
        return switch (state.snapshot()) {
            case RUNNING, ENDING -> "running";
            case MISSED -> "missed";
            case NONE, COMPLETE -> notes.doubts().stream().anyMatch(SourceNotes.Doubt::isOwed) ? "owed"
                    : PipelineTables.word(state.snapshot());
        };
    }

    private void row(RowSink sink, MirrorTables mirror, PipelineFacts facts, Optional<Mirrors.Problem> problem,
            MirrorLakes lakes) {
        MirrorState state = MirrorDiagnosis.stateOf(mirror, facts);
        Optional<Verification> verification = pipelines.verificationOf(mirror);
        Optional<VerifyReport> report = verification.flatMap(Verification::shown);
        PipelineVerdict verdict = MirrorDiagnosis.of(mirror, facts, pipelines.topology(), verification);
        QualifiedName table = mirror.target().name();
        Optional<Question> question = Optional.ofNullable(state.question())
                .or(() -> MirrorDiagnosis.questionOfConsumer(mirror, verdict));
        SourceNotes notes = mirror.history().noted();
        boolean offersPrune = question.isEmpty() && state.missingRows() > 0;
        boolean offersRepair = question.isEmpty() && state.plan() == null
                && verification.flatMap(Verification::differing).isPresent();
        List<String> answers = offersPrune ? List.of(MirrorDiagnosis.prune(table))
                : offersRepair ? List.of("SYSTEM VERIFY MIRROR " + SqlText.name(table) + " REPAIR")
                        : question.or(
                                () -> problem.flatMap(_ -> Optional.ofNullable(state.plan()))
                                        .flatMap(plan -> plan.otherTypes(mirror)))
                                .or(() -> Doubts.of(notes).filter(_ -> state.plan() == null))
                                .map(each -> each.statements(table))
                                .orElse(List.of());
        Lag lag = facts.lag();
        sink.row(mirror.target().database(), table.name(), String.join(",", facts.topics()),
                mirror.queue().name().name(),
                mirror.history().key(),
                question.isPresent() ? "question"
                        : problem.isPresent() ? "failing" : PipelineTables.word(verdict.state()),
                snapshotWord(state, notes),
                PipelineTables.known(lag.messages()), PipelineTables.known(lag.seconds()),
                facts.lettersWaiting().orElse(null),
                state.missingRows(),
                offersPrune ? "A complete snapshot lacks rows of the table. Are they to be removed?"
                        + (notes.hasSeveralTables() ? " Do that only if it was of all the source tables in the topic."
                                : "")
                        : question.map(Question::text).orElse(""),
                answers,
                problem.map(_ -> "The table cannot follow its source, and tries again.").orElse(verdict.problem()),
                problem.map(Mirrors.Problem::text).orElse(verdict.error()),
                state.log().stream().map(each -> Instant.ofEpochMilli(each.timeMs())).toList(),
                state.log().stream().map(MirrorState.LogLine::text).toList(),
                report.map(each -> each.verdict().word()).orElse(verification.isPresent() ? "pending" : ""),
                report.map(each -> Instant.ofEpochMilli(each.endMs())).orElse(null),
                verification.map(Verification::lastEqualMs)
                        .filter(timeMs -> timeMs > 0)
                        .map(Instant::ofEpochMilli)
                        .orElse(null),
                verification.flatMap(Verification::running)
                        .map(running -> running.cursor().comparedRows())
                        .orElse(null),
                report.map(VerifyReport::text).orElse(""),
                report.map(each -> each.findings().examples()).orElse(List.of()),
                verification.flatMap(Verification::last).map(VerifyReport::notes).orElse(List.of()),
                lakes.asOf(mirror).orElse(null), lakes.errorOf(mirror));
    }
}
