package io.millrace.pipelines.verify;

import io.millrace.coordination.fence.StoredValue;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.pipelines.mirror.MirrorNode;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The progress of a verification that this task has begun or taken over, in memory and in ZooKeeper. It belongs to the verification's thread. Its writes
 * throw {@link TakenOver} once another task has begun.
 */
final class StoredRun {

    /** Another node or task works on the mirror's verification now. */
    static final class TakenOver extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final Verifications verifications;
    private final UUID queue;
    private final boolean isRequested;
    private final Optional<VerifyReport> previous;
    /** As it is stored. */
    private Verification.Running stored;
    /** Also has what was found after the stored cursor, and is not repaired. That would be found again after a crash. */
    private RowFindings findings;

    StoredRun(Verifications verifications, SourcedMirror mirror, MirrorNode node) {
        this.verifications = verifications;
        this.queue = mirror.id();
        String owner = node.context().newUuid().toString();

        Verification begun = verifications.update(queue,
                before -> before.begunBy(owner, mirror.settings().repairs(), node.context().links().clock().millis()));
        this.stored = begun.running().orElseThrow();
        this.findings = stored.findings();
        this.isRequested = begun.isRequested();
        this.previous = begun.last();
    }

    boolean isRequested() {
        return isRequested;
    }

    long request() {
        return stored.request();
    }

    boolean repairs() {
        return stored.repairs();
    }

    long startMs() {
        return stored.startMs();
    }

    long gapCount() {
        return stored.gapCount();
    }

    ScanCursor cursor() {
        return stored.cursor();
    }

    RowFindings findings() {
        return findings;
    }

    void add(RowFindings more) {
        findings = findings.plus(more);
    }

    /** Goes back to the stored cursor, or to the first row if that cursor is of other definitions. */
    void resume(String definitions, long gapCount) {
        if (!definitions.equals(stored.definitions())) {
            store(new Verification.Running(stored.owner(), stored.request(), stored.repairs(), stored.startMs(),
                    gapCount, definitions, ScanCursor.START, stored.findings().forNewScan()));
        }
        findings = stored.findings();
    }

    void advance(ScanCursor cursor) {
        store(stored.at(cursor, findings));
    }

    private void store(Verification.Running next) {
        var _ = verifications.update(queue, before -> own(before).with(next));
        stored = next;
    }

    /** Commits a repair together with its findings. Returns false if somebody else has written the znode meanwhile, and the repair was not applied. */
    boolean commitRepair(RowFindings repaired, Supplier<List<ZnodeOp>> ops) {
        StoredValue<Verification> value = verifications.of(queue);
        Versioned<Verification> before = value.readVersioned().orElseThrow(TakenOver::new);
        Verification.Running next = stored.at(stored.cursor(), stored.findings().plus(repaired));
        // After a lost reply, a request that has followed at once hides the write from replace.
        boolean isApplied = value.replace(Optional.of(before), own(before.value()).with(next), ops)
                || value.read().flatMap(Verification::running).equals(Optional.of(next));
        if (isApplied) {
            stored = next;
            add(repaired);
        }
        return isApplied;
    }

    KnownColumns know(Function<Optional<KnownColumns>, KnownColumns> change) {
        return verifications.update(queue, before -> own(before).knowing(change.apply(before.known())))
                .known()
                .orElseThrow();
    }

    /** Returns whether the report says something else than the previous one. */
    boolean end(VerifyReport report) {
        var _ = verifications.update(queue,
                before -> before.last().equals(Optional.of(report)) ? before : own(before).endedWith(report));
        verifications.announce();
        return previous.filter(before -> before.verdict() == report.verdict() && before.text().equals(report.text()))
                .isEmpty();
    }

    private Verification own(Verification verification) {
        if (verification.running().filter(running -> running.owner().equals(stored.owner())).isEmpty()) {
            throw new TakenOver();
        }
        return verification;
    }
}
