package io.millrace.pipelines.state;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.ingest.consume.PartitionPhase;
import io.millrace.pipelines.mirror.MirrorState;
import io.millrace.pipelines.state.PipelineVerdict.Severity;
import io.millrace.pipelines.state.PipelineVerdict.State;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;

/** The findings about a mirror, which waits at messages and detaches its view as a part of its work. Pure. */
final class MirrorVerdicts {
    private MirrorVerdicts() {}

    static MirrorState stateOf(MirrorTables mirror, PipelineFacts facts) {
        return MirrorState.of(mirror.queue())
                .afterGaps(facts.partitions()
                        .stream()
                        .flatMap(each -> each.counters().stream())
                        .mapToLong(Counters::gap)
                        .sum());
    }

    static PipelineVerdict of(MirrorTables mirror, PipelineFacts facts, Topology cluster) {
        MirrorState state = stateOf(mirror, facts);
        PipelineVerdict usual = Diagnosis.of(facts);
        boolean waits = facts.firstIn(PartitionPhase.DECODER_UNAVAILABLE).isPresent() && usual.state() == State.BLOCKED;
        if (state.question() != null) {
            return PipelineVerdict.of(State.BLOCKED, Severity.ERROR,
                    "The mirror waits for an answer about a change of its source.",
                    "The console's page Mirrors and system.mirrors have the question, and a statement for each answer.")
                    .because(waits ? usual.error() : "");
        }
        if (state.plan() != null || waits) {
            return PipelineVerdict
                    .of(State.CHANGING, Severity.WARNING, "Reading waits while the mirror follows its source.",
                            "If that lasts, see the console's page Mirrors, or system.mirrors.")
                    .because(waits ? usual.error() : "");
        }
        if (state.missingRows() > 0 && usual.severity().compareTo(Severity.WARNING) < 0) {
            return PipelineVerdict.of(usual.state(), Severity.WARNING,
                    "The mirror has rows that a complete snapshot lacks.",
                    "If the source has deleted them, run " + prune(mirror.target().name()) + ".");
        }
        if (state.snapshot() == MirrorState.Snapshot.MISSED && usual.severity().compareTo(Severity.WARNING) < 0) {
            return PipelineVerdict.of(usual.state(), Severity.WARNING,
                    "The mirror may lack rows, since retention or a seek has kept it from reading some messages.",
                    "Have the connector take a new snapshot that is not incremental.");
        }
        if (mirror.needsDistributedTable(cluster) && usual.severity().compareTo(Severity.WARNING) < 0) {
            return PipelineVerdict.of(usual.state(), Severity.WARNING,
                    "Queries of the mirror read only one of the shards.",
                    "Run the statements that millrace admin rebalance prints, and query the new Distributed table.");
        }
        return usual;
    }

    static String prune(QualifiedName table) {
        return "SYSTEM PRUNE MIRROR " + SqlText.name(table);
    }
}
