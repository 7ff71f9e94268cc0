package io.millrace.storage.mergescheduler;

import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.Preparation;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/** One move of a part to another disk. Used once, by the caller's thread. */
public final class Relocation {
    /** How long a finished copy waits for ZooKeeper. */
    private static final Duration PUBLISH_TIMEOUT = Duration.ofSeconds(30);
    private static final MergePublisher.Stops STOPS = new MergePublisher.Stops(RelocationFailpoints.AFTER_COPY,
            RelocationFailpoints.AFTER_CHECK, RelocationFailpoints.AFTER_COMMIT, RelocationFailpoints.AFTER_APPLY);

    /** How a move ended, unless it failed. */
    public enum Outcome {
        MOVED,
        ALREADY_THERE,
        /** The part is being merged or moved here, or has not arrived here or on a second replica yet. */
        NOT_NOW,
        /** A merge, a drop or another move has taken the part. */
        GONE
    }

    private final MergeContext context;
    private final TableReplica replica;
    private final PartIndex index;
    private final MergeClaims claims;
    private final MergeRunner runner;
    private final Optional<String> disk;
    private final LongConsumer onCopied;

    Relocation(MergeContext context, TableReplica replica, MergeClaims claims, MergeRunner runner,
            Optional<String> disk, LongConsumer onCopied) {
        this.context = context;
        this.replica = replica;
        this.index = replica.storage().index();
        this.claims = claims;
        this.runner = runner;
        this.disk = disk;
        this.onCopied = onCopied;
    }

    Outcome run(PartId part) {
        PartFact source = index.find(part).map(PartRecord::fact).orElse(null);
        claims.requireOpen(); // a closed table looks empty
        if (source == null) {
            return Outcome.GONE;
        }
        if (source.coldDisk().equals(disk)) {
            return Outcome.ALREADY_THERE;
        }
        if (!claims.claimToRelocate(source)) {
            return Outcome.NOT_NOW;
        }
        try {
            if (disk.isEmpty() && !runner.awaitSecondCopy(List.of(part), claims::requireWanted)) {
                return Outcome.NOT_NOW;
            }
            String token = PartRecord.RELOCATION_TOKEN_PREFIX + context.replicas().partIds().get();
            Optional<PartFact> copy = copy(source, token); // step 1
            if (copy.isEmpty()) {
                return Outcome.NOT_NOW;
            }
            new MergePublisher(context, replica, PUBLISH_TIMEOUT, claims::requireWanted).replace(token, List.of(source),
                    copy, MergePublisher.Effect.NONE, () -> {}, STOPS); // steps 2 to 4
            return Outcome.MOVED;
        } catch (SourcesGoneException e) {
            claims.requireOpen();
            return Outcome.GONE;
        } finally {
            claims.release(List.of(part));
        }
    }

    /** Returns the prepared copy; empty if the source cannot be read here yet. */
    private Optional<PartFact> copy(PartFact source, String token) {
        TableLayout layout = replica.storage().layout();
        try (PartSnapshot held = index.snapshotOf(List.of(source.partId())).orElse(null)) {
            if (held == null || source.schemaVersion() > layout.schemaVersion()) {
                return Optional.empty();
            }
            requireRoom(source);
            PartSpec spec = new PartSpec(context.replicas().partIds().get(), replica.tableId(), source.tablePartition(),
                    layout, source.level(), source.sourceRanges());
            Optional<ColdPlace> place = disk.map(name -> context.placeOn(name, replica.tableId()));
            context.reach(RelocationFailpoints.BEFORE_COPY);
            try (Preparation preparation = context.replicas().store().begin(token, place)) {
                preparation.copy(spec, source, held.parts().getFirst().stored(), copiedBytes -> {
                    claims.requireWanted();
                    if (index.find(source.partId()).isEmpty()) {
                        throw new SourcesGoneException(); // only to give up early
                    }
                    onCopied.accept(copiedBytes);
                });
                StoredPart copy = preparation.ingest().getFirst();
                replica.storage().adopt(copy, token);
                return Optional.of(copy.fact());
            }
        }
    }

    private void requireRoom(PartFact source) {
        Optional<String> refusal = disk.isPresent() ? Optional.empty()
                : context.replicas().store().room().refusal(source.sizeBytes(), 0);
        if (refusal.isPresent()) {
            throw new UserException(ErrorCode.NOT_ENOUGH_SPACE,
                    "Cannot move part " + source.name() + " to the local disk: " + refusal.get());
        }
    }
}
