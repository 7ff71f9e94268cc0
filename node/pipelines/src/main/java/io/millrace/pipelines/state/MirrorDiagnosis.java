package io.millrace.pipelines.state;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.table.mirror.LookupSink;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.SourceNotes;
import io.millrace.ingest.consume.PartitionPhase;
import io.millrace.pipelines.mirror.Doubts;
import io.millrace.pipelines.mirror.MirrorState;
import io.millrace.pipelines.mirror.Question;
import io.millrace.pipelines.state.PipelineVerdict.Severity;
import io.millrace.pipelines.state.PipelineVerdict.State;
import io.millrace.pipelines.verify.Verification;
import io.millrace.pipelines.verify.VerifyReport;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import java.util.Optional;

/** The findings about a mirror, which waits at messages and detaches its view as a part of its work. Pure. */
final class MirrorDiagnosis {
    private MirrorDiagnosis() {}

    static MirrorState stateOf(MirrorTables mirror, PipelineFacts facts) {
        return MirrorState.of(mirror.queue())
                .afterGaps(facts.partitions()
                        .stream()
                        .flatMap(each -> each.counters().stream())
                        .mapToLong(Counters::gap)
                        .sum());
    }

    static PipelineVerdict of(MirrorTables mirror, PipelineFacts facts, Topology cluster,
            Optional<Verification> verification) {
        MirrorState state = stateOf(mirror, facts);
        PipelineVerdict usual = Diagnosis.of(facts);
        boolean waits = facts.firstIn(PartitionPhase.DECODER_UNAVAILABLE).isPresent() && usual.state() == State.BLOCKED;
        if (state.question() != null) {
            return waitingForAnswer(waits ? usual.error() : "");
        }
        if (state.plan() != null || waits) {
            return PipelineVerdict
                    .of(State.CHANGING, Severity.WARNING, "Reading waits while the mirror follows its source.",
                            "If that lasts, see the console's page Mirrors, or system.mirrors.")
                    .because(waits ? usual.error() : "");
        }
        if (questionOfConsumer(mirror, usual).isPresent()) {
            return waitingForAnswer(usual.error());
        }
        return usual.severity().compareTo(Severity.WARNING) >= 0 ? usual
                : verification.flatMap(Verification::differing)
                        .map(report -> differing(usual, report))
                        .or(() -> warning(mirror, state, facts, cluster).map(found -> PipelineVerdict.of(usual.state(),
                                Severity.WARNING, found.problem(), found.remedy())))
                        .or(() -> verification.flatMap(Verification::last)
                                .filter(VerifyReport::isWarning)
                                .map(report -> PipelineVerdict.of(usual.state(), Severity.WARNING,
                                        "The mirror goes on, but cannot be compared with its source.",
                                        "Mend the cause, and run SYSTEM VERIFY MIRROR.").because(report.reason())))
                        .orElse(usual);
    }

    /** The example keys are left out, because a verdict is also shown to users who may not read the table. */
    private static PipelineVerdict differing(PipelineVerdict usual, VerifyReport report) {
        return PipelineVerdict
                .of(usual.state(), Severity.WARNING, "The mirror differs from its source.",
                        "See findings, example_keys and notes in system.mirrors. SYSTEM VERIFY MIRROR table REPAIR mends the rows.")
                .because(report.text());
    }

    private static PipelineVerdict waitingForAnswer(String error) {
        return PipelineVerdict.of(State.BLOCKED, Severity.ERROR,
                "The mirror waits for an answer about a change of its source.",
                "The console's page Mirrors and system.mirrors have the question, and a statement for each answer.")
                .because(error);
    }

    /**
     * Returns the question of a mirror whose consumer has stopped by itself: a change would overwrite a row of another source table, or
     * strict settings let no row into a log.
     */
    static Optional<Question> questionOfConsumer(MirrorTables mirror, PipelineVerdict verdict) {
        SourceNotes notes = mirror.history().noted();
        if (verdict.error().contains(SourceNotes.NO_KEY.text())) {
            return Doubts.of(notes);
        }
        return verdict.state() == State.BLOCKED && verdict.error().contains(LookupSink.OVERWRITES)
                && notes.hasSeveralTables() ? Optional.of(Doubts.ofOverwriting(notes)) : Optional.empty();
    }

    private record Warning(String problem, String remedy) {}

    private static Optional<Warning> warning(MirrorTables mirror, MirrorState state, PipelineFacts facts,
            Topology cluster) {
        SourceNotes notes = mirror.history().noted();
        if (state.missingRows() > 0) {
            return Optional.of(new Warning("The mirror has rows that a complete snapshot lacks.",
                    "If the source has deleted them, run " + prune(mirror.target().name()) + "."));
        }
        if (state.snapshot() == MirrorState.Snapshot.MISSED) {
            return Optional.of(new Warning(
                    "The mirror may lack rows, since retention or a seek has kept it from reading some messages, or its topic began without a snapshot.",
                    "Have the connector take a new snapshot that is not incremental."));
        }
        if (mirror.needsDistributedTable(cluster)) {
            return Optional.of(new Warning("Queries of the mirror read only one of the shards.",
                    "Run the statements that millrace admin rebalance prints, and query the new Distributed table."));
        }
        if (notes.doubts().isEmpty() && notes.has(SourceNotes.Flag.IN_SNAPSHOT) && facts.lag().messages() == 0) {
            return Optional.of(new Warning(
                    "A snapshot has begun, and no message has shown its end. Until then, deleted documents are not found.",
                    "MongoDB's connector marks only the last document of its last collection. Mirror that one into the same database, or change a document of this one."));
        }
        return Doubts.of(notes).map(doubts -> new Warning(doubts.text(), "See the answers in system.mirrors."));
    }

    static String prune(QualifiedName table) {
        return "SYSTEM PRUNE MIRROR " + SqlText.name(table);
    }
}
